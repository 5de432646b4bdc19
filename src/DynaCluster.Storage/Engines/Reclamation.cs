using System.Buffers.Binary;
using System.Collections.Concurrent;

namespace DynaCluster.Storage.Engines;

/// <summary>
/// Decides which deleted data of a store is worth a compaction, which rewrites the live data next to it. A deleted
/// range is compacted once enough data is dead. (Compacting after every change log trim wrote each change twelve
/// times.) Tombstones are compacted once reads have spent as long on passing them as the compaction takes.
/// DeleteFilesInRange would be faster, but it treats the range's end as inclusive, and may delete the file that holds
/// the range tombstone, which would resurrect older values.
/// </summary>
/// <param name="baseLevelBytes">The maximum amount of other data that a compaction rewrites.</param>
internal sealed class Reclamation(RocksEngine engine, RangeCompactions compactions, long baseLevelBytes)
{
    /// <summary>A compaction rewrites about this much while a cursor passes one tombstone.</summary>
    private const long BytesPerTombstone = 64;

    /// <summary>Even the smallest compaction takes as long as passing this many tombstones.</summary>
    private const long SkippedMin = 50_000;

    /// <summary>A cursor that has passed fewer tombstones is not counted.</summary>
    private const long SkippedPerCursorMin = 64;

    private const int SkippedRangesMax = 1024;

    private readonly ConcurrentQueue<DeletedRange> _written = new();
    private readonly ConcurrentQueue<DeletedRange> _flushed = new();

    /// <summary>For each table and index, the range in which cursors have passed tombstones, and how many. It is also
    /// the lock for itself.</summary>
    private readonly Dictionary<(ColumnFamily, uint), (DeletedRange Range, long Count)> _skipped = [];

    private List<DeletedRange> _waiting = [];
    private IEnumerable<DeletedRange> _earlier = [];
    private long _skippedTotal;

    /// <summary>The number of range deletions that are written but not known to be flushed.</summary>
    public int Written => _written.Count;

    public long SkippedTotal => Interlocked.Read(ref _skippedTotal);

    /// <summary>Called by the writer, after the write that deletes the range.</summary>
    public void NoteWritten(DeletedRange range) => _written.Enqueue(range);

    /// <inheritdoc cref="IStorageEngine.NoteDeletedEarlier"/>
    public void NoteEarlier(IEnumerable<DeletedRange> ranges)
    {
        Volatile.Write(ref _earlier, ranges);
        engine.ReclaimDue?.Invoke();
    }

    /// <summary>Called after a flush, never concurrently.</summary>
    /// <param name="count">How many of the written range deletions, oldest first, are now flushed.</param>
    public void NoteFlushed(int count)
    {
        for (; count > 0 && _written.TryDequeue(out DeletedRange range); count--)
        {
            _flushed.Enqueue(range);
        }

        if (!_flushed.IsEmpty)
        {
            engine.ReclaimDue?.Invoke();
        }
    }

    /// <summary>Called for a cursor that is closed.</summary>
    public void NoteSkipped(DeletedRange range, long tombstones)
    {
        Interlocked.Add(ref _skippedTotal, tombstones);
        if (tombstones < SkippedPerCursorMin)
        {
            return;
        }

        _ = BinaryPrimitives.TryReadUInt32BigEndian(range.Low, out uint table);
        long before;
        lock (_skipped)
        {
            if (_skipped.Count == SkippedRangesMax && !_skipped.ContainsKey((range.Family, table)))
            {
                _skipped.Remove(_skipped.MinBy(static one => one.Value.Count).Key);
            }

            (DeletedRange known, before) = _skipped.GetValueOrDefault((range.Family, table), (range, 0));
            _skipped[(range.Family, table)] = (
                range with { Low = Keys.Min(range.Low, known.Low), High = Keys.Max(range.High, known.High) },
                before + tombstones);
        }

        if ((before + tombstones) / SkippedMin > before / SkippedMin)
        {
            engine.ReclaimDue?.Invoke();
        }
    }

    /// <summary>Runs the compactions that are worthwhile now. It blocks, and calls must not overlap.</summary>
    public void Run()
    {
        CompactDeletedRanges();
        KeyValuePair<(ColumnFamily, uint), (DeletedRange Range, long Count)>[] candidates;
        lock (_skipped)
        {
            candidates = [.. _skipped.Where(static one => one.Value.Count >= SkippedMin)];
        }

        foreach (((ColumnFamily, uint) key, (DeletedRange range, long count)) in candidates)
        {
            long rewritten = Math.Min(engine.FileBytes(range.Family), compactions.SizeOf(range) + baseLevelBytes);
            if (count * BytesPerTombstone >= rewritten)
            {
                compactions.Compact(range, isThorough: true);
                engine.GapsOf(range.Family).Forget(range.Low, range.High);
                lock (_skipped)
                {
                    _skipped.Remove(key);
                }
            }
        }
    }

    /// <summary>Merges adjacent and overlapping ranges, such as the consecutive trims of one change log.</summary>
    private static List<DeletedRange> Merge(List<DeletedRange> ranges)
    {
        ranges.Sort(static (one, other) => one.Family != other.Family
            ? one.Family.CompareTo(other.Family)
            : one.Low.AsSpan().SequenceCompareTo(other.Low));
        List<DeletedRange> merged = [];
        foreach (DeletedRange range in ranges)
        {
            if (merged.Count == 0 || merged[^1].Family != range.Family || Keys.IsBelow(merged[^1].High, range.Low))
            {
                merged.Add(range);
            }
            else
            {
                merged[^1] = merged[^1] with { High = Keys.Max(merged[^1].High, range.High) };
            }
        }

        return merged;
    }

    private void CompactDeletedRanges()
    {
        int known = _waiting.Count;
        _waiting.AddRange(Interlocked.Exchange(ref _earlier, []));
        while (_flushed.TryDequeue(out DeletedRange range))
        {
            _waiting.Add(range);
        }

        if (_waiting.Count == known)
        {
            return;
        }

        List<DeletedRange> waiting = [];
        foreach (IGrouping<ColumnFamily, DeletedRange> ranges in Merge(_waiting).GroupBy(range => range.Family))
        {
            DeletedRange[] dead = [.. ranges.Where(range => compactions.SizeOf(range) > 0)];

            // A compaction writes about as much as the base level holds, but no more than the column family's size.
            if (dead.Sum(compactions.SizeOf) < Math.Min(engine.FileBytes(ranges.Key) / 2, baseLevelBytes))
            {
                waiting.AddRange(dead);
                continue;
            }

            foreach (DeletedRange range in dead.Where(range => compactions.SizeOf(range) > 0)) // it may share a file
            {
                compactions.Compact(range, isThorough: false);
            }
        }

        _waiting = waiting;
    }
}
