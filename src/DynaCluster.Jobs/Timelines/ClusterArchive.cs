using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Driving;
using DynaCluster.Placement.Catalog;
using DynaCluster.Telemetry;

namespace DynaCluster.Jobs.Timelines;

/// <summary>
/// This node's store, checked to be the cluster's archive. Without the check, a node whose share is not mounted would
/// fill an empty directory, or report that files are missing.
/// </summary>
internal sealed class ClusterArchive(JobContext context) : IObjectStore
{
    private readonly ArchiveFailures _failures = new(context.Time);
    private long _writtenBytes;
    private int _hasLoggedRejection;

    /// <summary>Raised with the key of each file that this node has deleted.</summary>
    public event Action<string>? Deleted;

    public string Location => context.Store.Location;

    /// <summary>The bytes that this node has written since it started.</summary>
    public long WrittenBytes => Interlocked.Read(ref _writtenBytes);

    /// <summary>Why this node's writes fail; null if they succeed.</summary>
    public string? WriteProblem => _failures.Oldest;

    public async Task PutAsync(string key, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        await CheckAsync(token);
        await _failures.WatchAsync(AreaOf(key), context.Store.PutAsync(key, content, token));
        Interlocked.Add(ref _writtenBytes, content.Length);
    }

    public async Task<byte[]?> GetAsync(string key, long offset, int length, CancellationToken token)
    {
        byte[]? content = await context.Store.GetAsync(key, offset, length, token);
        if (content is null)
        {
            await CheckAsync(token);
        }

        return content;
    }

    public Task<IReadOnlyList<string>> ListAsync(string directory, CancellationToken token)
        => ListAfterAsync(directory, "", token);

    public async Task<IReadOnlyList<string>> ListAfterAsync(string directory, string after, CancellationToken token)
    {
        await CheckAsync(token);
        Task<IReadOnlyList<string>> listing = context.Store.ListAfterAsync(directory, after, token);
        await _failures.WatchAsync("listings", listing); // a journal file is written only after a listing
        IReadOnlyList<string> names = await listing;
        if (names.Count == 0)
        {
            await CheckAsync(token); // the share may have been unmounted since the first check
        }

        return names;
    }

    /// <summary>Only files that were just listed are deleted, so the check has been made.</summary>
    public async Task DeleteAsync(string key, CancellationToken token)
    {
        await context.Store.DeleteAsync(key, token);
        Deleted?.Invoke(key);
    }

    /// <summary>Deletes files in order. A bucket may reject that, which no job must depend on.</summary>
    /// <returns>False if the bucket rejected a delete; that file and the later ones are then left.</returns>
    public async Task<bool> TryDeleteAsync(string directory, IEnumerable<string> names, CancellationToken token)
    {
        Require(
            directory.Split('/') is [var cluster, _, _, ..] && cluster == context.Catalog.Current.Cluster.ClusterId,
            $"delete files in {directory}", "a cluster deletes files only in its own timelines");
        try
        {
            foreach (string name in names)
            {
                await DeleteAsync($"{directory}/{name}", token);
            }

            return true;
        }
        catch (BucketException rejected) when (rejected.Code == BucketException.AccessDenied)
        {
            if (Interlocked.Exchange(ref _hasLoggedRejection, 1) == 0)
            {
                context.Log.ArchiveKeepsFiles(rejected.Message);
            }

            return false;
        }
    }

    /// <summary>Deletes the files in a directory. A manifest goes first, so that no incomplete backup is listed. If it
    /// cannot be deleted, it is marked as deleted, and later sweeps try again.</summary>
    public async Task DiscardAsync(string directory, CancellationToken token)
    {
        bool isUsed = context.Catalog.Current.Jobs.Any(job => job.IsActive
            && ((job.Directory == directory && (job.Backup is not null || job.BaseCopy is not null))
                || job.Backup?.FindFullDirectory(job.Directory) == directory
                || (job.Source is { IsLost: false } source && source.Directory == directory)));
        Require(!isUsed, $"delete {directory}", "a backup or copy stays while a job uses it");
        static bool IsManifest(string name) => name is Manifests.Backup or Manifests.Copy;
        async Task<bool> HasBackupAsync() => await GetAsync($"{directory}/{Manifests.Backup}", 0, 1, token) is not null;
        string[] names = [.. (await ListAsync(directory, token)).Where(static name => !name.EndsWith('/'))];

        // No sweep deletes a backup's manifest that is left. A listing may lag, and a share that has just been
        // unmounted accepts every delete.
        names = !names.Any(IsManifest) && await HasBackupAsync() ? [.. names, Manifests.Backup] : names;
        if (await TryDeleteAsync(directory, names.OrderByDescending(IsManifest), token))
        {
            if (names.Contains(Manifests.Backup) && await HasBackupAsync())
            {
                throw new IOException($"{directory}/{Manifests.Backup} still exists after its deletion.");
            }
        }
        else if (names.Any(IsManifest) && !names.Contains(Manifests.Deleted))
        {
            await PutAsync($"{directory}/{Manifests.Deleted}", "deleted\n"u8.ToArray(), token);
        }
    }

    /// <returns>0 if the store has no archive.</returns>
    public async Task<ulong> ReadIdAsync(CancellationToken token)
    {
        try
        {
            return await ArchiveIdentity.ReadAsync(context.Store, token);
        }
        catch (ArchiveDamagedException damage)
        {
            throw new IOException(damage.Message, damage); // the jobs can continue when the file is repaired
        }
    }

    private static string AreaOf(string key) => key.Split('/') switch
    {
        [_, _, "journal", var group, ..] => group,
        [_, _, var kind, ..] => kind,
        _ => "",
    };

    /// <exception cref="IOException">The store is not the cluster's archive.</exception>
    public async Task CheckAsync(CancellationToken token)
    {
        CatalogSnapshot catalog = context.Catalog.Current;
        ulong id = await ReadIdAsync(token);
        if (id == 0 || id != RecoveryFacts.ArchiveIdOf(catalog.Recovery, catalog.Nodes.Values))
        {
            throw new IOException(
                $"{Location} is not the cluster's archive, because its file {ArchiveIdentity.FileName} is "
                + $"{(id == 0 ? "missing" : "different")}. Check --archive on node {context.Node}, and that the share "
                + "is mounted.");
        }
    }

    /// <summary>Fails the task, so that it does not record the files as deleted.</summary>
    private void Require(bool holds, string step, string invariant)
    {
        if (!context.Log.Allows(holds, step, invariant))
        {
            throw new IOException($"Did not {step}. The log of node {context.Node} has the reason.");
        }
    }
}
