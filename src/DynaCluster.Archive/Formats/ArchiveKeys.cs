using System.Collections.Concurrent;
using System.Globalization;
using DynaCluster.Archive.Stores;
using DynaCluster.Model.Encryption;

namespace DynaCluster.Archive.Formats;

/// <summary>
/// The data keys of an archive. Each is stored as <c>CLUSTER/keys/GENERATION-KEYID-MASTERKEYID</c>, once for each
/// master key that has wrapped it. Nodes that create a key at the same time create several, which does no harm.
/// Generation 0 marks a key that was taken from the header of a copied file. Thread-safe.
/// </summary>
public sealed class ArchiveKeys(IObjectStore store, MasterKeys master)
{
    internal const string DirectoryName = "keys";

    private readonly ConcurrentDictionary<ulong, byte[]> _unwrapped = [];
    private readonly CopiedFiles _copied = new(store);
    private volatile Writing? _writing;

    /// <summary>Whether a path is that of a wrapped key, which is no encrypted file and no plain one.</summary>
    public static bool IsKeyFile(string path) => path.Split('/') is [_, DirectoryName, _];

    /// <summary>Stores a copy of each key of a cluster under the first master key, which from then on decrypts that
    /// cluster's files.</summary>
    /// <returns>The master keys that some of those keys need, and this process lacks.</returns>
    public async Task<ulong[]> RewrapAsync(string cluster, CancellationToken token)
    {
        List<ulong> missing = [];
        foreach ((KeyName[] copies, byte[]? key) in await FindDependentAsync(cluster, token))
        {
            if (key is not null)
            {
                KeyName name = copies[0] with { Master = master.Primary };
                await store.PutAsync(name.PathIn(cluster), master.Wrap(key), token);
            }
            else
            {
                missing.AddRange(copies.Select(static name => name.Master));
            }
        }

        return [.. missing.Except([master.Primary])];
    }

    /// <summary>The master keys other than the first one without which some files of a cluster are unreadable. This
    /// changes nothing.</summary>
    public async Task<ulong[]> FindNeededAsync(string cluster, CancellationToken token) =>
    [
        .. (await FindDependentAsync(cluster, token)).SelectMany(static one => one.Copies)
            .Select(static name => name.Master).Except([master.Primary]),
    ];

    /// <returns>The highest generation of a cluster's keys; 0 if it has none.</returns>
    public async Task<uint> FindNewestAsync(string cluster, CancellationToken token)
        => (await ListAsync(cluster, token)).Select(static name => name.Generation).DefaultIfEmpty().Max();

    /// <summary>The key for a new file. It is in the archive before any file that uses it.</summary>
    internal async Task<ArchiveKey> ForWritingAsync(string path, uint generation, CancellationToken token)
    {
        // A replaced archive has a new timeline, and none of the old keys.
        (string cluster, string timeline) = (path.Split('/')[0], string.Join('/', path.Split('/').Take(2)));
        if (_writing is { } known && known.Timeline == timeline && known.Generation == generation)
        {
            return known.Key;
        }

        KeyName[] names = await ListAsync(cluster, token);
        byte[]? bytes = await ReadAnyAsync(
            cluster, names.Where(one => one.Generation == generation && one.Master == master.Primary), token);
        bool isNew = bytes is null;
        bytes ??= GcmCipher.NewKey();
        ArchiveKey key = new(MasterKeys.IdOf(bytes), bytes, master.Wrap(bytes));
        if (isNew)
        {
            await store.PutAsync(new KeyName(generation, key.Id, master.Primary).PathIn(cluster), key.Wrapped, token);
        }

        _writing = new Writing(timeline, generation, key);
        return key;
    }

    /// <exception cref="ArchiveDamagedException">None of the master keys unwraps the file's data key.</exception>
    internal async Task<byte[]> ForReadingAsync(EncryptedFile file, string path, CancellationToken token)
    {
        string cluster = path.Split('/')[0];
        ulong wrapper = MasterKeys.WrapperOf(file.WrappedKey.Span);
        return _unwrapped.GetValueOrDefault(file.KeyId) ?? Unwrap(file.WrappedKey.Span, file.KeyId)
            ?? await ReadAnyAsync(cluster, (await ListAsync(cluster, token)).Where(one => one.Key == file.KeyId), token)
            ?? throw (wrapper == 0 || master.Ids.Contains(wrapper)
                ? ArchiveDamagedException.Damaged(path)
                : new ArchiveDamagedException(master.Missing(wrapper, $"The archive file {path}")
                    + $" If that key has been retired, copy {cluster}/keys back into the archive."));
    }

    /// <summary>The data keys that the first master key does not unwrap, each with its value if another one does.
    /// </summary>
    private async Task<List<(KeyName[] Copies, byte[]? Key)>> FindDependentAsync(
        string cluster, CancellationToken token)
    {
        KeyName[] stored = await ListAsync(cluster, token);
        List<(KeyName[], byte[]?)> dependent = [];
        foreach (IGrouping<ulong, KeyName> copies in stored.GroupBy(static name => name.Key))
        {
            if (await ReadAnyAsync(cluster, copies.Where(name => name.Master == master.Primary), token) is null)
            {
                dependent.Add(([.. copies], await ReadAnyAsync(cluster, copies, token)));
            }
        }

        HashSet<ulong> original = [.. stored.Where(static one => one.Generation > 0).Select(static one => one.Key)];
        foreach (EncryptedFile file in await _copied.FindAsync(cluster, original, token))
        {
            KeyName name = new(Generation: 0, file.KeyId, MasterKeys.WrapperOf(file.WrappedKey.Span));
            if (name.Master != 0 && name.Master != master.Primary && stored.All(one => one.Key != file.KeyId))
            {
                dependent.Add(([name], Unwrap(file.WrappedKey.Span, file.KeyId)));
            }
        }

        return dependent;
    }

    private async Task<KeyName[]> ListAsync(string cluster, CancellationToken token) =>
        [.. (await store.ListAsync($"{cluster}/{DirectoryName}", token)).Select(KeyName.Parse).OfType<KeyName>()];

    /// <returns>The first of these keys that can be unwrapped; null if none can.</returns>
    private async Task<byte[]?> ReadAnyAsync(string cluster, IEnumerable<KeyName> names, CancellationToken token)
    {
        foreach (KeyName name in names.Where(name => master.Ids.Contains(name.Master)))
        {
            if (await store.GetAsync(name.PathIn(cluster), 0, EncryptedFile.HeaderBytes, token) is { } wrapped
                && Unwrap(wrapped, name.Key) is { } key)
            {
                return key;
            }
        }

        return null;
    }

    private byte[]? Unwrap(ReadOnlySpan<byte> wrapped, ulong id)
    {
        try
        {
            return master.Unwrap(wrapped, "") is var key && MasterKeys.IdOf(key) == id ? _unwrapped[id] = key : null;
        }
        catch (MasterKeyException)
        {
            return null; // another copy may do
        }
    }

    private sealed record Writing(string Timeline, uint Generation, ArchiveKey Key);

    private sealed record KeyName(uint Generation, ulong Key, ulong Master)
    {
        public static KeyName? Parse(string name) => name.Split('-') is [var first, var second, var third]
            && uint.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out uint generation)
            && ulong.TryParse(second, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong key)
            && ulong.TryParse(third, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong master)
            ? new KeyName(generation, key, master)
            : null;

        public string PathIn(string cluster) => $"{cluster}/{DirectoryName}/{Generation}-{Key:x16}-{Master:x16}";
    }
}

/// <param name="Wrapped">The key under the first master key.</param>
internal sealed record ArchiveKey(ulong Id, byte[] Bytes, byte[] Wrapped);
