using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Maintenance;

/// <summary>
/// On the catalog's leader, wraps the archive's keys with a new master key, and counts the cluster's plain files until
/// the last one has expired or was deleted. Files are not encrypted in place, because that would race with the jobs
/// that read, replace and delete them.
/// </summary>
internal sealed class ArchiveEncryptor(JobContext context, ClusterArchive archive)
{
    private const int DirectoriesMax = 20;

    public IEnumerable<JobTask> Tasks(CatalogSnapshot catalog)
        => context.Store is EncryptedStore store && catalog.HasArchive()
            && catalog.Cluster.Encryption is { } state && state.HaveReached(catalog.Nodes.Values, 1)
            && catalog.CommonMasterKey() is > 0 and var key
            && (state.Archive.HasPlainFiles || state.Archive.MasterKey != key)
            ? [new JobTask($"archive encryption {key:x16}", 0, token => RunAsync(store, key, token))]
            : [];

    /// <param name="masterKey">Every node wraps with it, so no key under another one can appear any more.</param>
    private async Task RunAsync(EncryptedStore store, ulong masterKey, CancellationToken token)
    {
        HashSet<string>? plain = null;
        while (true)
        {
            CatalogSnapshot catalog = context.Catalog.Current;
            (string own, ArchiveEncryption before) =
                (catalog.Recovery.Timeline.Split('/')[0], catalog.Cluster.Encryption.Archive);
            ArchiveEncryption found = new();

            // Lost clusters have nobody else to rewrap their keys.
            foreach (string cluster in await archive.ListDirectoriesAsync("", token))
            {
                ulong[] missing = await store.Keys.RewrapAsync(cluster, token);
                found.MissingMasterKeys.Add(cluster == own ? missing : []);
            }

            found.MasterKey = found.MissingMasterKeys.Count == 0 ? masterKey : before.MasterKey;
            if (before.HasPlainFiles)
            {
                plain = await FindPlainAsync(store, own, plain, token);
                (found.HasPlainFiles, found.PlainFiles) = (plain.Count > 0, plain.Count);
                found.PlainDirectories.Add(plain.Select(static path => path[..path.LastIndexOf('/')]).Distinct()
                    .Order(StringComparer.Ordinal).Take(DirectoriesMax));
            }

            if (!found.Equals(before))
            {
                CatalogRequest change = new() { Encryption = new EncryptionChange { Archive = found } };
                await context.WithDeadlineAsync(
                    deadline => context.Partitions.ChangeCatalogAsync(change, deadline), token);
            }

            await context.DelayAsync(context.Settings.Period, token);
        }
    }

    /// <param name="known">The plain files of the last round, to which none can have been added; null at first.</param>
    private async Task<HashSet<string>> FindPlainAsync(
        EncryptedStore store, string cluster, HashSet<string>? known, CancellationToken token)
    {
        HashSet<string> plain = [];
        foreach (string path in await archive.ListAllAsync(cluster, token))
        {
            if (known?.Contains(path) ?? await store.IsPlainAsync(path, token))
            {
                plain.Add(path);
            }
        }

        return plain;
    }
}
