using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Protocol;

namespace DynaCluster.Archive.Reading;

/// <summary>Follows a manifest's reference to the files of a full backup.</summary>
public static class FullBackups
{
    /// <returns>Null if the backup or base copy is self-contained.</returns>
    /// <exception cref="ArchiveDamagedException">The full backup's manifest is missing or damaged.</exception>
    public static async Task<(string Directory, ArchiveManifest Manifest)?> FindAsync(
        IObjectStore store, string directory, ArchiveManifest manifest, CancellationToken token)
    {
        if (manifest.Backup?.FindFullDirectory(directory) is not { } shared)
        {
            return null;
        }

        static (ulong, ulong) HashesOf(ArchiveRange range) => (range.LowHash, range.HighHash);
        string file = $"{shared}/{Manifests.Backup}";
        ArchiveManifest full = await Manifests.ReadAsync(store, file, token);
        return manifest.Backup.Full.Equals(full.Id) && full.Backup is { Full: null }
            && full.Ranges.Select(HashesOf).SequenceEqual(manifest.Ranges.Select(HashesOf))
            ? (shared, full)
            : throw ArchiveDamagedException.Damaged(file);
    }

    /// <summary>Opens all ranges of a backup of any kind, ascending.</summary>
    /// <inheritdoc cref="FindAsync" path="/exception"/>
    public static async Task<TableAsOf[]> OpenAsync(
        IObjectStore store, SortSpace space, string directory, ArchiveManifest manifest, CancellationToken token)
    {
        (string Directory, ArchiveManifest Manifest)? found = await FindAsync(store, directory, manifest, token);
        return
        [
            .. manifest.Ranges.Select((range, at) => new TableAsOf(store, space, directory, range)
            {
                Full = found is var (shared, full) ? new TableAsOf(store, space, shared, full.Ranges[at]) : null,
            }),
        ];
    }
}
