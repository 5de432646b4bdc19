using System.Runtime.InteropServices;
using DynaCluster.Model;

namespace DynaCluster.Consensus.Logs.Segments;

/// <summary>
/// One group's entry locations and metadata in the log. Also updates each segment's count of live bytes.
/// </summary>
internal sealed class GroupEntries
{
    /// <summary>The list shrinks after a long tail, but not below this.</summary>
    private const int KeptCapacity = 128 * 1024;

    private readonly List<RecordLocation> _locations = [];
    private int _truncated; // the number of truncated locations still at the front of the list

    public SortedDictionary<LogMetadataKey, byte[]> Metadata { get; } = [];

    /// <summary>The index of the first entry, or 0 if there are no entries.</summary>
    public long First { get; private set; }

    public long Last => First + Count - 1;

    public int Count => _locations.Count - _truncated;

    /// <summary>The locations from <see cref="First"/> on, valid until the next change.</summary>
    public ReadOnlySpan<RecordLocation> Locations => CollectionsMarshal.AsSpan(_locations)[_truncated..];

    /// <summary>Sets the index range from a segment header. Recovery fills in the locations afterwards.</summary>
    public void Expect(long first, long last)
    {
        Invariant.That(Count == 0);
        First = first;
        for (long index = first; index <= last && first > 0; index++)
        {
            _locations.Add(default);
        }
    }

    public RecordLocation At(long index) => Holds(index) ? _locations[Slot(index)] : default;

    public bool Holds(long index) => Count > 0 && index >= First && index <= Last;

    /// <summary>Adds an entry after the last one, or updates the location of an existing entry.</summary>
    public void Put(long index, in RecordLocation location)
    {
        if (Holds(index))
        {
            Release(_locations[Slot(index)]);
            _locations[Slot(index)] = location;
        }
        else
        {
            Invariant.That(Count == 0 || index == Last + 1);
            First = Count == 0 ? index : First;
            _locations.Add(location);
        }

        location.Segment!.LiveBytes += SegmentOperations.HeadBytes + location.Bytes; // callers always pass a segment
    }

    /// <summary>Removes the entries from an index on.</summary>
    public void TruncateSuffix(long first)
    {
        while (Count > 0 && Last >= first)
        {
            Release(_locations[^1]);
            _locations.RemoveAt(_locations.Count - 1);
        }

        Compact();
    }

    /// <summary>Removes the entries up to an index.</summary>
    public void TruncatePrefix(long last)
    {
        while (Count > 0 && First <= last)
        {
            Release(_locations[_truncated]);
            _locations[_truncated++] = default;
            First++;
        }

        Compact();
    }

    private static void Release(in RecordLocation location)
    {
        if (location.Segment is { } segment)
        {
            segment.LiveBytes -= SegmentOperations.HeadBytes + location.Bytes;
        }
    }

    private int Slot(long index) => _truncated + checked((int)(index - First));

    private void Compact()
    {
        if (_truncated > _locations.Count / 2)
        {
            _locations.RemoveRange(0, _truncated); // each location is moved once on average
            _truncated = 0;
            _locations.Capacity = Math.Min(_locations.Capacity, Math.Max(4 * _locations.Count, KeptCapacity));
        }

        First = Count == 0 ? 0 : First;
    }
}
