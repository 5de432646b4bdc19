using System.Buffers.Binary;
using DynaCluster.Capacity.Metering;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Topology;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Replication.Receiving;

/// <summary>
/// Delivers changes from another region to this region's groups, repartitioning them because regions divide the hash
/// ring differently. Changes that a group did not accept are retried, and any change may arrive twice. Thread-safe.
/// </summary>
internal sealed class RegionReceiver(ReplicatorParts parts)
{
    /// <summary>How long a region tries to deliver a received shipment to its groups.</summary>
    internal static readonly TimeSpan DeliveryDuration = TimeSpan.FromSeconds(8);

    /// <summary>
    /// Applies a delivery. Returns when all its changes are durable, it is rejected, or it times out.
    /// </summary>
    public async Task<DeliveryResponse> TakeAsync(DeliveryRequest delivery, CancellationToken token)
    {
        using CancellationTokenSource timeout = new(DeliveryDuration, parts.Time);
        using CancellationTokenSource linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, token);
        Backoff backoff = new(parts.NewRandom(), Limits.RoutingDelayFirst, Limits.RoutingDelayMax);
        IReadOnlyList<VersionedItem> remaining = delivery.Changes;
        try
        {
            while (true)
            {
                CatalogSnapshot catalog = parts.Catalog.Current;
                if (FindRejection(catalog, delivery) is { } rejection)
                {
                    return rejection;
                }

                remaining = await SendToGroupsAsync(
                    catalog.GlobalTables[delivery.Table], catalog.Map!, remaining, linked.Token); // tables imply a map
                if (remaining.Count == 0)
                {
                    return new DeliveryResponse { Verdict = DeliveryVerdict.Taken };
                }

                // The group may know a newer schema or range than this node.
                await parts.Client.RefreshCatalogAsync(linked.Token);
                await Task.Delay(backoff.Next(), parts.Time, linked.Token);
            }
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return Later($"{remaining.Count} of {delivery.Changes.Count} changes were not applied in time");
        }
    }

    /// <returns>The rejection; null if the delivery may be applied.</returns>
    private static DeliveryResponse? FindRejection(CatalogSnapshot catalog, DeliveryRequest delivery)
    {
        if (!catalog.GlobalTables.TryGetValue(delivery.Table, out TableEntry? table)
            || table.Definition.Status == TableStatus.Deleting)
        {
            return new DeliveryResponse
            {
                Verdict = DeliveryVerdict.Unwanted,
                Reason = "this region has no replica of the table",
            };
        }

        if (table.Definition.Global.Ownership is { } ownership && ownership.Owner != delivery.Region)
        {
            return Later("this region does not know the sender as the owner of the table");
        }

        // Reject writes from before the sender was removed from the table: they may be older than purged tombstones.
        return table.Definition.Global.Find(delivery.Region) is { } sender && sender.IsDestination()
            && sender.Version == delivery.Membership
                ? null
                : Later("this region does not know the sender as a replica of the table");
    }

    private static DeliveryResponse Later(string reason)
        => new() { Verdict = DeliveryVerdict.Later, Reason = reason };

    /// <returns>The changes that their groups did not accept.</returns>
    private async Task<IReadOnlyList<VersionedItem>> SendToGroupsAsync(
        TableEntry table, PartitionMap map, IReadOnlyList<VersionedItem> changes, CancellationToken token)
    {
        ReplicationRequest[] batches = [.. changes
            .GroupBy(change => map.GroupOf(BinaryPrimitives.ReadUInt64BigEndian(change.Key.Span)))
            .Select(group => BatchOf(table, map, group))];
        ReplicationResponse[] responses = await Task.WhenAll(
            batches.Select(batch => parts.Partitions.AskAsync(batch, token).AsTask()));
        if (table.Definition.Status != TableStatus.Creating && parts.Meters?.Of(table.Schema) is { } meter)
        {
            // The first copy is free. Later changes are charged but not throttled: their region has accepted them.
            foreach ((uint index, long units) in responses.SelectMany(static one => one.Batch?.WriteUnits ?? []))
            {
                meter.Charge(MeteredOperation.Replication, index, isWrite: true, units);
            }

            meter.ChargeVectors(MeteredOperation.Replication, responses.Sum(static one => one.Batch?.VectorBytes ?? 0));
        }

        return [.. batches.Zip(responses)
            .Where(static one => one.Second.Error is not null)
            .SelectMany(static one => one.First.Batch.Changes)];
    }

    private static ReplicationRequest BatchOf(
        TableEntry table, PartitionMap map, IGrouping<uint, VersionedItem> changes)
    {
        Target target = new()
        {
            Group = changes.Key,
            Table = table.Schema.Id,
            SchemaVersion = table.Schema.Version,
            RangeEpoch = map.EpochOf(changes.Key),
        };
        ReplicationRequest batch = new()
        {
            Group = changes.Key,
            Batch = new ReplicatedBatchRequest { Target = target, IsComplete = table.Schema.OwnerEpoch != 0 },
        };
        batch.Batch.Changes.Add(changes);
        return batch;
    }
}
