using System.Runtime.InteropServices;

namespace DynaCluster.Consensus.Logs;

/// <summary>An index up to which a log's prefix may be truncated.</summary>
/// <param name="Bytes">The total bytes that were appended up to the index.</param>
/// <param name="At">The timestamp of the append, or of the start that found the entry.</param>
internal readonly record struct TruncationPoint(long Index, long Bytes, long At);

/// <summary>A group's truncation points in ascending order. A long tail has tens of thousands. Not thread-safe.
/// </summary>
internal sealed class TruncationPoints
{
    private readonly List<TruncationPoint> _points = [];
    private int _removed; // the number of removed points that are still at the front of the list

    public TruncationPoint? First => _removed < _points.Count ? _points[_removed] : null;

    public void Add(TruncationPoint point) => _points.Add(point);

    public void RemoveFirst()
    {
        if (++_removed > _points.Count / 2)
        {
            _points.RemoveRange(0, _removed); // each point is moved once on average
            _removed = 0;
        }
    }

    /// <summary>Removes the points from an index on.</summary>
    public void RemoveFrom(long index)
    {
        int kept = _removed + CountUpTo(index - 1);
        _points.RemoveRange(kept, _points.Count - kept);
    }

    /// <summary>The last point that is not after an index.</summary>
    public TruncationPoint? LastUpTo(long index)
        => CountUpTo(index) is > 0 and var count ? _points[_removed + count - 1] : null;

    private int CountUpTo(long index)
    {
        int found = CollectionsMarshal.AsSpan(_points)[_removed..].BinarySearch(new AtIndex(index));
        return found < 0 ? ~found : found + 1;
    }

    private readonly struct AtIndex(long index) : IComparable<TruncationPoint>
    {
        public int CompareTo(TruncationPoint other) => index.CompareTo(other.Index);
    }
}
