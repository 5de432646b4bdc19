using System.IO.Hashing;
using System.Numerics;

namespace DynaCluster.Storage.Rows;

/// <summary>
/// The decrypted items, and ranges of items and index entries, that the replicas of a node have recently read. Each
/// state uses it through its <see cref="GroupRows"/>. The rows are in native memory. Thread-safe.
/// </summary>
public sealed unsafe class RowCache : IDisposable
{
    /// <summary>The version of a name whose rows are being written. Nothing is read or filled with it.</summary>
    internal const long Changing = -1;

    /// <summary>A shard of this size grows its table, or evicts, in about a millisecond at worst.</summary>
    private const long ShardBytes = 4 * 1024 * 1024;
    private const int ShardsMax = 16_384;

    /// <summary>It holds the first piece of a page, unless the last item of that piece is large.</summary>
    private const int LargestBlockBytes = 128 * 1024;
    private const int BlocksPerShardMin = 8;

    /// <summary>Queries with different conditions on one partition key each have a range.</summary>
    private const int RangesPerNameMax = 4;

    /// <summary>Each write copies the block, so a block that is only written is dropped.</summary>
    private const int UnreadChangesMax = 16;

    private const int VersionsMax = 16_384;
    private const long OneChange = 1L << 32;
    private const int ReportSteps = 64;

    private readonly RowShard[] _shards;

    /// <summary>For the names with the same bits of their hashes: the number of finished writes in the upper half, and
    /// that of running writes in the lower half.</summary>
    private readonly long[] _versions;

    private readonly long _seed;
    private readonly long _reportStep;
    private readonly Action<long> _resized;
    private readonly Lock _reporting = new();
    private long _shardBytesMax;
    private long _usedBytes;
    private long _reportedBytes;
    private long _lastOwner;

    /// <param name="random">Seeds the hash, so that clients cannot choose keys that collide.</param>
    /// <param name="resized">Called with an upper bound of the bytes in use, when that has changed by a step.</param>
    public RowCache(long bytesMax, Random random, Action<long> resized)
    {
        int shards = (int)BitOperations.RoundUpToPowerOf2((ulong)Math.Clamp(bytesMax / ShardBytes, 1, ShardsMax));
        _shards = [.. Enumerable.Range(0, shards).Select(static _ => new RowShard())];
        _versions = new long[BitOperations.RoundUpToPowerOf2((ulong)Math.Clamp(bytesMax / 64, 1, VersionsMax))];
        (_seed, _reportStep, _resized) = (random.NextInt64(), Math.Max(bytesMax / ReportSteps, 1), resized);
        _shardBytesMax = bytesMax / shards;
    }

    ~RowCache() => Trim(bytesMax: 0);

    public long UsedBytes => Volatile.Read(ref _usedBytes);

    /// <summary>Reads of an item or of a range that the cache has served.</summary>
    public long Hits => _shards.Sum(static shard => shard.Reads.Hits);

    /// <summary>Reads that have looked in the cache, and then read the store.</summary>
    public long Misses => _shards.Sum(static shard => shard.Reads.Misses);

    internal int BlockBytesMax
        => (int)Math.Min(LargestBlockBytes, Volatile.Read(ref _shardBytesMax) / BlocksPerShardMin);

    /// <summary>Evicts what exceeds the new limit.</summary>
    public void Resize(long bytesMax)
    {
        Trim(bytesMax);
        Report();
    }

    /// <summary>Frees all rows, except those of open cursors. Later reads miss.</summary>
    public void Dispose()
    {
        Trim(bytesMax: 0);
        GC.SuppressFinalize(this);
    }

    /// <summary>No block has this owner yet. The blocks of a former owner are evicted as they are never read.</summary>
    internal long CreateOwner() => Interlocked.Increment(ref _lastOwner);

    internal RowName NameOf(long owner, RowKind kind, ReadOnlySpan<byte> key)
        => new(owner, kind, key, XxHash3.HashToUInt64(key, _seed ^ (owner << 2) ^ (long)kind));

    /// <summary>Call it before reading the store, for the fill that follows.</summary>
    internal long VersionOf(ulong hash)
        => Volatile.Read(ref VersionAt(hash)) is var version && (version & (OneChange - 1)) == 0 ? version : Changing;

    /// <summary>From now until <see cref="EndChange"/>, readers of the name use the store (hazard L7).</summary>
    internal void BeginChange(ulong hash) => Interlocked.Increment(ref VersionAt(hash));

    internal void EndChange(ulong hash) => Interlocked.Add(ref VersionAt(hash), OneChange - 1);

    internal void CountRead(ulong hash, bool isHit) => ShardOf(hash).CountRead(isHit);

    /// <returns>A reference to an item's block, or to the range that has most of a read's beginning; null if there is
    /// none.</returns>
    internal RowBlock* Find(in RowName name, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse)
    {
        RowShard shard = ShardOf(name.Hash);
        lock (shard.Gate)
        {
            RowBlock* found = VersionOf(name.Hash) == Changing ? null : shard.First(name);
            if (name.Kind != RowKind.Item)
            {
                found = FindLongest(found, name, low, high, reverse);
            }

            if (found is not null)
            {
                RowShard.NoteUse(found);
            }

            return found;
        }
    }

    /// <summary>Adds what was read from the store, unless a write to the name has begun since (hazard L5).</summary>
    /// <param name="version">From before the read.</param>
    /// <param name="block">The cache takes over the reference.</param>
    internal void Fill(in RowName name, long version, RowBlock* block)
    {
        RowShard shard = ShardOf(name.Hash);
        lock (shard.Gate)
        {
            if (version == Changing || VersionOf(name.Hash) != version)
            {
                RowBlock.Release(block);
                return;
            }

            long before = shard.Bytes;
            RemoveSuperseded(shard, name, block);
            shard.Add(block);
            Settle(shard, before);
        }

        Report();
    }

    /// <summary>Brings the blocks that have a key up to date. Call it during a change of the name.</summary>
    /// <param name="value">Empty if the key was deleted.</param>
    internal void Update(in RowName name, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool isDeleted)
    {
        RowShard shard = ShardOf(name.Hash);
        lock (shard.Gate)
        {
            long before = shard.Bytes;
            for (RowBlock* block = shard.First(name), next; block is not null; block = next)
            {
                next = RowShard.After(block, name);
                if (name.Kind != RowKind.Item && !new RangeRows(block->Content).Contains(key))
                {
                    continue;
                }

                RowBlock* newer =
                    block->UnreadChanges < UnreadChangesMax ? CopyWith(block, name, key, value, isDeleted) : null;
                if (newer is null)
                {
                    shard.Remove(block);
                }
                else
                {
                    shard.Replace(block, newer);
                }
            }

            Settle(shard, before);
        }

        Report();
    }

    private static RowBlock* FindLongest(
        RowBlock* block, in RowName name, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse)
    {
        RowBlock* longest = null;
        for (; block is not null; block = RowShard.After(block, name))
        {
            RangeRows rows = new(block->Content);
            if (rows.Begins(low, high, reverse) && (longest is null || rows.Passes(new(longest->Content), reverse)))
            {
                longest = block;
            }
        }

        return longest;
    }

    /// <summary>Removes what a new block has too, and the least used range if the name has no place for another.
    /// </summary>
    private static void RemoveSuperseded(RowShard shard, in RowName name, RowBlock* added)
    {
        RowBlock* leastUsed = null;
        int kept = 0;
        for (RowBlock* block = shard.First(name), next; block is not null; block = next)
        {
            next = RowShard.After(block, name);
            if (name.Kind == RowKind.Item || new RangeRows(block->Content).IsWithin(new(added->Content)))
            {
                shard.Remove(block);
                continue;
            }

            kept++;
            leastUsed = leastUsed is null || block->Uses <= leastUsed->Uses ? block : leastUsed;
        }

        if (kept >= RangesPerNameMax)
        {
            shard.Remove(leastUsed);
        }
    }

    /// <returns>Null if the copy would be too large.</returns>
    private RowBlock* CopyWith(
        RowBlock* block, in RowName name, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool isDeleted)
    {
        if (name.Kind == RowKind.Item)
        {
            return value.Length <= BlockBytesMax && value.IsEmpty == isDeleted ? RowBlock.Create(name, value) : null;
        }

        ReadOnlySpan<byte> content = block->Content;
        (int start, int end) = new RangeRows(content).Find(key);
        int added = isDeleted ? 0 : RangeRows.LengthOf(key, value);
        int length = content.Length - (end - start) + added;
        if (length > BlockBytesMax)
        {
            return null;
        }

        RowBlock* copy = RowBlock.Create(name, length);
        content[..start].CopyTo(copy->Content);
        if (!isDeleted)
        {
            RangeRows.Write(copy->Content[start..], key, value);
        }

        content[end..].CopyTo(copy->Content[(start + added)..]);
        return copy;
    }

    private RowShard ShardOf(ulong hash) => _shards[(int)(hash >> 48) & (_shards.Length - 1)];

    private ref long VersionAt(ulong hash) => ref _versions[(int)((hash >> 32) & (ulong)(_versions.Length - 1))];

    private void Trim(long bytesMax)
    {
        Volatile.Write(ref _shardBytesMax, bytesMax / _shards.Length);
        foreach (RowShard shard in _shards)
        {
            lock (shard.Gate)
            {
                Settle(shard, shard.Bytes);
            }
        }
    }

    /// <param name="before">The shard's size when its lock was taken.</param>
    private void Settle(RowShard shard, long before)
    {
        shard.Trim(Volatile.Read(ref _shardBytesMax));
        if (shard.Bytes != before)
        {
            Interlocked.Add(ref _usedBytes, shard.Bytes - before);
        }
    }

    private void Report()
    {
        long spare = Volatile.Read(ref _reportedBytes) - UsedBytes;
        if (spare >= 0 && spare <= 2 * _reportStep)
        {
            return;
        }

        lock (_reporting)
        {
            Volatile.Write(ref _reportedBytes, UsedBytes + _reportStep);
            _resized(_reportedBytes);
        }
    }
}
