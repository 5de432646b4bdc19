namespace DynaCluster.Storage.Engines;

/// <summary>A key range [Low, High) of a column family that has deleted keys. Its bounds are plaintext.</summary>
public readonly record struct DeletedRange(ColumnFamily Family, byte[] Low, byte[] High);

/// <summary>Measures and compacts ranges of one store. Thread-safe.</summary>
internal sealed unsafe class RangeCompactions(RocksEngine engine) : IDisposable
{
    /// <summary>Rewrites the lowest level too, except for the files that this compaction has written.</summary>
    private const byte ForceOptimized = 3;

    private readonly nint _options = CreateOptions();
    private readonly nint _thoroughOptions = CreateOptions(ForceOptimized);
    private long _runningBytes;

    /// <summary>The size of the families that are being compacted as a whole, which RocksDB does not count as debt.
    /// </summary>
    public long RunningBytes => Interlocked.Read(ref _runningBytes);

    /// <summary>Estimates the bytes that the range occupies in SST files, whether live or deleted.</summary>
    public long SizeOf(DeletedRange range)
    {
        range = WithStoredBounds(range);
        ulong size = 0;
        nint error = 0;
        fixed (byte* low = range.Low, high = range.High)
        {
            byte* lows = low;
            byte* highs = high;
            (nuint lowLength, nuint highLength) = ((nuint)range.Low.Length, (nuint)range.High.Length);
            RocksNative.rocksdb_approximate_sizes_cf(
                engine.Handle, engine.Family(range.Family), 1, &lows, &lowLength, &highs, &highLength, &size, &error);
        }

        engine.Check(error);
        return (long)size;
    }

    public void Compact(ColumnFamily family)
    {
        long bytes = engine.FileBytes(family);
        Interlocked.Add(ref _runningBytes, bytes);
        RocksNative.rocksdb_compact_range_cf_opt(engine.Handle, engine.Family(family), _options, null, 0, null, 0);
        Interlocked.Add(ref _runningBytes, -bytes);
    }

    /// <param name="isThorough">Also removes tombstones from files that were only moved to the lowest level.</param>
    public void Compact(DeletedRange range, bool isThorough)
    {
        range = WithStoredBounds(range);
        fixed (byte* low = range.Low, high = range.High)
        {
            RocksNative.rocksdb_compact_range_cf_opt(
                engine.Handle,
                engine.Family(range.Family),
                isThorough ? _thoroughOptions : _options,
                low,
                (nuint)range.Low.Length,
                high,
                (nuint)range.High.Length); // inclusive, which compacts a little more but deletes nothing
        }
    }

    public void Dispose()
    {
        RocksNative.rocksdb_compactoptions_destroy(_options);
        RocksNative.rocksdb_compactoptions_destroy(_thoroughOptions);
    }

    private static nint CreateOptions(byte? lowestLevel = null)
    {
        nint options = RocksNative.rocksdb_compactoptions_create();
        RocksNative.rocksdb_compactoptions_set_exclusive_manual_compaction(options, 0);
        if (lowestLevel is { } rule)
        {
            RocksNative.rocksdb_compactoptions_set_bottommost_level_compaction(options, rule);
        }

        return options;
    }

    private DeletedRange WithStoredBounds(DeletedRange range) => engine.Cipher is { } cipher
        ? new(range.Family, cipher.EncryptKey(range.Family, range.Low), cipher.EncryptKey(range.Family, range.High))
        : range;
}
