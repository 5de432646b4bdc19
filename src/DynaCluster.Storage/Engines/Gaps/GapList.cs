namespace DynaCluster.Storage.Engines.Gaps;

/// <summary>Disjoint gaps of one column family, in key order. Not thread-safe.</summary>
internal sealed class GapList
{
    /// <summary>After this many divisions, a put removes a gap. Such a small piece is rarely worth a seek.</summary>
    private const int DivisionsMax = 6;

    private const int GapOverheadBytes = 128;

    private readonly List<Gap> _gaps = [];

    public int Count => _gaps.Count;

    /// <summary>An estimate of the memory that the gaps take.</summary>
    public int Bytes { get; private set; }

    public Gap this[int at] => _gaps[at];

    /// <summary>The positions [First, End) of the gaps that overlap a range.</summary>
    public (int First, int End) Find(ReadOnlySpan<byte> low, ReadOnlySpan<byte> high)
    {
        int first = Search(low, byHigh: true, includesEqual: false);
        return (first, Math.Max(first, Search(high, byHigh: false, includesEqual: true)));
    }

    /// <summary>Adds a gap, joined with those that it overlaps or touches.</summary>
    public void Add(Gap gap)
    {
        int first = Search(gap.Low, byHigh: true, includesEqual: true);
        int end = Search(gap.High, byHigh: false, includesEqual: false);
        if (first < end)
        {
            gap = gap with
            {
                Low = Keys.Min(gap.Low, _gaps[first].Low),
                High = Keys.Max(gap.High, _gaps[end - 1].High),
                Tombstones = gap.Tombstones + _gaps[first..end].Max(static one => one.Tombstones),
            };
            Remove(first, end);
        }

        Insert(first, gap);
    }

    /// <summary>Takes a key out of the gap that has it.</summary>
    public void Divide(ReadOnlySpan<byte> key)
    {
        int at = Search(key, byHigh: true, includesEqual: false);
        if (at == _gaps.Count || key.SequenceCompareTo(_gaps[at].Low) < 0)
        {
            return;
        }

        Gap gap = _gaps[at];
        Remove(at, at + 1);
        if (gap.Divisions < DivisionsMax)
        {
            Insert(at, gap with { Low = Keys.After(key), Divisions = gap.Divisions + 1 });
            Insert(at, gap with { High = key.ToArray(), Divisions = gap.Divisions + 1 });
        }
    }

    public void Remove(int first, int end)
    {
        for (int at = first; at < end; at++)
        {
            Bytes -= BytesOf(_gaps[at]);
        }

        _gaps.RemoveRange(first, end - first);
    }

    public void RemoveOldest()
    {
        int oldest = _gaps.Index().MinBy(static one => one.Item.Serial).Index;
        Remove(oldest, oldest + 1);
    }

    private static int BytesOf(Gap gap) => GapOverheadBytes + gap.Low.Length + gap.High.Length;

    private void Insert(int at, Gap gap)
    {
        if (Keys.IsBelow(gap.Low, gap.High))
        {
            _gaps.Insert(at, gap);
            Bytes += BytesOf(gap);
        }
    }

    /// <returns>The position of the first gap whose bound is above the key.</returns>
    private int Search(ReadOnlySpan<byte> key, bool byHigh, bool includesEqual)
    {
        (int low, int high) = (0, _gaps.Count);
        while (low < high)
        {
            int middle = (low + high) / 2;
            int order = (byHigh ? _gaps[middle].High : _gaps[middle].Low).AsSpan().SequenceCompareTo(key);
            (low, high) = order > 0 || (includesEqual && order == 0) ? (low, middle) : (middle + 1, high);
        }

        return low;
    }
}
