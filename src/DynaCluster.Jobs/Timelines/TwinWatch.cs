using DynaCluster.Jobs.Driving;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Timelines;

/// <summary>Watches the timeline that a starting cluster has had to leave. Its files may be those of a cluster that has
/// stopped since, but a further one shows that the original still runs.</summary>
/// <param name="files">The timeline's catalog files when the cluster left it.</param>
internal sealed class TwinWatch(
    JobContext context, ClusterArchive archive, string timeline, IReadOnlyList<string> files)
{
    private readonly long _begunAt = context.Time.GetTimestamp();
    private bool _isOver;

    public async Task LookAsync(CancellationToken token)
    {
        if (_isOver)
        {
            return;
        }

        bool isLast = context.Time.GetElapsedTime(_begunAt) > context.Settings.SilenceOfStopped;
        bool isFound = (await archive.ListAfterAsync(TimelineGuard.DirectoryOf(timeline), files[^1], token))
            .Except(files).Any(static name => TimelineGuard.Parse(name) is not null);
        if (isFound)
        {
            await context.AskCatalogAsync(new JobRequest { TwinTimeline = timeline }, token);
            context.Log.TwinFound(timeline);
        }

        _isOver = isLast || isFound;
    }
}
