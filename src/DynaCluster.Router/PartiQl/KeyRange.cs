namespace DynaCluster.Router.PartiQl;

/// <summary>The keys that a condition can match: a sort key range within one partition or all partitions.</summary>
/// <param name="Partition">Null for any partition.</param>
/// <param name="Low">Null for no lower bound.</param>
/// <param name="High">Null for no upper bound.</param>
internal sealed record KeyRange(KeyBound? Partition, KeyBound? Low, KeyBound? High)
{
    /// <summary>It has one sort key.</summary>
    public bool IsOneKey => Low is { Closed: true } && High is { Closed: true } && Low.CompareBytes(High) == 0;

    /// <returns>Null: there is no such key.</returns>
    public KeyRange? And(KeyRange other)
    {
        if (Partition is not null && other.Partition is not null && Partition.CompareBytes(other.Partition) != 0)
        {
            return null;
        }

        KeyBound? low = CompareLows(Low, other.Low) >= 0 ? Low : other.Low;
        KeyBound? high = CompareHighs(High, other.High) <= 0 ? High : other.High;
        return low is null || high is null || Begins(low, high) ? new(Partition ?? other.Partition, low, high) : null;
    }

    /// <summary>Ascending, with those that overlap made one: no key is read twice.</summary>
    public static List<KeyRange> Merge(IEnumerable<KeyRange> ranges) => Merge(ranges, out _);

    /// <param name="hasOverlap">Ranges that were not identical have been merged.</param>
    public static List<KeyRange> Merge(IEnumerable<KeyRange> ranges, out bool hasOverlap)
    {
        hasOverlap = false;
        List<KeyRange> merged = [];
        foreach (KeyRange next in ranges.Order(Comparer<KeyRange>.Create(Compare)))
        {
            KeyRange? last = merged.Count > 0 ? merged[^1] : null;
            bool overlaps = last is not null && ComparePartitions(last, next) == 0
                && (last.High is null || next.Low is null || Begins(next.Low, last.High));
            if (overlaps)
            {
                hasOverlap |= CompareLows(last!.Low, next.Low) != 0 || CompareHighs(last.High, next.High) != 0;
                merged[^1] = last with { High = CompareHighs(last.High, next.High) >= 0 ? last.High : next.High };
            }
            else
            {
                merged.Add(next);
            }
        }

        return merged;
    }

    /// <summary>By partition, then by the first sort key.</summary>
    public static int Compare(KeyRange one, KeyRange other)
        => ComparePartitions(one, other) is not 0 and var order ? order : CompareLows(one.Low, other.Low);

    public static int ComparePartitions(KeyRange one, KeyRange other)
        => one.Partition is null || other.Partition is null
            ? (one.Partition is null ? 0 : 1) - (other.Partition is null ? 0 : 1)
            : one.Partition.CompareBytes(other.Partition);

    /// <summary>Something lies between them.</summary>
    private static bool Begins(KeyBound low, KeyBound high)
        => low.CompareBytes(high) is var order && (order < 0 || (order == 0 && low.Closed && high.Closed));

    private static int CompareLows(KeyBound? one, KeyBound? other)
        => one is null || other is null
            ? (one is null ? 0 : 1) - (other is null ? 0 : 1)
            : one.CompareBytes(other) is not 0 and var order ? order : other.Closed.CompareTo(one.Closed);

    private static int CompareHighs(KeyBound? one, KeyBound? other)
        => one is null || other is null
            ? (one is null ? 1 : 0) - (other is null ? 1 : 0)
            : one.CompareBytes(other) is not 0 and var order ? order : one.Closed.CompareTo(other.Closed);
}
