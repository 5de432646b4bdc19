using DynaCluster.Protocol;

namespace DynaCluster.Routing.Caching;

/// <summary>One read of a replica, which shows every change up to an index.</summary>
internal sealed class CachedRead(long index, long startedAt)
{
    public long Index => index;

    public long StartedAt => startedAt;

    /// <summary>Null while the read is in progress. It must not be modified.</summary>
    public IGroupAnswer? Response { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Set while other reads wait for this one.</summary>
    public TaskCompletionSource<IGroupAnswer>? Waiters { get; set; }
}

/// <summary>The freshness that a read requires of a cache entry.</summary>
/// <param name="Index">The lowest log index that the entry must reflect.</param>
/// <param name="StartedAfter">The entry's read must have started after this timestamp.</param>
internal readonly record struct CacheNeed(long Index, long StartedAfter);

/// <summary>
/// A part of the cache's entries, evicted by bytes with S3-FIFO (Yang et al., SOSP 2023). New entries pass through a
/// small queue, and only those that are used again enter the main one, so a long Scan does not displace hot items.
/// Nothing is deleted when it is invalidated: an entry is replaced by the next read. Thread-safe.
/// </summary>
internal sealed class CacheShard(long bytesMax)
{
    /// <summary>The overhead of an entry: its objects, and its slots in the table and the queues.</summary>
    public const int EntryBytes = 448;

    private const int UsesMax = 3;
    private const int SmallShare = 10;

    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, Entry> _entries = [];
    private readonly Queue<Entry> _small = new();
    private readonly Queue<Entry> _main = new();

    /// <summary>The hashes that were most recently evicted from the small queue.</summary>
    private readonly Queue<ulong> _ghostsByAge = new();
    private readonly HashSet<ulong> _ghosts = [];
    private long _smallBytes;

    public long Bytes { get; private set; }

    /// <summary>The total size of all entries that were ever stored.</summary>
    public long StoredBytes { get; private set; }

    public long Hits { get; private set; }

    public long Misses { get; private set; }

    public bool Holds(ulong hash, ReadOnlySpan<byte> key, CacheNeed need)
    {
        lock (_lock)
        {
            return _entries.TryGetValue(hash, out Entry? entry) && entry.Find(key, need) is not null;
        }
    }

    /// <summary>Finds a read that is new enough, even if it is still in progress, or else adds one.</summary>
    /// <param name="isNew">The caller must do the read, and then call <see cref="Complete"/>.</param>
    public CachedRead FindOrAdd(ulong hash, ReadOnlySpan<byte> key, CacheNeed need, long now, out bool isNew)
    {
        lock (_lock)
        {
            if (_entries.TryGetValue(hash, out Entry? entry))
            {
                entry.Uses = Math.Min(UsesMax, entry.Uses + 1);
            }

            CachedRead? read = entry?.Find(key, need);
            (Hits, Misses, isNew) = read is null ? (Hits, Misses + 1, true) : (Hits + 1, Misses, false);
            if (read is not null)
            {
                read.Waiters ??= read.Response is null ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null;
                return read;
            }

            entry ??= Add(hash);
            entry.Key = key.SequenceEqual(entry.Key) ? entry.Key : key.ToArray();
            entry.Read = read = new CachedRead(need.Index, now);
            Resize(entry, responseBytes: 0);
            return read;
        }
    }

    /// <summary>The response of a read that <see cref="FindOrAdd"/> has found.</summary>
    public Task<IGroupAnswer> WaitAsync(CachedRead read)
    {
        lock (_lock)
        {
            return read.Response is { } response ? Task.FromResult(response) : read.Waiters!.Task; // set when found
        }
    }

    /// <param name="bytes">The size of the response; null if it is only for the reads that wait for it.</param>
    public void Complete(ulong hash, CachedRead read, IGroupAnswer response, int? bytes)
    {
        lock (_lock)
        {
            read.Response = response;
            read.Waiters?.SetResult(response);
            read.Waiters = null;
            if (_entries.TryGetValue(hash, out Entry? entry) && entry.Read == read)
            {
                entry.Read = bytes is null ? null : read;
                Resize(entry, bytes ?? 0);
                StoredBytes += entry.Bytes;
            }
        }
    }

    private Entry Add(ulong hash)
    {
        Entry entry = _entries[hash] = new Entry(hash) { IsSmall = !_ghosts.Contains(hash) };
        (entry.IsSmall ? _small : _main).Enqueue(entry);
        return entry;
    }

    private void Resize(Entry entry, int responseBytes)
    {
        int growth = EntryBytes + entry.Key.Length + responseBytes - entry.Bytes;
        (entry.Bytes, Bytes, _smallBytes) =
            (entry.Bytes + growth, Bytes + growth, _smallBytes + (entry.IsSmall ? growth : 0));
        while (Bytes > bytesMax)
        {
            Age(_smallBytes > bytesMax / SmallShare || _main.Count == 0 ? _small.Dequeue() : _main.Dequeue());
        }
    }

    /// <summary>Gives the oldest entry of a queue another round if it was used, and otherwise evicts it.</summary>
    private void Age(Entry oldest)
    {
        _smallBytes -= oldest.IsSmall ? oldest.Bytes : 0;
        if (oldest.Uses > 0)
        {
            (oldest.Uses, oldest.IsSmall) = (oldest.IsSmall ? 0 : oldest.Uses - 1, false);
            _main.Enqueue(oldest);
            return;
        }

        _entries.Remove(oldest.Hash);
        Bytes -= oldest.Bytes;
        if (oldest.IsSmall && _ghosts.Add(oldest.Hash))
        {
            _ghostsByAge.Enqueue(oldest.Hash);
        }

        while (_ghostsByAge.Count > _entries.Count)
        {
            _ghosts.Remove(_ghostsByAge.Dequeue());
        }
    }

    private sealed class Entry(ulong hash)
    {
        public ulong Hash => hash;

        public byte[] Key { get; set; } = [];

        /// <summary>Null after a read that has failed, or whose response is too large.</summary>
        public CachedRead? Read { get; set; }

        public int Bytes { get; set; }

        public int Uses { get; set; }

        public bool IsSmall { get; set; }

        public CachedRead? Find(ReadOnlySpan<byte> key, CacheNeed need)
            => Read?.Index >= need.Index && Read.StartedAt > need.StartedAfter && key.SequenceEqual(Key) ? Read : null;
    }
}
