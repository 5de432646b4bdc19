using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;

namespace DynaCluster.Node.Regions;

/// <summary>
/// Provides the shippers with the changes that other regions are missing, for one leadership of a group. Thread-safe.
/// </summary>
internal sealed class GroupShipping(Leadership leadership, GroupCore core, RegionBounds bounds)
{
    /// <summary>How long one request of a shipper may wait.</summary>
    internal static readonly TimeSpan ShipmentWaitMax = TimeSpan.FromSeconds(20);

    /// <summary>Timers have a resolution of one millisecond, so a shorter wait would return immediately.</summary>
    private static readonly TimeSpan s_waitMin = TimeSpan.FromMilliseconds(1);

    private readonly RegionLanes _lanes = new(core);
    private long? _markedAt;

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

        var route = new Route(schema, destination, _lanes.Of(schema.Id, request.Region));
        if (request.ParkMs > 0 && await ParkAsync(route, request, token))
        {
            return new ReplicationResponse { Shipment = new ShipmentResponse { Next = stored.Place } };
        }

        TimeSpan wait = TimeSpan.FromMilliseconds(
            Math.Min(request.WaitMs, ShipmentWaitMax.TotalMilliseconds));
        if (route.Lane.TryLease(request.Shipper, wait, request.Near) is var other and not 0)
        {
            return new ReplicationResponse { Shipment = new ShipmentResponse { ShippedBy = other } };
        }

        Tombstones.Raise(schema.Id, request.PurgeHorizon);
        route.Lane.Follow(stored.Place, request.Confirmed);
        await StoreAsync(route, token);
        return new ReplicationResponse { Shipment = await ReadAsync(route, request, wait, token) };
    }

    public ShippingStatusResponse Report(ShippingStatusRequest request)
    {
        foreach ((uint table, ulong horizon) in request.PurgeHorizons)
        {
            Tombstones.Raise(table, horizon);
        }

        return new ShippingStatusResponse
        {
            States = { _lanes.Report(request.IsPartial ? request.Tables : null) },
            IsPartial = request.IsPartial,
        };
    }

    /// <summary>Resets the checkpoint of each region whose backlog exceeds the limit.</summary>
    public async Task DetachAsync(CancellationToken token)
    {
        foreach (ShippingState lane in await core.Reads.RunOnDiskAsync(0, () => _lanes.Report([])))
        {
            long backlog = await core.Reads.RunAsync(lane.Table, () => _lanes.BacklogBytes(lane.Table, lane.Place));
            if (backlog > bounds.BacklogBytesMax && core.Schemas.Find(lane.Table) is { } schema
                && schema.Replication?.Destinations.FirstOrDefault(one => one.Region == lane.Region) is { } destination)
            {
                core.Events.RegionDetached(core.Log.Group, schema.Name, destination.Name);
                await SubmitDetachAsync(schema, lane.Region, lane.Place.Begun, token);
            }
        }
    }

    /// <summary>Raises the floor of all settled lanes with one entry. The group has one clock, so the mark of any lane
    /// holds for all. Calls must not overlap.</summary>
    public async Task MarkAsync(CancellationToken token)
    {
        if ((_markedAt is { } last && core.Time.GetElapsedTime(last) < Limits.ShippingIdlePause)
            || await core.Reads.RunOnDiskAsync(0, _lanes.FindSettled) is not { Table: var table, Region: var region }
            || core.Schemas.Find(table) is not { } schema
            || await core.Reads.RunAsync(table, () => _lanes.ReadIfSettled(table, region)) is not { } stored)
        {
            return;
        }

        _markedAt = core.Time.GetTimestamp();
        await core.Sequencer
            .SubmitAsync(new ShippingWrite(new(table, schema.Version), region, stored.Place, stored.Mark))
            .WaitAsync(token);
        if (await ReadPositionAsync(table, region) is { } marked)
        {
            _lanes.Mark = marked.Mark;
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

        return new() { Error = await SubmitDetachAsync(schema, request.Region, stored.Place.Begun, token) };
    }

    private async Task<RequestError?> SubmitDetachAsync(
        TableSchema schema, uint region, long begun, CancellationToken token)
    {
        async Task<RequestError?> WriteAsync()
        {
            ChangeAnswer answer =
                await core.Sequencer.SubmitAsync(new DetachWrite(new(schema.Id, schema.Version), region, begun));
            _lanes.Unsettle(schema.Id); // also if the caller has given up
            return answer.Error;
        }

        return await WriteAsync().WaitAsync(token);
    }

    /// <returns>Whether the lane was settled, so that the request has waited.</returns>
    private async Task<bool> ParkAsync(Route route, ShipmentRequest request, CancellationToken token)
    {
        Task changed = core.Changes.NextOf(route.Schema.Id);
        if (await core.Reads.RunAsync(route.Schema.Id, () => _lanes.ReadIfSettled(route.Schema.Id, request.Region))
            is null)
        {
            return false;
        }

        Tombstones.Raise(route.Schema.Id, request.PurgeHorizon);
        await WaitAsync(
            changed, TimeSpan.FromMilliseconds(Math.Min(request.ParkMs, Limits.ShipmentPark.TotalMilliseconds)), token);
        route.Lane.PostponeStore(); // the first change after a silence waits for no entry
        return true;
    }

    private ValueTask<ShippingRecord?> ReadPositionAsync(uint table, uint region)
        => core.Reads.RunAsync(table, () => ShippingPositions.Read(core.State, table, region));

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

            // The end of a copy is due until it is stored, so it is always awaited.
            if (core.Timing.AwaitsShippingPosition || place.Copied != stored.Place.Copied)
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
            Task changed = core.Changes.NextOf(route.Schema.Id);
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

    private sealed record Route(TableSchema Schema, DestinationSchema Destination, RegionLane Lane);
}
