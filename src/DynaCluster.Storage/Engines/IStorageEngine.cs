using DynaCluster.Model.Errors;

namespace DynaCluster.Storage.Engines;

/// <summary>The column families of a group's state. The values are part of the on-disk format.</summary>
public enum ColumnFamily : byte
{
    Items = 1,

    /// <summary>
    /// Holds LSI entries, and also GSI entries, expiry entries and tombstones. Do not rename it: stores record the
    /// family under this name and would no longer open.
    /// </summary>
    LocalIndex = 2,
    Meta = 3,
    Changes = 4,
    Catalog = 5,
}

/// <summary>
/// One group's state on one disk: ordered keys and values in column families. Implemented by RocksEngine and
/// MemoryEngine. Reads are thread-safe and may run concurrently with the single writer. They wait for the disk, except
/// in a <see cref="CachedReads"/> scope.
/// </summary>
public interface IStorageEngine : IDisposable
{
    /// <summary>Called on the failing thread before any <see cref="StoreException"/> is thrown, so that no caller can
    /// hide damage.</summary>
    Action<StoreException>? Failing { get; set; }

    /// <summary>The value, or null. The array belongs to the caller.</summary>
    byte[]? Get(ColumnFamily family, ReadOnlySpan<byte> key);

    /// <summary>The value in pooled memory, or null.</summary>
    PooledValue? Read(ColumnFamily family, ReadOnlySpan<byte> key);

    /// <summary>Loads the blocks of these keys into the cache, reading each block once.</summary>
    void Warm(ColumnFamily family, IReadOnlyList<byte[]> keys);

    /// <summary>An empty batch for this engine.</summary>
    StorageBatch CreateBatch();

    /// <summary>Applies all mutations atomically, even across a crash. They are not durable until a flush.</summary>
    void Write(StorageBatch batch);

    /// <summary>
    /// Opens a cursor over a snapshot of [low, high) in a column family; an empty bound means unbounded. With
    /// <paramref name="reverse"/>, the cursor descends from the last key below high.
    /// </summary>
    IStorageCursor OpenCursor(
        ColumnFamily family, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse, CursorUse use = default);

    /// <summary>Keeps the present state for point reads, which may wait for the disk.</summary>
    IStorageSnapshot OpenSnapshot();

    /// <summary>Blocks until everything written so far is durable.</summary>
    void Flush();

    /// <summary>Controls the speed of flushes and compactions; null if the engine has no such control.</summary>
    BackgroundPace? Pace => null;

    /// <summary>The flushed value of a key, which is the one that would survive a crash now, or null.</summary>
    byte[]? GetFlushed(ColumnFamily family, ReadOnlySpan<byte> key);

    /// <summary>Bytes written and not flushed yet.</summary>
    long UnflushedBytes { get; }

    /// <summary>Whether a flush would let compactions free a noticeable part of the store.</summary>
    bool HasManyDeletions => false;

    /// <summary>The tombstones that cursors with <see cref="CursorUse.SkipsGaps"/> have passed since the store was
    /// opened, without the short runs that they pass in the cache.</summary>
    long SkippedTombstones => 0;

    /// <summary>Called on any thread when <see cref="Reclaim"/> may have work.</summary>
    Action? ReclaimDue { get => null; set => _ = value; }

    /// <summary>Names ranges that were deleted before the store was opened, and may still take space. The next
    /// <see cref="Reclaim"/> enumerates them.</summary>
    void NoteDeletedEarlier(IEnumerable<DeletedRange> ranges)
    {
    }

    /// <summary>Compacts deleted ranges, and tombstones that slow reads down, if that is worthwhile. It blocks, and
    /// calls must not overlap.</summary>
    /// <param name="closing">Cancels this compaction and all later ones.</param>
    void Reclaim(CancellationToken closing)
    {
    }

    /// <summary>How far flushes and compactions are behind.</summary>
    CompactionDebt MeasureDebt();

    /// <summary>The generation of the store's data keys; 0 if the store is not encrypted.</summary>
    uint KeyGeneration => 0;

    /// <summary>Estimates the size of an encrypted copy, in which nothing is compressed.</summary>
    long EstimateEncryptedBytes() => 0;

    /// <summary>The size of a family's files.</summary>
    long FileBytes(ColumnFamily family) => 0;

    /// <summary>Estimates the bytes of a family's files that are in [low, high), including deleted keys.</summary>
    long EstimateBytes(ColumnFamily family, byte[] low, byte[] high) => 0;

    /// <summary>Frees the space of a family's deleted keys in one pass. It blocks.</summary>
    /// <param name="closing">Cancels this compaction and all later calls of this method.</param>
    void Compact(ColumnFamily family, CancellationToken closing)
    {
    }

    /// <summary>Reads the store's files from the disk, bypassing the cache, and checks their checksums. It blocks.
    /// </summary>
    /// <param name="pace">Called with each portion of bytes. It may wait, or throw to end the verification.</param>
    /// <exception cref="StoreException">The store is damaged, or could not be verified.</exception>
    void Verify(Action<int> pace);

    /// <summary>Creates a consistent copy, using hard links, in a directory that must not exist yet.</summary>
    void Checkpoint(string folder);
}

/// <summary>An iterator that starts before its first entry. Spans are valid until the next move.</summary>
public interface IStorageCursor : IDisposable
{
    bool MoveNext();

    ReadOnlySpan<byte> Key { get; }

    ReadOnlySpan<byte> Value { get; }
}

/// <summary>The values of a store at one moment.</summary>
public interface IStorageSnapshot : IDisposable
{
    /// <inheritdoc cref="IStorageEngine.Read"/>
    PooledValue? Read(ColumnFamily family, ReadOnlySpan<byte> key);
}

/// <summary>How a cursor will be used, which decides about readahead and caching.</summary>
/// <param name="ExpectedBytes">How many bytes the cursor will probably read; 0 if few or unknown.</param>
/// <param name="IsScan">Whether the cursor reads data that is unlikely to be read again soon, which must not displace
/// other data from the cache.</param>
public readonly record struct CursorUse(int ExpectedBytes, bool IsScan)
{
    private const long TypicalRecordBytes = 1024;

    /// <summary>
    /// The cursor may seek over ranges that earlier cursors found empty. It needs both bounds, in the family of items
    /// or of indexes, and must stay on one thread. Digests, checks and backups read the store without this help.
    /// </summary>
    public bool SkipsGaps { get; init; }

    public static CursorUse LongScan => new(int.MaxValue, IsScan: true);

    /// <param name="records">The most records that will be read; 0 if there is no such limit.</param>
    public static CursorUse ForPage(uint records, long bytesMax, bool isScan)
        => new((int)(records == 0 ? bytesMax : Math.Min(records * TypicalRecordBytes, bytesMax)), isScan);
}

/// <param name="Bytes">An estimate of the bytes that compactions have yet to rewrite.</param>
/// <param name="Pressure">0 while the engine keeps up, rising to 1 shortly before it would stall writes.</param>
public readonly record struct CompactionDebt(long Bytes, double Pressure)
{
    /// <summary>The most files that a column family has in level 0. A read may have to search all of them.</summary>
    public long Level0Files { get; init; }

    /// <summary>The debt of two families or stores together.</summary>
    public CompactionDebt With(CompactionDebt other) => new(Bytes + other.Bytes, Math.Max(Pressure, other.Pressure))
    {
        Level0Files = Math.Max(Level0Files, other.Level0Files),
    };
}
