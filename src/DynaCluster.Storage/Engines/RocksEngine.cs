using System.Globalization;
using DynaCluster.Model;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Files;
using DynaCluster.Storage.Engines.Gaps;
using DynaCluster.Storage.Folders;

namespace DynaCluster.Storage.Engines;

/// <summary>
/// A group's state in RocksDB, with no WAL (the Raft log serves as one), atomic flush across all column families, and
/// no merge operators. Dispose flushes; call it only after all readers have finished.
/// </summary>
public sealed unsafe class RocksEngine : IStorageEngine
{
    private static readonly ColumnFamily[] s_families = Enum.GetValues<ColumnFamily>();

    private readonly string _folder;
    private readonly GroupIdentity _identity;
    private readonly RocksStore _store;
    private readonly nint[] _families;
    private readonly nint _readOptions;
    private readonly nint _cachedReadOptions;
    private readonly nint _flushedReadOptions;
    private readonly nint _writeOptions;
    private readonly nint _flushOptions;
    private readonly GapMap _itemGaps;
    private readonly GapMap _indexGaps;
    private long _unflushedBytes;
    private long _unflushedDeletions;
    private long _flushedKeys;
    private int _openCursors;
    private volatile bool _disposed;

    private RocksEngine(string folder, GroupIdentity identity, bool create, RocksResources resources, bool compacts)
    {
        StoreKey? key = create ? StoreKey.Create(folder, resources.Keys) : StoreKey.Open(folder, resources.Keys);
        Cipher = key is null ? null : new StoreCipher(key) { Failing = failure => Failing?.Invoke(failure) };
        Files = RocksOpening.Open(resources, GroupFolder.StateFolder(folder), create, Cipher, compacts);
        RocksStore store = Files.Store;
        Resources = resources;
        _folder = folder;
        _identity = identity;
        _store = store;
        Handle = store.Handle;
        _families = [.. store.Families];
        _readOptions = RocksNative.rocksdb_readoptions_create();
        _cachedReadOptions = RocksNative.rocksdb_readoptions_create();
        RocksNative.rocksdb_readoptions_set_read_tier(_cachedReadOptions, RocksNative.CacheTier);
        _flushedReadOptions = RocksNative.rocksdb_readoptions_create();
        RocksNative.rocksdb_readoptions_set_read_tier(_flushedReadOptions, RocksNative.PersistedTier);
        _writeOptions = RocksNative.rocksdb_writeoptions_create();
        RocksNative.rocksdb_writeoptions_disable_WAL(_writeOptions, 1);
        _flushOptions = RocksNative.rocksdb_flushoptions_create();
        RocksNative.rocksdb_flushoptions_set_wait(_flushOptions, 1);
        Compactions = new RangeCompactions(this);
        Reclamation = new Reclamation(this, Compactions, resources.BaseLevelBytes);
        (_itemGaps, _indexGaps) = (new GapMap(this), new GapMap(this));
        _flushedKeys = EstimateKeys();
        resources.Stores.Add(this);
    }

    public Action<StoreException>? Failing { get; set; }

    public Action? ReclaimDue { get; set; }

    public long UnflushedBytes => Interlocked.Read(ref _unflushedBytes);

    public bool HasManyDeletions
        => RocksTuning.AreManyDeletions(Interlocked.Read(ref _unflushedDeletions), Interlocked.Read(ref _flushedKeys));

    public BackgroundPace Pace => Resources.Pace;

    public long SkippedTombstones => Reclamation.SkippedTotal;

    public uint KeyGeneration => Cipher?.Key.Generation ?? 0;

    /// <summary>Null if the store is not encrypted.</summary>
    internal StoreCipher? Cipher { get; }

    internal nint Handle { get; }

    internal RocksResources Resources { get; }

    internal Reclamation Reclamation { get; }

    internal RangeCompactions Compactions { get; }

    internal StoreFiles Files { get; }

    /// <summary>Opens a group's directory, or creates it if it does not exist.</summary>
    /// <param name="compacts">False for a store that is closed again at once. Closing waits for the threads of running
    /// compactions, which have the lowest priority.</param>
    /// <exception cref="FolderRefusedException">The directory is too new, damaged, in use, or belongs to another
    /// replica. The message says what to do.</exception>
    /// <exception cref="MasterKeyException">The store needs another master key.</exception>
    public static RocksEngine Open(
        RocksResources resources, string folder, GroupIdentity identity, bool compacts = true)
    {
        bool create = GroupFolder.Prepare(folder, identity);
        string state = GroupFolder.StateFolder(folder);
        if (create && Directory.Exists(state))
        {
            // An earlier creation did not finish, so no data was ever written to this store.
            Directory.Delete(state, recursive: true);
        }

        RocksVerification.DeleteLeftovers(folder);
        RocksEngine engine = new(folder, identity, create, resources, compacts);
        if (create)
        {
            GroupFolder.Finish(folder, identity);
        }

        return engine;
    }

    /// <summary>
    /// Assigns this identity to a directory that was copied from another replica and is not open yet.
    /// </summary>
    /// <exception cref="FolderRefusedException">The directory contains no complete state.</exception>
    public static void Adopt(string folder, GroupIdentity identity) => GroupFolder.Adopt(folder, identity);

    public byte[]? Get(ColumnFamily family, ReadOnlySpan<byte> key)
    {
        ReadOnlySpan<byte> stored = StoreCipher.Stored(Cipher, family, key);
        return Copy(stored, Pin(family, key, stored));
    }

    public PooledValue? Read(ColumnFamily family, ReadOnlySpan<byte> key)
    {
        ReadOnlySpan<byte> stored = StoreCipher.Stored(Cipher, family, key);
        return CopyPooled(stored, Pin(family, key, stored));
    }

    public IStorageSnapshot OpenSnapshot()
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        return new RocksSnapshot(this);
    }

    public byte[]? GetFlushed(ColumnFamily family, ReadOnlySpan<byte> key)
    {
        ReadOnlySpan<byte> stored = StoreCipher.Stored(Cipher, family, key);
        nint pinned = Pin(family, stored, _flushedReadOptions, out nint error);
        Check(error);
        return Copy(stored, pinned);
    }

    public void Warm(ColumnFamily family, IReadOnlyList<byte[]> keys)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        _store.MultiGet(
            _readOptions, Family(family),
            Cipher is null ? keys : [.. keys.Select(key => Cipher.EncryptKey(family, key))]);
    }

    public long EstimateEncryptedBytes()
    {
        long SizeOf(ColumnFamily family)
        {
            string[] properties = (_store.Property(Family(family), "rocksdb.aggregated-table-properties") ?? "")
                .Split(';', StringSplitOptions.TrimEntries);
            long Find(string name) => properties.Where(one => one.StartsWith(name, StringComparison.Ordinal))
                .Sum(one => long.Parse(one.AsSpan(name.Length), CultureInfo.InvariantCulture));
            return Find("raw key size=") + Find("raw value size=")
                + (Find("# entries=") * StoreCipher.RecordOverheadBytes);
        }

        ObjectDisposedException.ThrowIf(_disposed, this);

        // The properties must be read from every file that is closed. Encrypted files are not compressed.
        return (Cipher is null ? s_families.Sum(SizeOf) : Files.MeasureBytes()) + UnflushedBytes;
    }

    public long FileBytes(ColumnFamily family)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        return Property(family, "rocksdb.live-sst-files-size");
    }

    public long EstimateBytes(ColumnFamily family, byte[] low, byte[] high)
        => Compactions.SizeOf(new DeletedRange(family, low, high));

    public void Compact(ColumnFamily family, CancellationToken closing)
    {
        using CancellationTokenRegistration cancellation = closing.Register(EndCompactions);
        Compactions.Compact(family);
    }

    public void NoteDeletedEarlier(IEnumerable<DeletedRange> ranges) => Reclamation.NoteEarlier(ranges);

    public void Reclaim(CancellationToken closing)
    {
        using CancellationTokenRegistration cancellation = closing.Register(EndCompactions);
        Reclamation.Run();
    }

    public StorageBatch CreateBatch() => new RocksBatch(this);

    public void Write(StorageBatch batch)
    {
        RocksBatch rocksBatch = (RocksBatch)batch;
        Invariant.That(rocksBatch.Engine == this);
        ObjectDisposedException.ThrowIf(_disposed, this);
        nint error = 0;
        _itemGaps.BeginWrite(rocksBatch.ItemKeys);
        _indexGaps.BeginWrite(rocksBatch.IndexKeys);
        RocksNative.rocksdb_write(Handle, _writeOptions, rocksBatch.Handle, &error);
        _itemGaps.EndWrite();
        _indexGaps.EndWrite();
        Check(error);
        Pace.NoteWritten(batch.Bytes);
        Interlocked.Add(ref _unflushedBytes, batch.Bytes);
        Interlocked.Add(ref _unflushedDeletions, rocksBatch.Deletions);
        foreach (DeletedRange range in batch.DefersCompaction ? [] : rocksBatch.DeletedRanges)
        {
            Reclamation.NoteWritten(range);
        }
    }

    public IStorageCursor OpenCursor(
        ColumnFamily family, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse, CursorUse use = default)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        Invariant.That(!use.SkipsGaps || !(low.IsEmpty || high.IsEmpty));

        // On the cache, a range without gaps needs no view: many tombstones end the cursor, and the read is repeated.
        IStorageCursor cursor =
            use.SkipsGaps && GapsOf(family).Open(low, high, reverse, CachedReads.Current is not null) is { } view
                ? new GapCursor(this, family, view, new CursorMode(reverse, use))
                : new RocksCursor(this, family, low, high, new CursorMode(reverse, use));
        return Cipher is null ? cursor : new DecryptingCursor(cursor, Cipher);
    }

    public CompactionDebt MeasureDebt()
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        CompactionDebt debt = default;
        foreach (ColumnFamily family in s_families)
        {
            long bytes = Property(family, "rocksdb.estimate-pending-compaction-bytes");
            long files = Property(family, "rocksdb.num-files-at-level0");
            double pressure = RocksTuning.PressureOf(files, Property(family, "rocksdb.num-immutable-mem-table"), bytes);
            debt = debt.With(new CompactionDebt(bytes, pressure) { Level0Files = files });
        }

        return debt;
    }

    public void Flush()
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        (long bytes, long deletions) = (UnflushedBytes, Interlocked.Read(ref _unflushedDeletions));
        int deletedRanges = Reclamation.Written;
        nint error = 0;
        fixed (nint* families = _families)
        {
            RocksNative.rocksdb_flush_cfs(Handle, _flushOptions, families, _families.Length, &error);
        }

        Check(error);
        Interlocked.Add(ref _unflushedBytes, -bytes);
        Interlocked.Add(ref _unflushedDeletions, -deletions);
        Interlocked.Exchange(ref _flushedKeys, EstimateKeys());
        Reclamation.NoteFlushed(deletedRanges);
    }

    public void Verify(Action<int> pace)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        try
        {
            RocksVerification.Run(this, _folder, pace);
        }
        catch (RocksException failure) when (failure.Fault == StoreFault.Damaged)
        {
            Failing?.Invoke(failure);
            throw;
        }
    }

    /// <summary>Checks every block of every file at full speed, for a store that serves no requests yet.</summary>
    /// <exception cref="RocksException">A block is damaged.</exception>
    public void VerifyAtOnce()
    {
        nint error = 0;
        RocksNative.rocksdb_verify_checksum(Handle, &error);
        Check(error);
    }

    /// <summary>
    /// Creates a group directory with this replica's identity. Another replica must call <see cref="Adopt"/> before it
    /// opens the copy.
    /// </summary>
    public void Checkpoint(string folder)
    {
        Invariant.That(!Directory.Exists(folder));
        Invariant.That(GroupFolder.Prepare(folder, _identity));
        Cipher?.Key.Save(folder, Resources.Keys);

        // Always flush first, because without a WAL the newest writes are in no file.
        _store.Checkpoint(GroupFolder.StateFolder(folder), logBytes: 0);
        GroupFolder.Finish(folder, _identity);
    }

    public void Dispose()
    {
        if (_disposed)
        {
            return;
        }

        Invariant.That(Volatile.Read(ref _openCursors) == 0);
        Resources.Stores.Remove(this);
        _disposed = true;
        RocksNative.rocksdb_readoptions_destroy(_readOptions);
        RocksNative.rocksdb_readoptions_destroy(_cachedReadOptions);
        RocksNative.rocksdb_readoptions_destroy(_flushedReadOptions);
        RocksNative.rocksdb_writeoptions_destroy(_writeOptions);
        RocksNative.rocksdb_flushoptions_destroy(_flushOptions);
        Compactions.Dispose();
        _store.Dispose();
        Cipher?.Dispose();
    }

    /// <summary>Reads a RocksDB property of a column family, for metrics; 0 if the property does not exist.</summary>
    public long Property(ColumnFamily family, string name)
        => long.TryParse(_store.Property(Family(family), name), out long value) ? value : 0;

    public override string ToString() => _folder;

    internal nint Family(ColumnFamily family)
    {
        Invariant.That(family is >= ColumnFamily.Items and <= ColumnFamily.Catalog);
        return _families[(int)family - 1];
    }

    internal PooledValue? Read(ColumnFamily family, ReadOnlySpan<byte> key, nint options)
    {
        ReadOnlySpan<byte> stored = StoreCipher.Stored(Cipher, family, key);
        nint pinned = Pin(family, stored, options, out nint error);
        Check(error);
        return CopyPooled(stored, pinned);
    }

    /// <inheritdoc cref="RocksNative.Check"/>
    internal void Check(nint error)
    {
        if (error != 0)
        {
            RocksException failure = RocksNative.ExceptionOf(error);
            Failing?.Invoke(failure);
            throw failure;
        }
    }

    /// <summary>Like <see cref="Check"/>, for a read that may use only the cache.</summary>
    /// <returns>True if the read needs the disk.</returns>
    internal bool IsIncomplete(nint error)
    {
        bool isIncomplete = RocksNative.TakeIncomplete(error);
        Check(isIncomplete ? 0 : error);
        return isIncomplete;
    }

    internal GapMap GapsOf(ColumnFamily family)
    {
        Invariant.That(family is ColumnFamily.Items or ColumnFamily.LocalIndex);
        return family == ColumnFamily.Items ? _itemGaps : _indexGaps;
    }

    internal void CursorOpened() => Interlocked.Increment(ref _openCursors);

    internal void CursorClosed() => Interlocked.Decrement(ref _openCursors);

    private long EstimateKeys() => Property(ColumnFamily.Items, "rocksdb.estimate-num-keys")
        + Property(ColumnFamily.LocalIndex, "rocksdb.estimate-num-keys");

    private void EndCompactions() => RocksNative.rocksdb_disable_manual_compaction(Handle);

    private byte[]? Copy(ReadOnlySpan<byte> storedKey, nint pinned)
    {
        if (pinned == 0)
        {
            return null;
        }

        byte[] copy = GC.AllocateUninitializedArray<byte>(LengthOf(pinned));
        CopyAndRelease(storedKey, pinned, copy);
        return copy;
    }

    private PooledValue? CopyPooled(ReadOnlySpan<byte> storedKey, nint pinned)
    {
        if (pinned == 0)
        {
            return null;
        }

        PooledValue value = new(LengthOf(pinned));
        CopyAndRelease(storedKey, pinned, value.Content);
        return value;
    }

    private int LengthOf(nint pinned)
        => Math.Max(0, Pinned(pinned).Length - (Cipher is null ? 0 : GcmCipher.OverheadBytes));

    /// <summary>Copies or decrypts a value, and releases the store's memory.</summary>
    private void CopyAndRelease(ReadOnlySpan<byte> storedKey, nint pinned, Span<byte> value)
    {
        try
        {
            if (Cipher is null)
            {
                Pinned(pinned).CopyTo(value);
            }
            else
            {
                Cipher.DecryptValue(storedKey, Pinned(pinned), value);
            }
        }
        finally
        {
            RocksNative.rocksdb_pinnableslice_destroy(pinned);
        }
    }

    /// <summary>
    /// Returns a handle that pins the value in RocksDB's memory until the handle is destroyed; 0 if no value is found.
    /// </summary>
    private nint Pin(ColumnFamily family, ReadOnlySpan<byte> key, ReadOnlySpan<byte> storedKey)
    {
        CachedReads? cached = CachedReads.Current;
        nint pinned = Pin(family, storedKey, cached is null ? _readOptions : _cachedReadOptions, out nint error);
        if (cached is null)
        {
            Check(error);
        }
        else if (IsIncomplete(error))
        {
            cached.Miss(family, key);
        }

        return pinned;
    }

    private nint Pin(ColumnFamily family, ReadOnlySpan<byte> key, nint options, out nint error)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        error = 0;
        fixed (byte* bytes = key)
        fixed (nint* failure = &error)
        {
            return RocksNative.rocksdb_get_pinned_cf(
                Handle, options, Family(family), bytes, (nuint)key.Length, failure);
        }
    }

    private static ReadOnlySpan<byte> Pinned(nint pinned)
    {
        nuint length;
        byte* value = RocksNative.rocksdb_pinnableslice_value(pinned, &length);
        return new ReadOnlySpan<byte>(value, (int)length);
    }
}
