using System.Collections.Immutable;
using System.IO.Hashing;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Simulation.Disks;

/// <summary>
/// A group's state in memory, for tests and the simulator. It uses immutable sorted sets, so a cursor or a flush only
/// keeps a reference to a snapshot. <see cref="Crash"/> returns the state that would survive a crash now.
/// </summary>
public sealed class MemoryEngine : IStorageEngine
{
    private readonly Lock _writeLock = new();
    private volatile MemorySnapshot _written;
    private volatile MemorySnapshot _flushed;
    private long _unflushedBytes;

    public MemoryEngine()
        : this(MemorySnapshot.Empty)
    {
    }

    private MemoryEngine(MemorySnapshot moment)
    {
        _written = moment;
        _flushed = moment;
    }

    /// <summary>A digest of everything written. It depends only on the content, not on the order of writes.</summary>
    public ulong Digest => _written.Digest;

    public long UnflushedBytes => Interlocked.Read(ref _unflushedBytes);

    /// <summary>Decides whether a read in a <see cref="CachedReads"/> scope misses. By default, none does.</summary>
    public Func<bool> Misses { get; set; } = static () => false;

    /// <summary>What <see cref="MeasureDebt"/> reports.</summary>
    public CompactionDebt Debt { get; set; }

    /// <summary>Lets a test see how each cursor is opened.</summary>
    public Action<ColumnFamily, CursorUse>? CursorOpened { get; set; }

    public Action<StoreException>? Failing { get; set; }

    /// <summary>Reads of this family fail like those of a file with a wrong checksum. Copies inherit the damage.
    /// </summary>
    public ColumnFamily? DamagedFamily { get; set; }

    /// <summary>Makes writes and flushes fail until the store is reopened, as a failed compaction or flush does.
    /// </summary>
    public StoreFault? WriteFault { get; set; }

    /// <summary>Returns an engine with only the flushed state, as a process would find it after a crash.</summary>
    public MemoryEngine Crash() => new(_flushed) { DamagedFamily = DamagedFamily };

    /// <summary>Returns an engine with all written state, as a fetched checkpoint would contain it.</summary>
    public MemoryEngine Copy() => new(_written) { DamagedFamily = DamagedFamily };

    /// <returns>Null if the family is empty.</returns>
    public byte[]? PickKey(ColumnFamily family, Random random)
        => _written[family] is { Count: > 0 } rows ? rows[random.Next(rows.Count)].Key : null;

    public byte[]? Get(ColumnFamily family, ReadOnlySpan<byte> key)
    {
        if (CachedReads.Current is { } cached && Misses())
        {
            cached.Miss(family, key);
            return null;
        }

        Fail(family == DamagedFamily ? StoreFault.Damaged : null);
        return _written.Find(family, key);
    }

    public void Warm(ColumnFamily family, IReadOnlyList<byte[]> keys)
    {
        // There is no cache.
    }

    public CompactionDebt MeasureDebt() => Debt;

    public byte[]? GetFlushed(ColumnFamily family, ReadOnlySpan<byte> key) => _flushed.Find(family, key);

    public PooledValue? Read(ColumnFamily family, ReadOnlySpan<byte> key)
        => Get(family, key) is { } value ? new PooledValue(value) : null;

    public IStorageSnapshot OpenSnapshot() => new KeptState(this, _written);

    public StorageBatch CreateBatch() => new MemoryBatch();

    public void Write(StorageBatch batch)
    {
        Fail(WriteFault);
        MemoryBatch memoryBatch = (MemoryBatch)batch;
        lock (_writeLock)
        {
            _written = memoryBatch.ApplyTo(_written);
            Interlocked.Add(ref _unflushedBytes, batch.Bytes);
        }
    }

    public IStorageCursor OpenCursor(
        ColumnFamily family, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse, CursorUse use = default)
    {
        CursorOpened?.Invoke(family, use);
        if (CachedReads.Current is { } cached && Misses())
        {
            cached.Miss();
            return new MemoryCursor(MemorySnapshot.Empty[family], low, high, reverse);
        }

        Fail(family == DamagedFamily ? StoreFault.Damaged : null);
        return new MemoryCursor(_written[family], low, high, reverse);
    }

    public void Verify(Action<int> pace) => Fail(DamagedFamily is null ? null : StoreFault.Damaged);

    public void Flush()
    {
        Fail(WriteFault);
        lock (_writeLock)
        {
            _flushed = _written;
            Interlocked.Exchange(ref _unflushedBytes, 0);
        }
    }

    public void Checkpoint(string folder)
        => throw new NotSupportedException("An in-memory state has no files for a checkpoint.");

    public void Dispose()
    {
        // Nothing is allocated outside the heap.
    }

    private void Fail(StoreFault? fault)
    {
        if (fault is { } injected)
        {
            StoreException failure = new($"Injected fault: {injected}", injected);
            Failing?.Invoke(failure);
            throw failure;
        }
    }

    private sealed class KeptState(MemoryEngine engine, MemorySnapshot state) : IStorageSnapshot
    {
        public PooledValue? Read(ColumnFamily family, ReadOnlySpan<byte> key)
        {
            engine.Fail(family == engine.DamagedFamily ? StoreFault.Damaged : null);
            return state.Find(family, key) is { } value ? new PooledValue(value) : null;
        }

        public void Dispose()
        {
            // The state is immutable, and the heap frees it.
        }
    }
}

/// <summary>An immutable snapshot of all column families.</summary>
/// <param name="digest">The sum of a hash of each row.</param>
internal sealed class MemorySnapshot(ImmutableArray<ImmutableSortedSet<MemoryRow>> families, ulong digest = 0)
{
    public static MemorySnapshot Empty { get; } = new(
        [.. Enum.GetValues<ColumnFamily>().Select(_ => ImmutableSortedSet.Create<MemoryRow>(MemoryRowOrder.Instance))]);

    public ImmutableSortedSet<MemoryRow> this[ColumnFamily family] => families[IndexOf(family)];

    public byte[]? Find(ColumnFamily family, ReadOnlySpan<byte> key)
    {
        ImmutableSortedSet<MemoryRow> rows = this[family];
        return rows.TryGetValue(new MemoryRow(key.ToArray(), []), out MemoryRow row) ? [.. row.Value] : null;
    }

    public ulong Digest => digest;

    public MemorySnapshot With(ColumnFamily family, MemoryRow row)
    {
        MemorySnapshot rest = Without(family, row);
        return rest.Replace(family, rest[family].Add(row), unchecked(rest.Digest + HashOf(family, row)));
    }

    public MemorySnapshot Without(ColumnFamily family, MemoryRow key)
        => this[family].TryGetValue(key, out MemoryRow row)
            ? Replace(family, this[family].Remove(row), unchecked(digest - HashOf(family, row)))
            : this;

    private static ulong HashOf(ColumnFamily family, MemoryRow row)
        => XxHash3.HashToUInt64(row.Value, unchecked((long)XxHash3.HashToUInt64(row.Key, (long)family)));

    private MemorySnapshot Replace(ColumnFamily family, ImmutableSortedSet<MemoryRow> rows, ulong sum)
        => new(families.SetItem(IndexOf(family), rows), sum);

    private static int IndexOf(ColumnFamily family)
    {
        Invariant.That(Enum.IsDefined(family));
        return (int)family - 1;
    }
}

internal readonly record struct MemoryRow(byte[] Key, byte[] Value);

/// <summary>Orders rows by key, as memcmp does.</summary>
internal sealed class MemoryRowOrder : IComparer<MemoryRow>
{
    public static MemoryRowOrder Instance { get; } = new();

    public int Compare(MemoryRow x, MemoryRow y) => x.Key.AsSpan().SequenceCompareTo(y.Key);
}
