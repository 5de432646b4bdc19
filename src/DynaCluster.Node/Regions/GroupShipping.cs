using System.Collections.Concurrent;
using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Time;
using DynaCluster.Node.Items;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;

namespace DynaCluster.Node.Regions;

/// <summary>
/// Provides the shippers with the changes that other regions are missing, for one leadership of a group. Thread-safe.
/// </summary>
internal sealed class GroupShipping(Leadership leadership, GroupCore core, RegionBounds bounds)
{
    /// <summary>Timers have a resolution of one millisecond, so a shorter wait would return immediately.</summary>
    private static readonly TimeSpan s_waitMin = TimeSpan.FromMilliseconds(1);

    private readonly ConcurrentDictionary<(uint Table, uint Region), RegionLane> _lanes = new();

    public Leadership Leadership => leadership;

    public TombstonePurger Tombstones { get; } = new(core, bounds);

    /// <summary>Responds when there is something to ship, or when the request's wait time has passed.</summary>
    public async Task<ReplicationResponse> ShipAsync(ShipmentRequest request, CancellationToken token)
    {
        TableSchema? schema = core.Schemas.Find(request.Table);
        if (schema is null && !core.State.IsDropped(request.Table))
        {
            return new ReplicationResponse { Error = RequestErrors.NotApplied() }; // the table's schema is on its way
        }

        if (schema?.Replication?.Destinations.FirstOrDefault(one => one.Region == request.Region) is not { } destination
            || await ReadPositionAsync(schema.Id, request.Region) is not { } stored)
        {
            return new ReplicationResponse { Shipment = new ShipmentResponse { Unwanted = true } };
        }

        var route = new Route(schema, destination, LaneOf(schema.Id, request.Region));
        TimeSpan wait = TimeSpan.FromMilliseconds(
            Math.Min(request.WaitMs, Limits.ShipmentWaitMax.TotalMilliseconds));
        if (route.Lane.TryLease(request.Shipper, wait, request.Near) is var other and not 0)
        {
            return new ReplicationResponse { Shipment = new ShipmentResponse { ShippedBy = other } };
        }

        Tombstones.Raise(schema.Id, request.PurgeHorizon);
        route.Lane.Follow(stored.Place, request.Confirmed);
        await StoreAsync(route, token);
        return new ReplicationResponse { Shipment = await ReadAsync(route, request, wait, token) };
    }

    /// <summary>Reports the progress of all destination regions, ordered by table and region.</summary>
    public ShippingStatusResponse Report(ShippingStatusRequest request)
    {
        foreach ((uint mirror, ulong horizon) in request.PurgeHorizons)
        {
            Tombstones.Raise(mirror, horizon);
        }

        ShippingStatusResponse response = new();
        foreach ((TableSchema schema, DestinationSchema destination, ShippingRecord stored) in Destinations())
        {
            RegionLane lane = LaneOf(schema.Id, destination.Region);
            ShippingPlace place = lane.Follow(stored.Place);

            // Read the totals after the checkpoint, so that they include every change before it.
            TableTotals totals = TotalsOf(schema.Id);
            long records = totals.Count(TableTotals.ChangeLog) - (long)place.PassedChanges;
            long oldestAtMs = 0;
            if (stored.Detached && !place.Copied)
            {
                // The abandoned changes are newer than the floor.
                oldestAtMs = HybridTime.Milliseconds(Math.Max(stored.Floor, place.Membership));
            }
            else if (records != 0)
            {
                oldestAtMs = OldestPendingCommitMs(schema.Id, place);
            }

            response.States.Add(new ShippingState
            {
                Table = schema.Id,
                Region = destination.Region,
                Place = place,
                PendingRecords = records,
                PendingBytes = records == 0 ? 0 : BacklogBytes(place, totals),
                OldestAtMs = oldestAtMs,
                Floor = stored.Floor,
                Detached = stored.Detached,
                ShippedBy = lane.Shipper,
            });
        }

        return response;
    }

    /// <summary>Resets the checkpoint of each region whose backlog exceeds the limit.</summary>
    public async Task DetachAsync(CancellationToken token)
    {
        foreach ((TableSchema schema, DestinationSchema destination, ShippingRecord stored)
            in await core.Reads.RunAsync(0, () => Destinations().ToList()))
        {
            ShippingPlace place = LaneOf(schema.Id, destination.Region).Follow(stored.Place);
            TableTotals totals = await core.Reads.RunAsync(schema.Id, () => TotalsOf(schema.Id));
            if (BacklogBytes(place, totals) > bounds.BacklogBytesMax)
            {
                core.Events.RegionDetached(core.Log.Group, schema.Name, destination.Name);
                await core.Sequencer.SubmitAsync(new DetachWrite(
                    new TableVersion(schema.Id, schema.Version), destination.Region, place.Begun)).WaitAsync(token);
            }
        }
    }

    /// <summary>Resets the checkpoint of one region.</summary>
    public async Task<ReplicationResponse> DetachAsync(DetachRequest request, CancellationToken token)
    {
        if (core.Schemas.Find(request.Table) is not { } schema
            || await ReadPositionAsync(schema.Id, request.Region) is not { } stored)
        {
            return new ReplicationResponse { Error = RequestErrors.NotApplied() };
        }

        DetachWrite write = new(new TableVersion(schema.Id, schema.Version), request.Region, stored.Place.Begun);
        return new ReplicationResponse { Error = (await core.Sequencer.SubmitAsync(write).WaitAsync(token)).Error };
    }

    /// <summary>Lists the destinations in the applied state, ordered by table and region.</summary>
    private IEnumerable<(TableSchema Schema, DestinationSchema Destination, ShippingRecord Stored)> Destinations()
        => from schema in core.State.Tables.Known.Keys.Order().Select(core.Schemas.Find).OfType<TableSchema>()
           from destination in schema.Replication?.Destinations ?? []
           let stored = ShippingPositions.Read(core.State, schema.Id, destination.Region)
           where stored is not null
           select (schema, destination, stored);

    private static long BacklogBytes(ShippingPlace place, TableTotals totals)
        => totals.Bytes(TableTotals.ChangeLog) - (long)place.PassedBytes;

    private RegionLane LaneOf(uint table, uint region)
        => _lanes.GetOrAdd((table, region), _ => new RegionLane(core.Time));

    private ValueTask<ShippingRecord?> ReadPositionAsync(uint table, uint region)
        => core.Reads.RunAsync(table, () => ShippingPositions.Read(core.State, table, region));

    private TableTotals TotalsOf(uint table)
        => TableTotals.Decode(core.State.Get(ColumnFamily.Meta, TableTotals.Key(table)));

    /// <summary>
    /// Stores the region's checkpoint if that is due. If the write is not applied, the next request retries it.
    /// </summary>
    private async Task StoreAsync(Route route, CancellationToken token)
    {
        (uint table, uint region) = (route.Schema.Id, route.Destination.Region);
        if (await ReadPositionAsync(table, region) is { } stored
            && route.Lane.NextStored(stored, core.State.AppliedIndex) is var (place, reached))
        {
            var version = new TableVersion(table, route.Schema.Version);
            Task storing = core.Sequencer.SubmitAsync(new ShippingWrite(version, region, place, reached));

            // In a stretch cluster, waiting would stop the lane for a round trip every second. The end of a copy is
            // due until it is stored, so it is always awaited.
            if (!core.Timing.IsStretched || place.Copied != stored.Place.Copied)
            {
                await storing.WaitAsync(token);
            }
        }
    }

    private async Task<ShipmentResponse> ReadAsync(
        Route route, ShipmentRequest request, TimeSpan wait, CancellationToken token)
    {
        long begun = core.Time.GetTimestamp();
        while (true)
        {
            token.ThrowIfCancellationRequested();
            Task changed = core.Changes.Of(route.Schema.Id).Next;
            if (await ReadPositionAsync(route.Schema.Id, request.Region) is not { } stored)
            {
                return new ShipmentResponse { Unwanted = true };
            }

            ShippingPlace from = route.Lane.Follow(stored.Place);
            (ShipmentResponse response, bool isAtEnd) = await core.Reads.RunAsync(route.Schema.Id, () =>
            {
                ShipmentRead read = new(core.State, route.Schema, route.Destination);
                return (read.Read(from, request), read.IsAtEnd);
            });
            response.Detached = stored.Detached;
            TimeSpan left = wait - core.Time.GetElapsedTime(begun);
            if (response.Changes.Count > 0 || response.Next.Copied != from.Copied
                || response.Next.CopiedTo != from.CopiedTo || left < s_waitMin)
            {
                return response;
            }

            // The read skipped only changes that are not sent to other regions, so the region has everything up to
            // here.
            route.Lane.Follow(stored.Place, response.Next);
            if (isAtEnd)
            {
                if (response.Next.PassedBytes > from.PassedBytes)
                {
                    await Task.Delay(route.Schema.ShipmentGather, core.Time, token); // more such changes will follow
                }

                await WaitAsync(changed, left, token);
            }
        }
    }

    private async Task WaitAsync(Task changed, TimeSpan timeout, CancellationToken token)
    {
        try
        {
            await changed.WaitAsync(timeout, core.Time, token);
        }
        catch (TimeoutException)
        {
            // The caller returns an empty shipment.
        }
    }

    /// <summary>
    /// Returns the commit time of the oldest change after a checkpoint that the region must receive. If very many other
    /// changes precede it, returns the commit time of one of those.
    /// </summary>
    private long OldestPendingCommitMs(uint table, ShippingPlace place)
    {
        long oldest = 0;
        using IStorageCursor cursor = core.State.OpenCursor(
            ColumnFamily.Changes,
            ShippingPositions.LogOf(place).Key(table),
            new ChangeOffset(long.MaxValue, 0).Key(table),
            reverse: false);
        for (int scanned = 0; scanned < Limits.OldestChangeRecordsMax && cursor.MoveNext(); scanned++)
        {
            ChangeRecord record = new(cursor.Value);
            oldest = HybridTime.Milliseconds(record.CommittedAt);
            if (ChangeRecord.IsForRegions(record.Flags))
            {
                break;
            }
        }

        return oldest;
    }

    private sealed record Route(TableSchema Schema, DestinationSchema Destination, RegionLane Lane);
}
