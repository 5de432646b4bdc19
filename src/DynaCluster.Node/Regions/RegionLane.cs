using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Regions;

/// <summary>
/// A group leader's state for one destination region of a table: the current shipper and its progress. Kept in memory;
/// a new leader resumes from the stored position, and resending is harmless. Thread-safe.
/// </summary>
internal sealed class RegionLane(TimeProvider time)
{
    /// <summary>How long an inactive shipper keeps its exclusive lease.</summary>
    internal static readonly TimeSpan ShipperLease = TimeSpan.FromSeconds(5);

    /// <summary>The interval between log entries that save a region's position while changes are shipped.</summary>
    internal static readonly TimeSpan ShippingStorePause = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private ShippingPlace? _checkpoint;
    private ulong _shipper;
    private long _leasedSince;
    private TimeSpan _lease;
    private long? _storedAt;
    private ulong _mark;
    private long _indexAfterMark;
    private (ulong Membership, ulong Time) _floor;

    /// <summary>The node that holds the shipping lease; 0 if none does.</summary>
    public ulong Shipper
    {
        get
        {
            lock (_gate)
            {
                return time.GetElapsedTime(_leasedSince) < _lease ? _shipper : 0;
            }
        }
    }

    /// <summary>Grants or renews a node's shipping lease, unless another node holds it.</summary>
    /// <param name="wait">How long the node's request may wait for a response.</param>
    /// <param name="isNear">The node leads the group, so it takes the lease from any other node.</param>
    /// <returns>The other node that holds the lease; 0 if the lease was granted.</returns>
    public ulong TryLease(ulong shipper, TimeSpan wait, bool isNear)
    {
        lock (_gate)
        {
            if (Shipper is var other && other != 0 && other != shipper && !isNear)
            {
                return other;
            }

            (_shipper, _leasedSince, _lease) = (shipper, time.GetTimestamp(), wait + ShipperLease);
            return 0;
        }
    }

    public void PostponeStore()
    {
        lock (_gate)
        {
            _storedAt = time.GetTimestamp();
        }
    }

    /// <summary>Returns the highest floor that the lane has had while it was settled, which is not stored.</summary>
    public ulong RaiseFloor(ulong membership, ulong floor)
    {
        lock (_gate)
        {
            _floor = (membership, _floor.Membership == membership ? Math.Max(_floor.Time, floor) : floor);
            return _floor.Time;
        }
    }

    /// <summary>Returns the region's furthest known checkpoint, and remembers it.</summary>
    /// <param name="stored">The checkpoint in the applied state.</param>
    /// <param name="confirmed">The checkpoint that a shipper has confirmed; null if there is none.</param>
    public ShippingPlace Follow(ShippingPlace stored, ShippingPlace? confirmed = null)
    {
        lock (_gate)
        {
            ShippingPlace place = _checkpoint?.Begun == stored.Begun ? _checkpoint : stored;
            if (confirmed?.Begun == stored.Begun)
            {
                place = ShippingPositions.Further(place, confirmed);
            }

            return _checkpoint = place;
        }
    }

    /// <summary>
    /// Returns the checkpoint to store now. One is due about once a second while changes are shipped to the region, and
    /// otherwise often enough for the region's floor to keep up with the clock.
    /// </summary>
    /// <param name="stored">The record in the applied state.</param>
    /// <param name="applied">An applied index that was read after the record, so it covers the record's entry.</param>
    /// <returns>The checkpoint, and the mark that the region has reached or 0; null if nothing is due yet.</returns>
    public (ShippingPlace Place, ulong Reached)? NextStored(ShippingRecord stored, long applied)
    {
        ShippingPlace place = Follow(stored.Place);
        lock (_gate)
        {
            if (stored.Mark != _mark)
            {
                (_mark, _indexAfterMark) = (stored.Mark, applied + 1);
            }

            bool hasAdvanced = place.PassedBytes != stored.Place.PassedBytes || place.CopiedTo != stored.Place.CopiedTo;
            TimeSpan pause = hasAdvanced ? ShippingStorePause : Limits.ShippingIdlePause;
            if (place.Copied != stored.Place.Copied)
            {
                pause = TimeSpan.Zero;
            }

            if (_storedAt is { } last && time.GetElapsedTime(last) < pause)
            {
                return null;
            }

            // All writes with timestamps up to the mark are in entries before the index that was noted for it.
            _storedAt = time.GetTimestamp();
            bool isReached = place.Copied && ShippingPositions.LogOf(place).Index >= _indexAfterMark;
            return (place, isReached ? _mark : 0);
        }
    }
}
