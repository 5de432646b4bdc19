using System.Collections.Concurrent;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Timelines;

namespace DynaCluster.Jobs.Maintenance;

/// <summary>
/// The plain files of an encrypted cluster, to which none can be added. The archive is listed once. After that, this
/// node's deletes are followed, and each update reads one file to notice deletes by anybody else.
/// </summary>
internal sealed class PlainFiles : IDisposable
{
    private readonly ConcurrentDictionary<string, bool> _files = new();
    private readonly ClusterArchive _archive;
    private readonly EncryptedStore _store;
    private readonly string _cluster;
    private int _updates;

    public PlainFiles(ClusterArchive archive, EncryptedStore store, string cluster)
    {
        (_archive, _store, _cluster) = (archive, store, cluster);
        archive.Deleted += Forget;
    }

    /// <returns>The paths of the files.</returns>
    public async Task<string[]> UpdateAsync(CancellationToken token)
    {
        string[] known = [.. _files.Keys];
        if (_updates == 0)
        {
            await foreach (string? path in (await _archive.ListAllAsync(_cluster, token)).ToAsyncEnumerable()
                .LoadAheadAsync(async path => await _store.IsPlainAsync(path, token) ? path : null))
            {
                _ = path is not null && _files.TryAdd(path, true);
            }
        }
        else if (known.Length > 0 && known[_updates % known.Length] is var probe
            && !await _store.IsPlainAsync(probe, token))
        {
            List<string> listed = await _archive.ListAllAsync(_cluster, token);
            known.Except(listed).ToList().ForEach(Forget);
            if (!await _store.IsPlainAsync(probe, token))
            {
                Forget(probe); // a write that overlapped the conversion has replaced it
            }
        }

        _updates++;
        return [.. _files.Keys];
    }

    public void Dispose() => _archive.Deleted -= Forget;

    private void Forget(string path) => _files.TryRemove(path, out _);
}
