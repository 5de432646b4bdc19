namespace DynaCluster.Storage.Engines.Gaps;

/// <summary>
/// The ranges of one column family in which cursors have found many tombstones and no live key, so that later cursors
/// can seek over them. Three rules keep a cursor from missing a key. A put leaves its gap before it becomes visible. A
/// cursor takes its gaps and its snapshot under one lock. It adds only ranges without a put since then. Thread-safe.
/// </summary>
internal sealed class GapMap(RocksEngine engine)
{
    private const int BytesMax = 256 * 1024;

    /// <summary>Each gap costs a cursor one seek. Beyond these, it passes the tombstones.</summary>
    private const int GapsPerCursorMax = 64;

    private readonly Lock _gate = new();
    private readonly GapList _gaps = new();
    private readonly List<GapView> _views = [];

    /// <summary>The keys of the batch that is being written, which a snapshot may or may not show.</summary>
    private PutKeys? _writing;

    private long _serial;

    public void BeginWrite(PutKeys keys)
    {
        if (keys.IsEmpty)
        {
            return;
        }

        lock (_gate)
        {
            _writing = keys;
            keys.Divide(_gaps);
            foreach (GapView view in _views)
            {
                keys.Divide(view.Unwritten);
            }
        }
    }

    public void EndWrite()
    {
        if (_writing is null) // only the one writer sets it
        {
            return;
        }

        lock (_gate)
        {
            _writing = null;
        }
    }

    /// <param name="needsGap">Returns null if the range has no gap.</param>
    public GapView? Open(ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse, bool needsGap)
    {
        if (needsGap && _gaps.Count == 0) // without the lock: a cursor is right without any gap
        {
            return null;
        }

        lock (_gate)
        {
            (int first, int end) = _gaps.Find(low, high);
            if (needsGap && first == end)
            {
                return null;
            }

            GapView view = new(
                low.ToArray(), high.ToArray(), Take(first, end, reverse),
                RocksNative.rocksdb_create_snapshot(engine.Handle));
            view.Unwritten.Add(new Gap(view.Low, view.High, 0));
            _writing?.Divide(view.Unwritten);
            _views.Add(view);
            return view;
        }
    }

    /// <summary>Adds a range that is empty in a view's snapshot, except for the keys that were put since.</summary>
    public void Add(GapView view, Gap found)
    {
        lock (_gate)
        {
            (int first, int end) = view.Unwritten.Find(found.Low, found.High);
            for (int at = first; at < end; at++)
            {
                Gap unwritten = view.Unwritten[at];
                _gaps.Add(found with
                {
                    Low = Keys.Max(found.Low, unwritten.Low),
                    High = Keys.Min(found.High, unwritten.High),
                    Serial = ++_serial,
                });
            }

            while (_gaps.Bytes > BytesMax)
            {
                _gaps.RemoveOldest();
            }
        }
    }

    public void Close(GapView view)
    {
        lock (_gate)
        {
            _views.Remove(view);
        }

        RocksNative.rocksdb_release_snapshot(engine.Handle, view.Snapshot);
    }

    /// <summary>Forgets the gaps in a range that has been compacted.</summary>
    public void Forget(byte[] low, byte[] high)
    {
        lock (_gate)
        {
            (int first, int end) = _gaps.Find(low, high);
            _gaps.Remove(first, end);
        }
    }

    /// <summary>A compaction may have removed a gap's tombstones. It is therefore forgotten after as many uses as it
    /// had tombstones, and found again if they are still there.</summary>
    private Gap[] Take(int first, int end, bool reverse)
    {
        Gap[] taken = new Gap[Math.Min(end - first, GapsPerCursorMax)];
        first = reverse ? end - taken.Length : first;
        for (int at = taken.Length - 1; at >= 0; at--)
        {
            Gap gap = taken[reverse ? taken.Length - 1 - at : at] = _gaps[first + at];
            if (++gap.Uses > gap.Tombstones)
            {
                _gaps.Remove(first + at, first + at + 1);
            }
        }

        return taken;
    }
}

/// <summary>A snapshot of the range [low, high) for one cursor.</summary>
/// <param name="gaps">Empty in the snapshot, in the order in which the cursor meets them.</param>
internal sealed class GapView(byte[] low, byte[] high, Gap[] gaps, nint snapshot)
{
    public byte[] Low => low;

    public byte[] High => high;

    public Gap[] Gaps => gaps;

    public nint Snapshot => snapshot;

    /// <summary>The parts of the range without a put that the snapshot might lack. The map's lock guards it.</summary>
    public GapList Unwritten { get; } = new();
}
