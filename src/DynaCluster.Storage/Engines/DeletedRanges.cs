using System.Collections.Concurrent;

namespace DynaCluster.Storage.Engines;

/// <summary>A deleted key range [Low, High) of a column family, whose disk space can be reclaimed.</summary>
internal readonly record struct DeletedRange(ColumnFamily Family, byte[] Low, byte[] High);

/// <summary>
/// Tracks deleted ranges that still occupy disk space. RocksDB frees the space only when it happens to compact them, so
/// this class requests a compaction once enough data is dead to justify rewriting the live data next to it. (Compacting
/// after every change log trim wrote each change twelve times.) After a crash, the ranges are forgotten and left to
/// RocksDB. DeleteFilesInRange would be faster, but it treats the range's end as inclusive, and may delete the file
/// that holds the range tombstone, which would resurrect older values.
/// </summary>
/// <param name="baseLevelBytes">The maximum amount of other data that a compaction rewrites.</param>
internal sealed unsafe class DeletedRanges(RocksEngine engine, long baseLevelBytes) : IDisposable
{
    private readonly ConcurrentQueue<DeletedRange> _written = new();
    private readonly nint _options = CreateOptions();
    private List<DeletedRange> _flushed = [];

    /// <summary>The number of range deletions that are written but not known to be flushed.</summary>
    public int Written => _written.Count;

    /// <summary>Called by the writer, after the write that deletes the range.</summary>
    public void Add(DeletedRange range) => _written.Enqueue(range);

    /// <summary>Compacts flushed ranges if that is worthwhile. Called after a flush, never concurrently.</summary>
    /// <param name="flushed">How many of the written range deletions, oldest first, are now flushed.</param>
    public void Reclaim(int flushed)
    {
        for (; flushed > 0 && _written.TryDequeue(out DeletedRange range); flushed--)
        {
            _flushed.Add(range);
        }

        List<DeletedRange> waiting = [];
        foreach (IGrouping<ColumnFamily, DeletedRange> ranges in Merge(_flushed).GroupBy(range => range.Family))
        {
            DeletedRange[] dead = [.. ranges.Where(range => SizeOf(range) > 0)];
            if (IsWorthCompacting(ranges.Key, dead.Sum(SizeOf)))
            {
                Array.ForEach(dead, Compact);
            }
            else
            {
                waiting.AddRange(dead);
            }
        }

        _flushed = waiting;
    }

    public void Compact(ColumnFamily family)
        => RocksNative.rocksdb_compact_range_cf_opt(engine.Handle, engine.Family(family), _options, null, 0, null, 0);

    public void Dispose() => RocksNative.rocksdb_compactoptions_destroy(_options);

    /// <summary>Merges adjacent and overlapping ranges, such as the consecutive trims of one change log.</summary>
    private static List<DeletedRange> Merge(List<DeletedRange> ranges)
    {
        ranges.Sort(static (one, other) => one.Family != other.Family
            ? one.Family.CompareTo(other.Family)
            : one.Low.AsSpan().SequenceCompareTo(other.Low));
        List<DeletedRange> merged = [];
        foreach (DeletedRange range in ranges)
        {
            if (merged.Count == 0 || merged[^1].Family != range.Family
                || merged[^1].High.AsSpan().SequenceCompareTo(range.Low) < 0)
            {
                merged.Add(range);
            }
            else if (merged[^1].High.AsSpan().SequenceCompareTo(range.High) < 0)
            {
                merged[^1] = merged[^1] with { High = range.High };
            }
        }

        return merged;
    }

    /// <summary>
    /// Whether the dead bytes justify a compaction, which writes about as much as the base level holds, but no more
    /// than the column family's size.
    /// </summary>
    private bool IsWorthCompacting(ColumnFamily family, long dead)
        => dead >= Math.Min(engine.FileBytes(family) / 2, baseLevelBytes);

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
                engine.Handle,
                engine.Family(range.Family),
                1,
                &lows,
                &lowLength,
                &highs,
                &highLength,
                &size,
                &error);
        }

        engine.Check(error);
        return (long)size;
    }

    /// <summary>Ranges are sorted and merged in plaintext, and get encrypted bounds only for RocksDB.</summary>
    private DeletedRange WithStoredBounds(DeletedRange range) => engine.Cipher is { } cipher
        ? new(range.Family, cipher.EncryptKey(range.Family, range.Low), cipher.EncryptKey(range.Family, range.High))
        : range;

    private void Compact(DeletedRange range)
    {
        range = WithStoredBounds(range);
        fixed (byte* low = range.Low, high = range.High)
        {
            RocksNative.rocksdb_compact_range_cf_opt(
                engine.Handle,
                engine.Family(range.Family),
                _options,
                low,
                (nuint)range.Low.Length,
                high,
                (nuint)range.High.Length); // inclusive, which compacts a little more but deletes nothing
        }
    }

    private static nint CreateOptions()
    {
        nint options = RocksNative.rocksdb_compactoptions_create();
        RocksNative.rocksdb_compactoptions_set_exclusive_manual_compaction(options, 0);
        return options;
    }
}
