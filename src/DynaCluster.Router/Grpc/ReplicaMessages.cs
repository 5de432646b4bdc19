using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Shapes;

namespace DynaCluster.Router.Grpc;

/// <summary>Adapts the gRPC messages of replicas in other regions from and to DynamoDB's shapes.</summary>
internal static class ReplicaMessages
{
    public static ReplicationGroupUpdate InputOf(ReplicaUpdate given) => new()
    {
        Create = ActionOf(given.Create),
        Update = ActionOf(given.Update),
        Delete = ActionOf(given.Delete),
        Disassociate = given.Disassociate is { } leaving
            ? new() { RegionName = leaving.RegionName, DisassociationMode = "WAIT_FOR_REPLICATION" }
            : null,
    };

    /// <summary>Lists only the indexes that have overrides.</summary>
    public static ReplicaDescription Describe(ReplicaDetails replica)
    {
        ReplicaSettings settings = new() { RegionName = replica.RegionName };
        if (replica.ProvisionedThroughputOverride is { } units)
        {
            settings.ReadCapacityUnits = units.ReadCapacityUnits;
        }

        if (replica.OnDemandThroughputOverride is { } limit)
        {
            settings.MaxReadRequestUnits = limit.MaxReadRequestUnits;
        }

        if (replica.ReplicaTableClassSummary is { } summary)
        {
            settings.TableClass = summary.TableClass;
        }

        settings.GlobalSecondaryIndexes.Add(replica.GlobalSecondaryIndexes.Select(SettingsOf)
            .Where(static index => index.HasReadCapacityUnits || index.HasMaxReadRequestUnits));
        return new ReplicaDescription
        {
            ReplicaStatus = replica.ReplicaStatus,
            ReplicaStatusDescription = replica.ReplicaStatusDescription,
            Settings = settings,
        };
    }

    private static ReplicaIndexSettings SettingsOf(ReplicaGlobalSecondaryIndex index)
    {
        ReplicaIndexSettings settings = new() { IndexName = index.IndexName };
        if (index.ProvisionedThroughputOverride is { } units)
        {
            settings.ReadCapacityUnits = units.ReadCapacityUnits;
        }

        if (index.OnDemandThroughputOverride is { } limit)
        {
            settings.MaxReadRequestUnits = limit.MaxReadRequestUnits;
        }

        return settings;
    }

    private static ReplicationGroupMemberAction? ActionOf(ReplicaSettings? given)
    {
        if (given is null)
        {
            return null;
        }

        ReplicationGroupMemberAction action = given.HasRegionName ? new() { RegionName = given.RegionName } : new();
        action.ProvisionedThroughputOverride =
            given.HasReadCapacityUnits ? new() { ReadCapacityUnits = given.ReadCapacityUnits } : null;
        action.OnDemandThroughputOverride =
            given.HasMaxReadRequestUnits ? new() { MaxReadRequestUnits = given.MaxReadRequestUnits } : null;
        action.GlobalSecondaryIndexes.Add(given.GlobalSecondaryIndexes.Select(IndexOf));
        if (given.HasTableClass)
        {
            action.TableClassOverride = given.TableClass;
        }

        return action;
    }

    private static ReplicaGlobalSecondaryIndex IndexOf(ReplicaIndexSettings given)
    {
        ReplicaGlobalSecondaryIndex index = given.HasIndexName ? new() { IndexName = given.IndexName } : new();
        index.ProvisionedThroughputOverride =
            given.HasReadCapacityUnits ? new() { ReadCapacityUnits = given.ReadCapacityUnits } : null;
        index.OnDemandThroughputOverride =
            given.HasMaxReadRequestUnits ? new() { MaxReadRequestUnits = given.MaxReadRequestUnits } : null;
        return index;
    }
}
