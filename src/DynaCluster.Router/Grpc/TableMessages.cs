using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Tables;

namespace DynaCluster.Router.Grpc;

/// <summary>Adapts the gRPC messages of table operations, which are older, from and to DynamoDB's shapes.</summary>
internal static class TableMessages
{
    public static UpdateTableInput InputOf(UpdateTableRequest request)
    {
        UpdateTableInput input = new()
        {
            AttributeDefinitions = { request.AttributeDefinitions },
            ProvisionedThroughput = request.ProvisionedThroughput,
            OnDemandThroughput = request.OnDemandThroughput,
            StreamSpecification = request.StreamSpecification,
            GlobalSecondaryIndexUpdates = { request.GlobalSecondaryIndexUpdates.Select(ActionsOf) },
            ReplicaUpdates = { request.ReplicaUpdates.Select(ReplicaMessages.InputOf) },
            GlobalTableWitnessUpdates = { request.GlobalTableWitnessUpdates },
            VectorIndexUpdates = { request.VectorIndexUpdates },
        };
        if (request.HasTableName)
        {
            input.TableName = request.TableName;
        }

        if (request.HasBillingMode)
        {
            input.BillingMode = request.BillingMode;
        }

        if (request.HasTableClass)
        {
            input.TableClass = request.TableClass;
        }

        if (request.HasDeletionProtectionEnabled)
        {
            input.DeletionProtectionEnabled = request.DeletionProtectionEnabled;
        }

        if (request.HasDisassociationProtectionEnabled)
        {
            input.DisassociationProtectionEnabled = request.DisassociationProtectionEnabled;
        }

        if (request.HasMultiRegionConsistency)
        {
            input.MultiRegionConsistency = request.MultiRegionConsistency;
        }

        return input;
    }

    public static TableDescription Describe(TableDetails table) => new()
    {
        TableName = table.TableName,
        TableStatus = table.TableStatus,
        AttributeDefinitions = { table.AttributeDefinitions },
        KeySchema = { table.KeySchema },
        CreatedAtMs = table.CreationDateTimeMs,
        Throughput = Describe(table.ProvisionedThroughput),
        BillingMode = table.BillingModeSummary?.BillingMode ?? "",
        PayPerRequestSinceMs = table.BillingModeSummary?.LastUpdateToPayPerRequestDateTimeMs ?? 0,
        TableSizeBytes = table.TableSizeBytes,
        ItemCount = table.ItemCount,
        TableArn = table.TableArn,
        TableId = table.TableId,
        LocalSecondaryIndexes = { table.LocalSecondaryIndexes },
        GlobalSecondaryIndexes = { table.GlobalSecondaryIndexes.Select(Describe) },
        TableClass = table.TableClassSummary?.TableClass ?? "",
        DeletionProtectionEnabled = table.DeletionProtectionEnabled,
        StreamSpecification = table.StreamSpecification,
        LatestStreamLabel = table.LatestStreamLabel,
        LatestStreamArn = table.LatestStreamArn,
        OnDemandThroughput = table.OnDemandThroughput,
        Replicas = { table.Replicas.Select(ReplicaMessages.Describe) },
        RestoreSummary = table.RestoreSummary,
        DisassociationProtectionEnabled = table.DisassociationProtectionEnabled,
        MultiRegionConsistency = table.MultiRegionConsistency,
        GlobalTableWitnesses = { table.GlobalTableWitnesses },
        VectorIndexes = { table.VectorIndexes },
    };

    private static GlobalIndexDescription Describe(GlobalIndexDetails index)
    {
        GlobalIndexDescription description = new()
        {
            IndexName = index.IndexName,
            KeySchema = { index.KeySchema },
            Projection = index.Projection,
            IndexStatus = index.IndexStatus,
            Throughput = Describe(index.ProvisionedThroughput),
            OnDemandThroughput = index.OnDemandThroughput is { } limits
                ? TableDescriber.CeilingsOf(limits.MaxReadRequestUnits, limits.MaxWriteRequestUnits)
                : null,
            IndexSizeBytes = index.IndexSizeBytes,
            ItemCount = index.ItemCount,
            IndexArn = index.IndexArn,
        };
        if (index.HasBackfilling)
        {
            description.Backfilling = index.Backfilling;
        }

        return description;
    }

    private static ThroughputDescription Describe(ProvisionedThroughputDescription throughput) => new()
    {
        ReadCapacityUnits = throughput.ReadCapacityUnits,
        WriteCapacityUnits = throughput.WriteCapacityUnits,
        LastIncreaseAtMs = throughput.LastIncreaseDateTimeMs,
        LastDecreaseAtMs = throughput.LastDecreaseDateTimeMs,
        DecreasesToday = throughput.NumberOfDecreasesToday,
    };

    private static GlobalIndexActions ActionsOf(GlobalSecondaryIndexUpdate given)
    {
        GlobalIndexActions actions = new() { Create = given.Create };
        if (given.Update is { } update)
        {
            actions.Update = update.HasIndexName ? new() { IndexName = update.IndexName } : new();
            actions.Update.ProvisionedThroughput = update.ProvisionedThroughput;
            actions.Update.OnDemandThroughput = update.OnDemandThroughput;
        }

        if (given.Delete is { } delete)
        {
            actions.Delete = delete.HasIndexName ? new() { IndexName = delete.IndexName } : new();
        }

        return actions;
    }
}
