using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Services;

/// <summary>Finds the backups of another timeline. A cluster keeps its backups when it starts a new timeline, so some
/// of them are stored in earlier ones.</summary>
internal static class LostBackups
{
    /// <param name="earlier">The cluster's earlier timelines.</param>
    public static async Task DescribeAsync(
        IObjectStore archive, LostCluster cluster, ArchivedCatalog? catalog, IEnumerable<LostCluster> earlier,
        CancellationToken token)
    {
        string parent = $"{cluster.Timeline}/backups";
        IEnumerable<BackupLocation> stored =
            from name in await archive.ListDirectoriesAsync(parent, token)
            let id = JobId.Parse(JobKind.Backup, name)
            where id is not null
            select new BackupLocation { Id = id, Directory = $"{parent}/{name}" };
        List<Job> backups = [];
        await foreach ((BackupLocation location, Job? backup, string? problem) in ListedIn(catalog, cluster.Timeline)
            .UnionBy(stored, static one => one.Id).ToAsyncEnumerable()
            .LoadAheadAsync(location => ReadAsync(archive, location, token)))
        {
            backups.AddRange(backup is null ? [] : [backup]);
            cluster.Problems.Add(problem is null ? [] : [problem]);
            cluster.UnreadableBackups.Add(problem is null ? [] : [location]);
        }

        // An older copy of a cluster does not know the later backups. They may have writes that were rolled back, so
        // they count only for a table that has no other.
        long forkedAtMs = JobId.Parse(default, cluster.Timeline.Split('/')[1])?.CreatedAtMs ?? 0;
        HashSet<string> without = [.. (catalog?.Tables ?? []).Select(static table => table.TableUuid)
            .Except(catalog?.Inventory is null ? [] : backups.Select(static job => job.Table.TableUuid))];
        cluster.Backups.Add(backups.UnionBy(
            earlier.SelectMany(static timeline => timeline.Backups).Where(job
                => !job.Backup.IsSystem && job.Id.CreatedAtMs < forkedAtMs && without.Contains(job.Table.TableUuid)),
            static job => job.Id).OrderBy(static job => job.Id.CreatedAtMs));
    }

    /// <summary>A catalog file must not lead into another cluster's directory.</summary>
    private static IEnumerable<BackupLocation> ListedIn(ArchivedCatalog? catalog, string timeline)
        => catalog?.Inventory?.Backups.Where(one
            => one.Directory.Split('/') is [var cluster, var own, "backups", var id]
                && cluster == timeline.Split('/')[0] && JobId.Parse(default, own) is not null && id == one.Id?.Name)
            ?? [];

    /// <returns>Neither a backup nor a problem if the backup was never completed.</returns>
    private static async Task<(BackupLocation, Job?, string? Problem)> ReadAsync(
        IObjectStore archive, BackupLocation location, CancellationToken token)
    {
        try
        {
            return await Manifests.FindAsync(archive, $"{location.Directory}/{Manifests.Backup}", token) is { } found
                ? (location, JobOf(found, location.Directory), null)
                : (location, null, location.Table == 0 ? null
                    : $"The backup {location.Directory} is missing, or was deleted just before the cluster stopped.");
        }
        catch (ArchiveDamagedException damage)
        {
            return (location, null, damage.Message);
        }
    }

    private static Job JobOf(ArchiveManifest backup, string directory) => new()
    {
        Id = backup.Id,
        Phase = JobPhase.Completed,
        Table = backup.Table,
        Time = backup.Time,
        Backup = backup.Backup,
        Directory = directory,
        Items = backup.Ranges.Sum(static range => range.Items),
        Bytes = backup.Ranges.Sum(static range => range.Bytes),
    };
}
