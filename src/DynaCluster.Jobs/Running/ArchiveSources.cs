using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Journals;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Running;

/// <summary>Opens what a job reads from the archive: a backup, or a table at a point in time.</summary>
internal sealed class ArchiveSources(JobContext context, ClusterArchive archive, JournalArchiver journals)
{
    /// <summary>Finds the backup, or the base copy that leads to the job's time.</summary>
    /// <exception cref="ArchiveDamagedException">There is none.</exception>
    public async Task<(string Directory, ArchiveManifest Manifest)> FindAsync(Job job, CancellationToken token)
    {
        JobSource source = job.Source;
        if (source.Timeline.Length == 0)
        {
            return (
                source.Directory, await Manifests.ReadAsync(archive, $"{source.Directory}/{Manifests.Backup}", token));
        }

        ulong time = job.ChangesFromMs > 0 ? HybridTime.Of(job.ChangesFromMs) : job.Time;
        return await BaseCopies.FindAsync(
            archive,
            new PointInTime(source.Timeline, job.Table, time),
            [.. context.Catalog.Current.Jobs.Select(static open => open.Directory)],
            token);
    }

    /// <summary>Opens a range of hashes. For a point in time of this cluster, it first brings the journals up to that
    /// time.</summary>
    /// <inheritdoc cref="FindAsync" path="/exception"/>
    public async Task<HashRangeAsOf> OpenAsync(Job job, ulong low, ulong high, CancellationToken token)
    {
        (string directory, ArchiveManifest manifest) = await FindAsync(job, token);
        JobSource source = job.Source;
        PointInTime? point = source.Timeline.Length == 0
            ? null
            : new PointInTime(source.Timeline, manifest.Table, job.Time, source.AllowsInexact)
            {
                IsLatest = source.IsLatest,
            };
        List<TableAsOf> parts = [];
        foreach (ArchiveRange range in manifest.Ranges.Where(one => one.LowHash <= high && one.HighHash >= low))
        {
            if (point is not null && !source.IsLost)
            {
                await journals.FlushAsync(source.Timeline, range, job.Time, isNewCopy: false, token);
            }

            parts.Add(new TableAsOf(archive, context.SortSpace, directory, range) { Point = point });
        }

        return new HashRangeAsOf(parts, low, high);
    }
}
