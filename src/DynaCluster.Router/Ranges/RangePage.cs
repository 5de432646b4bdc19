using DynaCluster.Capacity.Metering;
using DynaCluster.Protocol;
using DynaCluster.Router.Metering;
using Google.Protobuf;

namespace DynaCluster.Router.Ranges;

/// <summary>One page of a Query or Scan, assembled from the responses of the groups that it visits.</summary>
internal sealed class RangePage
{
    private readonly List<ByteString> _items = [];
    private RangeResponse? _last;
    private long _billedBytes;
    private (long Bytes, double FetchUnits)? _uncached;

    /// <summary>No group has answered yet.</summary>
    public bool IsEmpty => _last is null;

    /// <summary>Encoded maps one behind the other, in several pieces.</summary>
    public IReadOnlyList<ByteString> Items => _items;

    public long ItemBytes { get; private set; }

    public uint Count { get; private set; }

    public uint Scanned { get; private set; }

    public long ScannedBytes { get; private set; }

    /// <summary>Strong read units of base items that an index read fetched.</summary>
    public double FetchUnits { get; private set; }

    /// <summary>Key attributes of the last evaluated item; empty: the range is at its end.</summary>
    public ByteString LastKey { get; private set; } = ByteString.Empty;

    /// <returns>True when the page is full.</returns>
    public bool Add(RangeReadCall call, RangeResponse answer)
    {
        _last = answer;
        Count += answer.Count;
        Scanned += answer.Scanned;
        ScannedBytes += (long)answer.ScannedBytes;
        FetchUnits += answer.FetchUnits;
        long billed = (long)answer.ScannedBytes - answer.UnbilledBytes;
        _billedBytes += billed;
        if (!answer.IsCached)
        {
            (long bytes, double fetchUnits) = _uncached.GetValueOrDefault();
            _uncached = (bytes + billed, fetchUnits + answer.FetchUnits);
        }

        if (!answer.Items.IsEmpty)
        {
            _items.Add(answer.Items);
            ItemBytes += answer.Items.Length;
        }

        if (answer.Stopped && !call.EndsAt(answer.LastKey))
        {
            LastKey = answer.LastKey;
        }

        return answer.Stopped;
    }

    /// <summary>Returns the memory of a Query's items to the pool. Call it only if nothing refers to them.</summary>
    public void ReleaseItems()
    {
        _items.Clear();
        _last?.Dispose();
    }

    /// <summary>What the page has consumed, which leaves out the parts from the cache.</summary>
    public ConsumedUnits Units(in RangeSource source, bool consistent)
        => !IsEmpty && _uncached is null ? default : UnitsOf(source, consistent, _uncached.GetValueOrDefault());

    /// <summary>What the page would have consumed without the cache.</summary>
    public ConsumedUnits FullUnits(in RangeSource source, bool consistent)
        => UnitsOf(source, consistent, (_billedBytes, FetchUnits));

    private static ConsumedUnits UnitsOf(in RangeSource source, bool consistent, (long Bytes, double FetchUnits) read)
    {
        ConsumedUnits units = default;
        double scan = CapacityUnits.OfPage(read.Bytes, consistent);
        if (!source.IsIndex)
        {
            units.AddTable(scan);
        }
        else
        {
            units.AddIndex(source.IndexId, scan);
            units.AddTable(read.FetchUnits * CapacityUnits.Share(consistent));
        }

        return units;
    }
}
