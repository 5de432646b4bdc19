using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Maintenance;

/// <summary>
/// On the catalog's leader, wraps the cluster's own archive keys with a new master key, and counts its plain files
/// until the last one has expired or was deleted. Files are not encrypted in place, because that would race with the
/// jobs that read, replace and delete them.
/// </summary>
internal sealed class ArchiveEncryptor(JobContext context, ClusterArchive archive, TimelineGuard guard)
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
        string own = context.Catalog.Current.Cluster.ClusterId;
        using PlainFiles plain = new(archive, store, own);
        ulong[] missing = [];
        for (long? rewrappedAt = null; ;)
        {
            ArchiveEncryption before = context.Catalog.Current.Cluster.Encryption.Archive;
            if ((rewrappedAt is null || missing.Length > 0) && await SharesKeysAsync(own, token))
            {
                (missing, rewrappedAt) = (await store.Keys.FindNeededAsync(own, token), context.Time.GetTimestamp());
            }
            else if (rewrappedAt is not { } at
                || (missing.Length > 0 && context.Time.GetElapsedTime(at) >= context.Settings.SweepInterval))
            {
                (missing, rewrappedAt) = (await store.Keys.RewrapAsync(own, token), context.Time.GetTimestamp());
            }

            ArchiveEncryption found = new() { MissingMasterKeys = { missing } };
            found.MasterKey = missing.Length == 0 ? masterKey : before.MasterKey;
            if (before.HasPlainFiles)
            {
                string[] files = await plain.UpdateAsync(token);
                (found.HasPlainFiles, found.PlainFiles) = (files.Length > 0, files.Length);
                found.PlainDirectories.Add(files.Select(static path => path[..path.LastIndexOf('/')]).Distinct()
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

    /// <summary>A cluster that has left a timeline may be a clone, whose keys also protect the original's files. Only
    /// an operator's take-over rewraps them.</summary>
    private async Task<bool> SharesKeysAsync(string own, CancellationToken token)
    {
        await archive.CheckAsync(token);
        string timeline = context.Catalog.Current.Recovery.ArchiveId == 0 ? "" : await guard.ConfirmAsync(token);
        return context.Catalog.Current.Recovery.ForkedAtMs != 0 && (await archive.ListDirectoriesAsync(own, token))
            .Any(name => JobId.Parse(default, name) is not null && $"{own}/{name}" != timeline);
    }
}
