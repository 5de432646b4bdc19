using System.Buffers.Binary;
using System.Collections.Concurrent;
using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Records;
using DynaCluster.Storage.Rows;

namespace DynaCluster.Storage.Partitions;

/// <summary>
/// One partition group's state on one storage engine: applies entries and serves reads. Apply must not be called
/// concurrently; everything else is thread-safe. The owner disposes of it, which also disposes of the engine.
/// </summary>
public sealed partial class PartitionState : IDisposable
{
    /// <summary>The tags of the latest changes that a replica remembers.</summary>
    public const int RecentTagsMax = 65_536;

    private readonly IStorageEngine _engine;
    private readonly StorageBatch _batch;
    private readonly TimeProvider _time;
    private readonly Lock _flushLock = new();
    private readonly Dictionary<uint, ChangeTail> _changed = [];
    private readonly ConcurrentDictionary<uint, ChangeTail> _tails = new();
    private readonly StateFaults? _faults;
    private volatile GroupMeta _meta;
    private volatile GroupTables _tables;
    private volatile bool _flushRequested;
    private long _flushedIndex;
    private long _unflushedSince;
    private bool _disposed;

    /// <param name="faults">Null for a state that is opened briefly, and whose user handles its exceptions.</param>
    /// <param name="rows">The node's row cache; null to read only the store.</param>
    /// <exception cref="NewerStateException">A newer version wrote the state.</exception>
    public PartitionState(
        uint group, IStorageEngine engine, TimeProvider time, StateFaults? faults, RowCache? rows = null)
    {
        Group = group;
        _faults = faults;
        if (faults is not null)
        {
            engine.Failing = faults.Failing;
        }

        _engine = engine;
        _time = time;
        _batch = engine.CreateBatch();
        Rows = new GroupRows(engine, rows);
        _meta = GroupMeta.Decode(engine.Get(ColumnFamily.Meta, MetaKeys.State), group);
        _tables = LoadTables(engine);
        NextRangeEpoch = _meta.RangeEpoch;
        OpenedIndex = _meta.AppliedIndex;
        Recent = new RecentTags(_meta.AppliedIndex, RecentTagsMax);
        _flushedIndex = ReadFlushedIndex();
        Invariant.That(_flushedIndex <= _meta.AppliedIndex);
        Invariant.That(_meta.LastEffectIndex >= _meta.Epoch && _meta.LastEffectIndex <= _meta.AppliedIndex);
    }

    public uint Group { get; }

    /// <summary>The state's metadata at its applied index. It is replaced after the write that it describes.</summary>
    public GroupMeta Meta => _meta;

    /// <summary>Like the range epoch in <see cref="Meta"/>, but set before a split deletes keys. A read is complete if
    /// this is still its epoch afterwards (hazard E2).</summary>
    public ulong NextRangeEpoch { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public GroupTables Tables => _tables;

    /// <summary>Reads through the row cache. The other read methods of the state use only the store.</summary>
    public GroupRows Rows { get; }

    /// <summary>The change tags of the latest entries, which caches use for invalidation.</summary>
    public RecentTags Recent { get; }

    public long AppliedIndex => _meta.AppliedIndex;

    /// <summary>The applied index at which the state was opened.</summary>
    public long OpenedIndex { get; }

    public long AppliedTerm => _meta.AppliedTerm;

    /// <summary>The index up to which the state is on stable storage and would survive a crash.</summary>
    public long FlushedIndex => Interlocked.Read(ref _flushedIndex);

    public long UnflushedBytes => _engine.UnflushedBytes;

    /// <summary>
    /// Whether a flush has been requested, for example because the unflushed state prevents trimming the log, or
    /// because memory is short.
    /// </summary>
    public bool FlushRequested => _flushRequested;

    /// <summary>Called when a flush is requested. The flusher that serves this state sets it.</summary>
    internal Action? OnFlushRequest { get; set; }

    /// <summary>How long the oldest unflushed write has waited; zero when all is flushed.</summary>
    public TimeSpan UnflushedAge
    {
        get
        {
            long since = Interlocked.Read(ref _unflushedSince);
            return since == 0 ? TimeSpan.Zero : _time.GetElapsedTime(since);
        }
    }

    /// <summary>The value, or null. The array belongs to the caller.</summary>
    public byte[]? Get(ColumnFamily family, ReadOnlySpan<byte> key) => _engine.Get(family, key);

    /// <inheritdoc cref="IStorageEngine.Read"/>
    public PooledValue? Read(ColumnFamily family, ReadOnlySpan<byte> key) => _engine.Read(family, key);

    /// <inheritdoc cref="IStorageEngine.OpenCursor"/>
    public IStorageCursor OpenCursor(
        ColumnFamily family, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse, CursorUse use = default)
        => _engine.OpenCursor(family, low, high, reverse, use);

    /// <inheritdoc cref="IStorageEngine.Warm"/>
    public void Warm(ColumnFamily family, IReadOnlyList<byte[]> keys) => _engine.Warm(family, keys);

    /// <inheritdoc cref="IStorageEngine.KeyGeneration"/>
    public uint KeyGeneration => _engine.KeyGeneration;

    /// <inheritdoc cref="IStorageEngine.EstimateEncryptedBytes"/>
    public long EstimateEncryptedBytes() => _engine.EstimateEncryptedBytes();

    /// <inheritdoc cref="IStorageEngine.FileBytes"/>
    public long FileBytes(ColumnFamily family) => _engine.FileBytes(family);

    /// <summary>The size of all files, and of what is not flushed yet.</summary>
    public long MeasureBytes() => Enum.GetValues<ColumnFamily>().Sum(FileBytes) + UnflushedBytes;

    /// <inheritdoc cref="IStorageEngine.EstimateBytes"/>
    public long EstimateBytes(StateRange range) => _engine.EstimateBytes(range.Family, range.Low, range.High);

    /// <inheritdoc cref="IStorageEngine.Compact"/>
    public void Compact(ColumnFamily family, CancellationToken closing) => _engine.Compact(family, closing);

    /// <inheritdoc cref="IStorageEngine.HasManyDeletions"/>
    public bool HasManyDeletions => _engine.HasManyDeletions;

    /// <inheritdoc cref="IStorageEngine.SkippedTombstones"/>
    public long SkippedTombstones => _engine.SkippedTombstones;

    /// <inheritdoc cref="IStorageEngine.ReclaimDue"/>
    public Action? ReclaimDue { get => _engine.ReclaimDue; set => _engine.ReclaimDue = value; }

    /// <inheritdoc cref="IStorageEngine.NoteDeletedEarlier"/>
    public void NoteDeletedEarlier(IEnumerable<DeletedRange> ranges) => _engine.NoteDeletedEarlier(ranges);

    /// <inheritdoc cref="IStorageEngine.Reclaim"/>
    public void Reclaim(CancellationToken closing) => _engine.Reclaim(closing);

    /// <inheritdoc cref="IStorageEngine.MeasureDebt"/>
    public CompactionDebt MeasureDebt() => _engine.MeasureDebt();

    /// <summary>A table as the group knows it at its applied index, or null.</summary>
    public GroupTable? FindTable(uint table) => _tables.Find(table);

    public bool IsDropped(uint table) => _tables.Dropped.Contains(table);

    /// <summary>Whether applying or flushing has failed.</summary>
    public bool HasStopped { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <inheritdoc cref="IStorageEngine.Verify"/>
    public void Verify(Action<int> pace) => _engine.Verify(pace);

    /// <summary>Called by the apply task for each table that has newly applied change records.</summary>
    public Action<uint>? Changed { get; set; }

    /// <summary>
    /// Called while an entry is applied, for each catalog record that it puts or deletes. The value is null for a
    /// delete.
    /// </summary>
    public Action<ReadOnlySpan<byte>, byte[]?>? CatalogChanged { get; set; }

    /// <summary>
    /// The offset of a table's newest change record that was applied, or is about to be, since the state was opened;
    /// null if there is none.
    /// </summary>
    public ChangeOffset? NewestChangeOf(uint table)
        => _tails.TryGetValue(table, out ChangeTail tail) ? tail.Newest : null;

    /// <summary>The tables for which <see cref="NewestChangeOf"/> has an offset, in no particular order.</summary>
    public IEnumerable<KeyValuePair<uint, ChangeTail>> ChangeTails => _tails;

    /// <summary>The index and payload of the latest applied membership entry; null if there is none.</summary>
    public (long Index, ReadOnlyMemory<byte> Payload)? Membership
        => _engine.Get(ColumnFamily.Meta, MetaKeys.Membership) is { } stored
            ? (BinaryPrimitives.ReadInt64LittleEndian(stored), stored.AsMemory(sizeof(long)))
            : null;

    /// <summary>Requests a background flush and returns immediately.</summary>
    public void RequestFlush()
    {
        _flushRequested = true;
        OnFlushRequest?.Invoke();
    }

    /// <summary>Blocks until all applied entries are durable in the state, or the state has stopped.</summary>
    public void Flush()
    {
        using IDisposable? hurry = HurryFlushes();
        FlushEngine();
    }

    /// <summary>
    /// Creates a consistent copy of the state, using hard links, in a directory that must not exist yet.
    /// </summary>
    public void Checkpoint(string folder)
    {
        using IDisposable? hurry = HurryFlushes();
        _engine.Checkpoint(folder);
    }

    public void Dispose()
    {
        using IDisposable? hurry = HurryFlushes();
        lock (_flushLock)
        {
            _disposed = true;
            _batch.Dispose();
            _engine.Dispose();
        }
    }

    /// <summary>Like <see cref="Flush"/>, but slowly, as long as nothing else waits for a flush.</summary>
    internal void FlushSlowly()
    {
        using IDisposable? slow = _engine.Pace?.Slow();
        FlushEngine();
    }

    /// <inheritdoc cref="BackgroundPace.Hurry"/>
    internal IDisposable? HurryFlushes() => _engine.Pace?.Hurry();

    private void FlushEngine()
    {
        lock (_flushLock)
        {
            if (_disposed || HasStopped)
            {
                return;
            }

            _flushRequested = false;
            Interlocked.Exchange(ref _unflushedSince, 0);
            long applied = AppliedIndex;
            try
            {
                _engine.Flush();
                long flushed = ReadFlushedIndex();
                Invariant.That(flushed >= applied);
                Interlocked.Exchange(ref _flushedIndex, flushed);
            }
            catch (StoreException failure) when (failure.IsRecoverable)
            {
                Stop(failure);
            }
        }
    }

    private void Stop(StoreException failure)
    {
        HasStopped = true;
        _faults?.Stopped(failure);
    }

    private static GroupTables LoadTables(IStorageEngine engine)
    {
        List<GroupTable> known = [];
        using (IStorageCursor schemas = OpenAll(engine, RecordKind.Schema))
        {
            while (schemas.MoveNext())
            {
                uint version = BinaryPrimitives.ReadUInt32LittleEndian(schemas.Value);
                byte[] schema = schemas.Value[sizeof(uint)..].ToArray();
                known.Add(new GroupTable(MetaKeys.TableOf(schemas.Key), version, schema));
            }
        }

        List<uint> dropped = [];
        using IStorageCursor marks = OpenAll(engine, RecordKind.DroppedTable);
        while (marks.MoveNext())
        {
            dropped.Add(MetaKeys.TableOf(marks.Key));
        }

        return GroupTables.Of(known, dropped);
    }

    private static IStorageCursor OpenAll(IStorageEngine engine, RecordKind kind)
    {
        (byte[] low, byte[] high) = MetaKeys.All(kind);
        return engine.OpenCursor(kind.Family(), low, high, reverse: false);
    }

    private long ReadFlushedIndex()
        => GroupMeta.Decode(_engine.GetFlushed(ColumnFamily.Meta, MetaKeys.State), Group).AppliedIndex;
}

/// <summary>What a table has added to the change log since the state was opened.</summary>
public readonly record struct ChangeTail(ChangeOffset Newest, long Bytes);
