using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Replication.Sync;

/// <summary>Finds out when other regions have all writes of a table whose schema rejects further ones. A prepared
/// transaction adds changes when it is settled, so the locks must be checked first (hazard G15).</summary>
internal sealed class TableDrain(PartitionClient client, TableSchema schema)
{
    /// <summary>Whether every group has applied the schema, and holds no prepared part of the table.</summary>
    public async Task<bool> IsUnlockedAsync(CancellationToken token)
    {
        Outcome<(uint, LocksResponse Response)[]> locks = await client.AskAllAsync(
            (group, epoch) => new LocksRequest
            {
                Group = group,
                RangeEpoch = epoch,
                Table = schema.Id,
                SchemaVersion = schema.Version,
            },
            token);
        return locks.Error is null && locks.Value.All(static one => !one.Response.Any);
    }

    /// <summary>Whether these members have all items and all changes.</summary>
    public async Task<bool> HasReachedAsync(IEnumerable<TableReplica> members, CancellationToken token)
    {
        Outcome<(uint, ReplicationResponse Response)[]> lanes = await client.AskAllAsync(
            (group, epoch) => new ReplicationRequest
            {
                Group = group,
                RangeEpoch = epoch,
                Status = new() { IsPartial = true, Tables = { schema.Id } },
            },
            token);
        return lanes.Error is null && lanes.Value.All(group => members.All(
            member => group.Response.Status.States.Any(lane => lane is { Place.Copied: true, PendingRecords: 0 }
                && (lane.Table, lane.Region, lane.Place.Membership) == (schema.Id, member.RegionId, member.Version))));
    }
}
