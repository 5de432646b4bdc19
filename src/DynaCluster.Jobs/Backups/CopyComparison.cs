using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Running;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Backups;

/// <summary>
/// Verifies point-in-time recovery against the table. A new base copy shows the table as it is, and the previous copy
/// with the journal since then must give the same items for the same time. This needs no snapshot of the table.
/// </summary>
internal sealed class CopyComparison(JobContext context, ClusterArchive archive, ArchiveSources sources)
{
    /// <summary>The timeline in which a job writes: the first two parts of its directory.</summary>
    public static string TimelineOf(Job job) => string.Join('/', job.Directory.Split('/')[..2]);

    /// <returns>What differs, or an empty text.</returns>
    public async Task<string> FindMismatchAsync(Job job, JobPart part, CancellationToken token)
    {
        ArchiveManifest manifest = await Manifests.ReadAsync(archive, $"{job.Directory}/{Manifests.Copy}", token);
        TableAsOf live = new(
            archive, context.SortSpace, job.Directory, manifest.Ranges.Single(range => range.Group == part.Group))
        {
            Point = new PointInTime(TimelineOf(job), job.Table, job.Time, AllowsInexact: true),
        };
        await live.CheckAsync(token); // damage to the new copy fails the job, and says nothing about the old one
        try
        {
            Job earlier = new(job) { Source = new JobSource { Timeline = TimelineOf(job), AllowsInexact = true } };
            HashRangeAsOf archived = await sources.OpenAsync(earlier, part.LowHash, part.HighHash, token);
            return await context.PaceAsync(live.ReadAsync(default, token), token).SequenceEqualAsync(
                archived.ReadAsync(default, token),
                EqualityComparer<ArchiveRecord>.Create(static (x, y) => x.New.Span.SequenceEqual(y.New.Span)),
                token)
                ? ""
                : $"{RecoveryFacts.ItemsDiffer} in group {part.Group}. Earlier times can no "
                    + "longer be restored. Please report this as a bug.";
        }
        catch (ArchiveDamagedException damage)
        {
            return damage.Message;
        }
    }
}
