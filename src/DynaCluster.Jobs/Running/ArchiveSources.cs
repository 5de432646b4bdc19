using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Journals;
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
    /// <summary>A copy's first markers are normally at most this much older than its time.</summary>
    private static readonly ulong s_markerLead = HybridTime.Of(TimeSpan.MillisecondsPerHour);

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
    public Task<HashRangeAsOf> OpenAsync(Job job, ulong low, ulong high, CancellationToken token)
        => OpenAsync(job, (low, high), index: null, token);

    /// <summary>Like the other overload, for a comparison, which reads only the journal files that it needs.</summary>
    public async Task<HashRangeAsOf> OpenAsync(
        Job job, (ulong Low, ulong High) hashes, JournalIndex? index, CancellationToken token)
    {
        (string directory, ArchiveManifest manifest) = await FindAsync(job, token);
        (JobSource source, (ulong low, ulong high)) = (job.Source, hashes);
        bool Overlaps(ArchiveRange range) => range.LowHash <= high && range.HighHash >= low;
        if (source.Timeline.Length == 0)
        {
            TableAsOf[] all = await FullBackups.OpenAsync(archive, context.SortSpace, directory, manifest, token);
            return new HashRangeAsOf(Array.FindAll(all, part => Overlaps(part.Range)), low, high);
        }

        PointInTime point = new(source.Timeline, manifest.Table, job.Time, source.AllowsInexact)
        {
            IsLatest = source.IsLatest,
            Index = index,
            ListsFrom = index is null ? 0 : manifest.Time - Math.Min(manifest.Time, s_markerLead),
        };
        List<TableAsOf> parts = [];
        foreach (ArchiveRange range in manifest.Ranges.Where(Overlaps))
        {
            if (!source.IsLost)
            {
                await journals.FlushAsync(source.Timeline, range, job.Time, startTime: null, token);
            }

            parts.Add(new TableAsOf(archive, context.SortSpace, directory, range) { Point = point });
        }

        return new HashRangeAsOf(parts, low, high);
    }
}
