using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Journals;
using DynaCluster.Archive.Reading;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Running;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Backups;

/// <summary>
/// Verifies point-in-time recovery against the table. A new base copy shows the table as it is, and the previous copy
/// with the journal since then must give the same items for the same time. This needs no snapshot of the table.
/// </summary>
/// <param name="index">Null to read every file that a restore would read.</param>
internal sealed class CopyComparison(
    JobContext context, ClusterArchive archive, ArchiveSources sources, JournalIndex? index)
{
    /// <summary>The timeline in which a job writes: the first two parts of its directory.</summary>
    public static string TimelineOf(Job job) => string.Join('/', job.Directory.Split('/')[..2]);

    public static (ErrorCode Code, string Text) ItemsDiffer(uint group) => (
        ErrorCode.ArchiveItemsDiffer,
        $"The archive gives other items than the table has in group {group}. Earlier times can no longer be restored. "
            + "Please report this as a bug.");

    /// <returns>What differs, or an empty text.</returns>
    public async Task<(ErrorCode Code, string Text)> FindMismatchAsync(Job job, JobPart part, CancellationToken token)
    {
        ArchiveManifest manifest = await Manifests.ReadAsync(archive, $"{job.Directory}/{Manifests.Copy}", token);
        TableAsOf live = new(
            archive, context.SortSpace, job.Directory, manifest.Ranges.Single(range => range.Group == part.Group))
        {
            Point = new PointInTime(TimelineOf(job), job.Table, job.Time, AllowsInexact: true)
            {
                ListsFrom = part.StartTime,
            },
        };
        await live.CheckAsync(token); // damage to the new copy fails the job, and says nothing about the old one
        try
        {
            Job earlier = new(job) { Source = new JobSource { Timeline = TimelineOf(job), AllowsInexact = true } };
            HashRangeAsOf archived = await sources.OpenAsync(earlier, (part.LowHash, part.HighHash), index, token);
            return await context.PaceAsync(live.ReadAsync(default, token), token).SequenceEqualAsync(
                archived.ReadAsync(default, token),
                EqualityComparer<ArchiveRecord>.Create(static (x, y) => x.New.Span.SequenceEqual(y.New.Span)),
                token)
                ? (ErrorCode.None, "")
                : ItemsDiffer(part.Group);
        }
        catch (ArchiveDamagedException damage)
        {
            return (ErrorCode.None, damage.Message);
        }
    }
}
