using DynaCluster.Model;
using DynaCluster.Model.Keys;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Storage.Rows;

/// <summary>
/// Reads one state's items and index entries through the node's <see cref="RowCache"/>, and keeps the cached ones equal
/// to the stored ones. Every kind of read may use it, except those that look for damage (hazard L7). Reads are
/// thread-safe; the internal members belong to the task that applies entries.
/// </summary>
public sealed unsafe class GroupRows
{
    /// <summary>The owner of a state that has no cache, or is deleting a range.</summary>
    private const long NoOwner = 0;

    private readonly IStorageEngine _engine;
    private readonly RowCache? _cache;
    private readonly List<Change> _changes = [];
    private bool _deletesRange;
    private long _owner;

    /// <param name="cache">Null to read only the store.</param>
    internal GroupRows(IStorageEngine engine, RowCache? cache)
        => (_engine, _cache, _owner) = (engine, cache, cache?.CreateOwner() ?? NoOwner);

    /// <summary>An item's stored value in pooled memory, or null.</summary>
    /// <param name="fills">False for a write or a job, whose items are unlikely to be read again soon.</param>
    public PooledValue? Read(ReadOnlySpan<byte> key, bool fills = true)
    {
        long owner = Volatile.Read(ref _owner);
        if (_cache is null || owner == NoOwner)
        {
            return _engine.Read(ColumnFamily.Items, key);
        }

        RowName name = _cache.NameOf(owner, RowKind.Item, key);
        RowBlock* block = _cache.Find(name, low: default, high: default, reverse: false);
        if (block is not null)
        {
            _cache.CountRead(name.Hash, isHit: true);
            return CopyAndRelease(block);
        }

        long version = _cache.VersionOf(name.Hash);
        PooledValue? stored = _engine.Read(ColumnFamily.Items, key);
        if (stored is null && CachedReads.IsDiscarded)
        {
            return null; // the item may be on the disk (hazard L5), and the read is repeated
        }

        _cache.CountRead(name.Hash, isHit: false);
        if (fills && (stored is null || (stored.Length > 0 && stored.Length <= _cache.BlockBytesMax)))
        {
            _cache.Fill(name, version, RowBlock.Create(name, stored is null ? default : stored.Memory.Span));
        }

        return stored;
    }

    /// <returns>Null if the cache does not have the beginning of the read.</returns>
    public CachedCursor? OpenCached(ColumnFamily family, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse)
    {
        long owner = Volatile.Read(ref _owner);
        if (_cache is null || owner == NoOwner || !KeyCodec.HaveSameHash(low, high))
        {
            return null;
        }

        RowName name = _cache.NameOf(owner, RangeKindOf(family), PartitionOf(low));
        RowBlock* block = _cache.Find(name, low, high, reverse);
        return block is null ? null : new CachedCursor(block, low, high, reverse);
    }

    /// <summary>If two calls return the same version, no row with this key's hash has changed between them.</summary>
    /// <returns>Null if there is no cache, or if such rows are being written.</returns>
    public (long Owner, long Writes)? VersionOf(ColumnFamily family, ReadOnlySpan<byte> key)
    {
        Interlocked.MemoryBarrier(); // earlier reads of the rows must not move behind the read of the version
        long owner = Volatile.Read(ref _owner);
        return _cache is not null && owner != NoOwner
            && _cache.VersionOf(_cache.NameOf(owner, RangeKindOf(family), PartitionOf(key)).Hash) is var writes
                and not RowCache.Changing
                ? (owner, writes)
                : null;
    }

    /// <summary>Counts a page of a Query, unless it has missed the block cache and will be read again.</summary>
    public void CountPage(ReadOnlySpan<byte> low, bool isHit)
    {
        if (!CachedReads.IsDiscarded)
        {
            _cache?.CountRead(_cache.NameOf(_owner, RowKind.ItemRange, low).Hash, isHit);
        }
    }

    /// <summary>Opens a cursor of the store. If the range is within one partition key, what it reads is cached.
    /// </summary>
    public IStorageCursor OpenFilling(
        ColumnFamily family, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse, CursorUse use)
    {
        long owner = Volatile.Read(ref _owner);
        if (_cache is null || owner == NoOwner || !KeyCodec.HaveSameHash(low, high))
        {
            return _engine.OpenCursor(family, low, high, reverse, use);
        }

        RowName name = _cache.NameOf(owner, RangeKindOf(family), PartitionOf(low));
        RangeFill fill =
            new(owner, name.Kind, _cache.VersionOf(name.Hash), low.ToArray(), high.ToArray()) { IsReverse = reverse };
        return new FillingCursor(_engine.OpenCursor(family, low, high, reverse, use), _cache, fill);
    }

    /// <summary>The prefix that every key has in a range for which <see cref="KeyCodec.HaveSameHash"/> holds.</summary>
    internal static ReadOnlySpan<byte> PartitionOf(ReadOnlySpan<byte> key) => key[..ChangeTags.KeyLengthMin];

    /// <summary>Call it for each mutation of the next <see cref="Write"/>.</summary>
    /// <param name="payload">The entry, of which the key and the value are parts.</param>
    internal void Note(
        MutationKind mutation, ColumnFamily family, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value,
        ReadOnlyMemory<byte> payload)
    {
        if (_cache is null || mutation == MutationKind.PutChange
            || family is not (ColumnFamily.Items or ColumnFamily.LocalIndex))
        {
            return;
        }

        if (mutation == MutationKind.DeleteRange)
        {
            _deletesRange = true;
            return;
        }

        Change change = new(RowKind.Item, PartOf(payload, key), PartOf(payload, value), mutation != MutationKind.Put);
        if (family == ColumnFamily.Items)
        {
            _changes.Add(change with { Hash = _cache.NameOf(_owner, RowKind.Item, key).Hash });
        }

        if (key.Length >= ChangeTags.KeyLengthMin)
        {
            RowKind kind = RangeKindOf(family);
            _changes.Add(change with { Kind = kind, Hash = _cache.NameOf(_owner, kind, PartitionOf(key)).Hash });
        }
    }

    /// <summary>Forgets the noted mutations.</summary>
    internal void Clear()
    {
        _changes.Clear();
        _deletesRange = false;
    }

    /// <summary>Writes the store and then the cache. Meanwhile, reads of the changed keys use the store.</summary>
    internal void Write(StorageBatch batch)
    {
        if (_cache is null)
        {
            _engine.Write(batch);
            return;
        }

        if (_deletesRange)
        {
            Volatile.Write(ref _owner, NoOwner); // a new owner has none of the rows (hazard L6)
        }

        bool isWritten = false;
        foreach (Change change in _changes)
        {
            _cache.BeginChange(change.Hash);
        }

        try
        {
            _engine.Write(batch);
            UpdateCache(_cache);
            isWritten = true;
        }
        finally
        {
            if (!isWritten || _owner == NoOwner)
            {
                Volatile.Write(ref _owner, _cache.CreateOwner());
            }

            foreach (Change change in _changes)
            {
                _cache.EndChange(change.Hash);
            }

            Clear();
        }
    }

    private static RowKind RangeKindOf(ColumnFamily family)
        => family == ColumnFamily.Items ? RowKind.ItemRange : RowKind.IndexRange;

    private static ReadOnlyMemory<byte> PartOf(ReadOnlyMemory<byte> payload, ReadOnlySpan<byte> part)
    {
        bool isPart = payload.Span.Overlaps(part, out int offset);
        Invariant.That(isPart || part.IsEmpty);
        return payload.Slice(offset, part.Length);
    }

    private static PooledValue? CopyAndRelease(RowBlock* block)
    {
        try
        {
            return block->Content.IsEmpty ? null : new PooledValue(block->Content);
        }
        finally
        {
            RowBlock.Release(block);
        }
    }

    private void UpdateCache(RowCache cache)
    {
        for (int at = 0; at < _changes.Count && _owner != NoOwner; at++)
        {
            Change change = _changes[at];
            ReadOnlySpan<byte> key = change.Key.Span;
            RowName name = new(_owner, change.Kind, change.Kind == RowKind.Item ? key : PartitionOf(key), change.Hash);
            cache.Update(name, key, change.Value.Span, change.IsDeleted);
        }
    }

    private readonly record struct Change(
        RowKind Kind, ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value, bool IsDeleted)
    {
        public ulong Hash { get; init; }
    }
}
