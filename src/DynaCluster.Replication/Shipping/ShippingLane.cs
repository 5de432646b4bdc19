using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Comparing;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Sync;
using DynaCluster.Replication.Telemetry;
using DynaCluster.Routing;

namespace DynaCluster.Replication.Shipping;

/// <summary>
/// Replicates the changes of one table in one group to one region. It fetches the next batch from the group's leader,
/// delivers it, and acknowledges it with the next fetch. The group stores all progress, so a lane can stop and restart
/// on any node at any time, and several instances can run at once.
/// </summary>
internal sealed class ShippingLane(LaneKey lane, RegionLink link, LaneParts parts)
{
    /// <summary>The bytes that a lane requests when there may be no changes, and so the memory that every waiting lane
    /// may use. At least one change is always returned.</summary>
    internal const int ShipmentFirstBytesMax = 16 * 1024;

    /// <summary>How long a settled lane waits for a change from another node. Such a request cannot be cancelled.
    /// </summary>
    private static readonly TimeSpan s_shipmentParkRemote = TimeSpan.FromMinutes(1);

    /// <summary>How long a group waits for changes to ship. The wait is shorter until the initial copy is done, because
    /// the copy depends on conditions that are decided elsewhere.</summary>
    internal static readonly TimeSpan ShipmentWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_shipmentWaitBeforeCopy = TimeSpan.FromMilliseconds(250);

    /// <summary>The first backoff after a failed shipment, and the interval between checks of a lane that another node
    /// is shipping.</summary>
    private static readonly TimeSpan s_shipmentDelayFirst = TimeSpan.FromMilliseconds(20);
    internal static readonly TimeSpan ShipmentElsewherePause = TimeSpan.FromSeconds(1);

    /// <summary>An older shipment is not delivered, because after RegionBounds.TombstoneHold its items may have been
    /// deleted everywhere without leaving a tombstone.</summary>
    internal static readonly TimeSpan ShipmentAgeMax = TimeSpan.FromMinutes(1);

    private readonly Backoff _backoff = new(
        parts.Role.NewRandom(), s_shipmentDelayFirst, Limits.ShipmentDelayMax);

    /// <summary>The checkpoint that the destination has confirmed; if null, the group uses its own.</summary>
    private ShippingPlace? _confirmed;

    /// <summary>The timestamp at which the current shipment was requested from the group.</summary>
    private long _fetchedAt;

    /// <summary>
    /// The ranges to copy to a region that was unavailable for too long. If null, the region is sent everything after
    /// its checkpoint.
    /// </summary>
    private RangeCopy? _copy;

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken token)
    {
        LaneStep step = LaneStep.Idle;
        while (true)
        {
            await link.ReachedAsync(token);
            step = step is LaneStep.Shipped or LaneStep.ShippedFull
                ? await ShipAsync(token)
                : await WaitAndShipAsync(token);
            if (step is LaneStep.Failed or LaneStep.Elsewhere)
            {
                await Task.Delay(
                    step == LaneStep.Failed ? _backoff.Next() : ShipmentElsewherePause, parts.Role.Time, token);
                continue;
            }

            _backoff.Reset();
            if (step == LaneStep.Shipped)
            {
                await Task.Delay(FindTable()?.Schema.ShipmentGather ?? Limits.ShipmentGather, parts.Role.Time, token);
            }
        }
    }

    /// <summary>
    /// Waits for changes and ships them. Many lanes wait at once, so each requests only a small shipment, and takes a
    /// slot only when it has that shipment.
    /// </summary>
    private async Task<LaneStep> WaitAndShipAsync(CancellationToken token)
    {
        TimeSpan wait = _confirmed is { Copied: true } ? ShipmentWait : s_shipmentWaitBeforeCopy;
        (LaneStep step, ShipmentResponse? shipment) = await FetchAsync(ShipmentFirstBytesMax, wait, token);
        if (shipment is null)
        {
            return step;
        }

        using ShippingTurns.Turn slot = await link.Turns.TakeAsync(token);
        return await ForwardAsync(shipment, token);
    }

    private async Task<LaneStep> ShipAsync(CancellationToken token)
    {
        using ShippingTurns.Turn slot = await link.Turns.TakeAsync(token);
        (LaneStep step, ShipmentResponse? shipment) = await FetchAsync(
            Limits.ShipmentBytesMax, TimeSpan.Zero, token);
        return shipment is null ? step : await ForwardAsync(shipment, token);
    }

    /// <returns>The shipment; or null, with the result of the step.</returns>
    private async Task<(LaneStep Step, ShipmentResponse? Shipment)> FetchAsync(
        int bytes, TimeSpan wait, CancellationToken token)
    {
        if (FindTable() is not { } table)
        {
            return (LaneStep.Elsewhere, null); // the table is being deleted, and this lane with it
        }

        TableMerge merge = parts.Gossip.MergeOf(table);
        ShipmentRequest request = new()
        {
            Table = lane.Table,
            Region = lane.Region,
            Shipper = parts.Role.Node,
            Confirmed = _confirmed,
            MaxBytes = (uint)bytes,
            WaitMs = (uint)wait.TotalMilliseconds,
            PurgeHorizon = merge.PurgeHorizon(),
            MayCopy = merge.MayCopyTo(lane.Region),
            Near = parts.Role.Cluster.LeaderOf(lane.Group) == parts.Role.Node,
        };
        if (wait > TimeSpan.Zero)
        {
            request.ParkMs = (uint)(request.Near ? Limits.ShipmentPark : s_shipmentParkRemote).TotalMilliseconds;
        }

        if (_copy?.HighHash is { } high)
        {
            request.CopyHighHash = high;
        }

        _fetchedAt = parts.Role.Time.GetTimestamp();
        ReplicationResponse response = await parts.Role.Partitions.AskAsync(
            new ReplicationRequest { Group = lane.Group, Shipment = request }, token);
        if (response is not { Error: null, Shipment: { } shipment })
        {
            return (LaneStep.Failed, null);
        }

        return shipment.ShippedBy != 0 || shipment.Unwanted ? (LaneStep.Elsewhere, null) : (LaneStep.Shipped, shipment);
    }

    private async Task<LaneStep> ForwardAsync(ShipmentResponse shipment, CancellationToken token)
    {
        if (FindTable() is not { } table)
        {
            return LaneStep.Elsewhere;
        }

        if (shipment.Changes.Count > 0 && parts.Role.Time.GetElapsedTime(_fetchedAt) > ShipmentAgeMax)
        {
            return LaneStep.Failed; // the process stalled, so the shipment is too old to deliver
        }

        try
        {
            if (shipment.Changes.Count > 0 && await DeliverAsync(table, shipment, token) is var verdict
                && verdict != DeliveryVerdict.Taken)
            {
                return verdict == DeliveryVerdict.Unwanted ? LaneStep.Elsewhere : LaneStep.Failed;
            }

            if (shipment is not { Detached: true, Next: { Copied: false } next })
            {
                _copy = null;
            }
            else if (_copy?.Begun != next.Begun)
            {
                _copy = new RangeCopy(next.Begun, await CompareAsync(table, token));
            }
        }
        catch (RegionUnreachableException e)
        {
            link.Lose(e.Message);
            return LaneStep.Failed;
        }
        catch (TimeoutException)
        {
            return LaneStep.Failed; // a group could not be compared
        }

        _confirmed = _copy?.Pass(shipment.Next) ?? shipment.Next;
        if (shipment.Changes.Count == 0)
        {
            return LaneStep.Idle;
        }

        return shipment.CalculateSize() >= Limits.ShipmentBytesMax / 2 ? LaneStep.ShippedFull : LaneStep.Shipped;
    }

    private async Task<DeliveryVerdict> DeliverAsync(
        TableEntry table, ShipmentResponse shipment, CancellationToken token)
    {
        GlobalTable global = table.Definition.Global;
        DeliveryRequest delivery = new()
        {
            Region = global.OwnRegion,
            Table = global.Id,
            Membership = global.Own()?.Version ?? 0,
            Runs = await parts.Gossip.Detector.PresentAfterSaveAsync(token),
        };
        delivery.Changes.Add(shipment.Changes);
        DeliveryResponse response = await link.Channel.DeliverAsync(delivery, token);
        if (response.Verdict == DeliveryVerdict.Taken
            && !parts.Gossip.Detector.Accepts(link.Definition, response.Runs))
        {
            return DeliveryVerdict.Later; // a clone, or an older copy, has taken the changes
        }

        if (response.Verdict == DeliveryVerdict.Taken && shipment.OldestAtMs > 0)
        {
            long now = parts.Role.Time.GetUtcNow().ToUnixTimeMilliseconds();
            parts.Metrics.Delivered(table.Schema.Name, link.Definition.Name, Math.Max(0, now - shipment.OldestAtMs));
        }

        return response.Verdict;
    }

    /// <summary>
    /// Finds the hash ranges in which the destination differs from this group. This is needed when the changes that the
    /// destination lacks have been discarded.
    /// </summary>
    private async Task<List<HashRange>> CompareAsync(TableEntry table, CancellationToken token)
    {
        (ulong low, ulong high) = parts.Role.Catalog.Current.Map?.Find(lane.Group) ?? (0, ulong.MaxValue);
        RangeComparison comparison = new(
            (request, callToken) => parts.Ranges.DigestAsync(lane.Table, lane.Group, request, callToken),
            async (request, callToken) => await link.DigestAsync(table.Definition.Global.Id, request, callToken))
        {
            TombstonesAbove = parts.Gossip.MergeOf(table).PurgeHorizon(),
        };
        List<HashRange> differing = await comparison.FindAsync(new HashRange(low, high), token);
        parts.Role.Log.RegionCompared(link.Definition.Name, table.Schema.Name, lane.Group, differing.Count);
        return differing;
    }

    private TableEntry? FindTable()
        => parts.Role.Catalog.Current.Find(lane.Table) is { Definition.Global: not null } table ? table : null;
}

/// <summary>How a step of a lane ended.</summary>
internal enum LaneStep
{
    /// <summary>There was nothing to ship.</summary>
    Idle,

    /// <summary>Changes were shipped. The lane pauses briefly, so that further changes are batched.</summary>
    Shipped,

    /// <summary>A large shipment was sent, so more changes are probably waiting.</summary>
    ShippedFull,

    /// <summary>Another node ships this lane, or the lane is not needed yet or any more.</summary>
    Elsewhere,

    /// <summary>The group or the destination region did not respond, or rejected the request.</summary>
    Failed,
}
