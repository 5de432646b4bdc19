using DynaCluster.Model;

namespace DynaCluster.Consensus.Logs.Segments;

/// <summary>
/// One group's entry locations and metadata in the log. Also updates each segment's count of live bytes.
/// </summary>
internal sealed class GroupEntries
{
    private readonly List<RecordLocation> _places = [];
    private int _gone; // the number of truncated locations still at the front of the list

    public SortedDictionary<LogMetadataKey, byte[]> Metadata { get; } = [];

    /// <summary>The index of the first entry, or 0 if there are no entries.</summary>
    public long First { get; private set; }

    public long Last => First + Count - 1;

    public int Count => _places.Count - _gone;

    /// <summary>Sets the index range from a segment header. Recovery fills in the locations afterwards.</summary>
    public void Expect(long first, long last)
    {
        Invariant.That(Count == 0);
        First = first;
        for (long index = first; index <= last && first > 0; index++)
        {
            _places.Add(default);
        }
    }

    public RecordLocation At(long index) => Holds(index) ? _places[Slot(index)] : default;

    public bool Holds(long index) => Count > 0 && index >= First && index <= Last;

    /// <summary>Adds an entry after the last one, or updates the location of an existing entry.</summary>
    public void Put(long index, in RecordLocation place)
    {
        if (Holds(index))
        {
            Release(_places[Slot(index)]);
            _places[Slot(index)] = place;
        }
        else
        {
            Invariant.That(Count == 0 || index == Last + 1);
            First = Count == 0 ? index : First;
            _places.Add(place);
        }

        place.Segment!.LiveBytes += SegmentOperations.HeadBytes + place.Bytes; // callers always pass a segment
    }

    /// <summary>Removes the entries from an index on.</summary>
    public void TruncateSuffix(long first)
    {
        while (Count > 0 && Last >= first)
        {
            Release(_places[^1]);
            _places.RemoveAt(_places.Count - 1);
        }

        Settle();
    }

    /// <summary>Removes the entries up to an index.</summary>
    public void TruncatePrefix(long last)
    {
        while (Count > 0 && First <= last)
        {
            Release(_places[_gone]);
            _places[_gone++] = default;
            First++;
        }

        Settle();
    }

    private static void Release(in RecordLocation place)
    {
        if (place.Segment is { } segment)
        {
            segment.LiveBytes -= SegmentOperations.HeadBytes + place.Bytes;
        }
    }

    private int Slot(long index) => _gone + checked((int)(index - First));

    private void Settle()
    {
        if (_gone > _places.Count / 2)
        {
            _places.RemoveRange(0, _gone); // each location is moved once on average
            _gone = 0;
        }

        First = Count == 0 ? 0 : First;
    }
}
