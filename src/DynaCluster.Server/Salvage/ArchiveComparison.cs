using DynaCluster.Archive.Journals;
using DynaCluster.Archive.Stores;
using DynaCluster.Model.Time;
using DynaCluster.Node.Salvage;
using DynaCluster.Protocol;

namespace DynaCluster.Server.Salvage;

/// <summary>Finds out from the names of files whether a cluster's archive has changes that its survivors lack.
/// </summary>
internal static class ArchiveComparison
{
    /// <returns>The Unix time up to which the archive has such changes; null if it has none.</returns>
    public static async Task<long?> FindNewerAsync(IObjectStore archive, SalvagedContent data, CancellationToken token)
    {
        string timeline = data.Catalog.Recovery.Timeline;
        List<long> times = [];
        foreach (SalvagedRange range in data.Ranges)
        {
            if (range.Source is var (id, _))
            {
                times.AddRange(
                    from file in await JournalName.ListAsync(archive, JournalName.DirectoryOf(timeline, id), token)
                    where file.To.Index > range.AppliedIndex
                    select HybridTime.Milliseconds(file.To.Resolved));
            }
        }

        long? uncertainFrom = data.Ranges.Min(static range => range.UncertainFromMs);
        times.AddRange(
            from name in await archive.ListDirectoriesAsync($"{timeline}/backups", token)
            let created = JobId.Parse(JobKind.Backup, name)?.CreatedAtMs
            where created > uncertainFrom
            select created.Value);
        return times.Count == 0 ? null : times.Max();
    }
}
