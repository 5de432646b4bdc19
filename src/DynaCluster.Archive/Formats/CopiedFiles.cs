using System.Collections.Concurrent;
using DynaCluster.Archive.Stores;
using DynaCluster.Model.Encryption;

namespace DynaCluster.Archive.Formats;

/// <summary>Finds the backups and timelines that were copied into an archive without their key files, so that only
/// their headers have their keys. One file of each directory shows whether it is such a copy. Thread-safe.</summary>
internal sealed class CopiedFiles(IObjectStore store)
{
    private const int CachedMax = 50_000;

    /// <summary>Files never change, so a search that was interrupted continues quickly.</summary>
    private readonly ConcurrentDictionary<string, EncryptedFile> _headers = new();

    /// <param name="known">The ids of the data keys that the cluster itself has stored in this archive.</param>
    /// <returns>A header for each combination of a data key and a master key in the copied directories.</returns>
    public async Task<List<EncryptedFile>> FindAsync(string cluster, HashSet<ulong> known, CancellationToken token)
    {
        Dictionary<(ulong, ulong), EncryptedFile> found = [];
        await foreach ((string directory, EncryptedFile? sample) in (await SamplesAsync(cluster, token))
            .ToAsyncEnumerable().LoadAheadAsync(async one => (one.Directory, await ReadAsync(one.File, token))))
        {
            if (sample is null || known.Contains(sample.KeyId))
            {
                continue;
            }

            await foreach (EncryptedFile? header in (await store.ListAllAsync(directory, token)).ToAsyncEnumerable()
                .LoadAheadAsync(file => ReadAsync(file, token)))
            {
                if (header is not null)
                {
                    found.TryAdd((header.KeyId, MasterKeys.WrapperOf(header.WrappedKey.Span)), header);
                }
            }
        }

        return [.. found.Values];
    }

    private async Task<List<(string Directory, string File)>> SamplesAsync(string cluster, CancellationToken token)
    {
        List<(string, string)> samples = [];
        foreach (string timeline in (await store.ListDirectoriesAsync(cluster, token))
            .Where(static name => name != ArchiveKeys.DirectoryName).Select(name => $"{cluster}/{name}"))
        {
            samples.AddRange((await store.ListAsync($"{timeline}/catalog", token))
                .Where(static name => name.AsSpan().IndexOfAny('.', '/') < 0).TakeLast(1)
                .Select(name => (timeline, $"{timeline}/catalog/{name}")));
            foreach (string parent in (string[])[$"{timeline}/backups", $"{timeline}/{Protocol.BackupJob.FullsName}"])
            {
                samples.AddRange((await store.ListDirectoriesAsync(parent, token))
                    .Select(name => ($"{parent}/{name}", $"{parent}/{name}/{Manifests.Backup}")));
            }
        }

        return samples;
    }

    /// <returns>Null if the file is missing, plain or damaged, so that no key helps with it.</returns>
    private async Task<EncryptedFile?> ReadAsync(string path, CancellationToken token)
    {
        if (_headers.Count > CachedMax)
        {
            _headers.Clear();
        }

        try
        {
            return _headers.GetValueOrDefault(path)
                ?? (await store.GetAsync(path, 0, EncryptedFile.HeaderBytes, token) is { } start
                    && EncryptedFile.IsEncrypted(start)
                    ? _headers[path] = new EncryptedFile(start, path)
                    : null);
        }
        catch (ArchiveDamagedException)
        {
            return null;
        }
    }
}
