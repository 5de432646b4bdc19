namespace DynaCluster.Storage.Engines;

/// <summary>The column families of a group's state. The values are part of the on-disk format.</summary>
public enum ColumnFamily : byte
{
    Items = 1,

    /// <summary>Also entries of global indexes, expiry entries and tombstones. Stores know it by this name, and none of
    /// them would open under another.</summary>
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
    /// <summary>The value, or null. The array belongs to the caller.</summary>
    byte[]? Get(ColumnFamily family, ReadOnlySpan<byte> key);

    /// <summary>The value in pooled memory, or null.</summary>
    PooledValue? Read(ColumnFamily family, ReadOnlySpan<byte> key);

    /// <summary>Loads the blocks of these keys into the cache, reading each block once.</summary>
    void Warm(ColumnFamily family, IReadOnlyList<byte[]> keys);

    /// <summary>An empty batch for this engine.</summary>
    StorageBatch CreateBatch();

    /// <summary>Applies all mutations at once or, after a crash, none. Not durable before a flush.</summary>
    void Write(StorageBatch batch);

    /// <summary>An ordered view at one moment over [low, high) of a family; an empty bound is none. With
    /// <paramref name="reverse"/> it walks down from the last key below high.</summary>
    IStorageCursor OpenCursor(
        ColumnFamily family, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse, CursorUse use = default);

    /// <summary>Makes everything written so far durable; returns when it is.</summary>
    void Flush();

    /// <summary>The value of a key as a crash right now would leave it (only what is flushed), or null.</summary>
    byte[]? GetFlushed(ColumnFamily family, ReadOnlySpan<byte> key);

    /// <summary>Bytes written and not flushed yet.</summary>
    long UnflushedBytes { get; }

    /// <summary>How far flushes and compactions are behind.</summary>
    CompactionDebt MeasureDebt();

    /// <summary>The generation of the store's data keys; 0 if it is plain.</summary>
    uint KeyGeneration => 0;

    /// <summary>About how large an encrypted copy would be, in which nothing is compressed.</summary>
    long EstimateEncryptedBytes() => 0;

    /// <summary>The size of a family's files.</summary>
    long FileBytes(ColumnFamily family) => 0;

    /// <summary>About how much of those files is in [low, high), including deleted keys.</summary>
    long EstimateBytes(ColumnFamily family, byte[] low, byte[] high) => 0;

    /// <summary>Frees the space of a family's deleted keys in one pass. It blocks.</summary>
    /// <param name="closing">Ends this and all later passes.</param>
    void Compact(ColumnFamily family, CancellationToken closing)
    {
    }

    /// <summary>A consistent copy by hard links into a folder that must not exist.</summary>
    void Checkpoint(string folder);
}

/// <summary>An iterator that starts before its first entry. Spans are valid until the next move.</summary>
public interface IStorageCursor : IDisposable
{
    bool MoveNext();

    ReadOnlySpan<byte> Key { get; }

    ReadOnlySpan<byte> Value { get; }
}

/// <summary>How a cursor will be used, which decides about readahead and caching.</summary>
/// <param name="ExpectedBytes">How much it will probably read; 0 if little or unknown.</param>
/// <param name="IsScan">It reads data that is unlikely to be read again soon, which must not displace other data from
/// the cache.</param>
public readonly record struct CursorUse(int ExpectedBytes, bool IsScan)
{
    private const long TypicalRecordBytes = 1024;

    public static CursorUse LongScan => new(int.MaxValue, IsScan: true);

    /// <param name="records">The most records that will be read; 0 if there is no such limit.</param>
    public static CursorUse ForPage(uint records, long bytesMax, bool isScan)
        => new((int)(records == 0 ? bytesMax : Math.Min(records * TypicalRecordBytes, bytesMax)), isScan);
}

/// <param name="Bytes">An estimate of the bytes that compactions have yet to rewrite.</param>
/// <param name="Pressure">0 while the engine keeps up, rising to 1 shortly before it would stall writes.</param>
public readonly record struct CompactionDebt(long Bytes, double Pressure);
