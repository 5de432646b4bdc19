using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Tables;

/// <summary>The only place where a table is described, for all operations and both APIs.</summary>
internal sealed class TableDescriber(RouterOptions options, CatalogView catalog)
{
    private const string GlobalTableVersion = "2019.11.21";
    private const string SettingsReplicationMode = "ENABLED_WITH_OVERRIDES";

    /// <summary>DynamoDB omits these members of a DELETING table, and so does --strict-validation over HTTP.</summary>
    public void OmitIfDeleting(TableDetails table)
    {
        if (options.IsStrict && table.TableStatus == TableWords.Of(TableStatus.Deleting))
        {
            table.AttributeDefinitions.Clear();
            table.KeySchema.Clear();
            table.LocalSecondaryIndexes.Clear();
            table.GlobalSecondaryIndexes.Clear();
            table.VectorIndexes.Clear();
            table.CreationDateTimeMs = 0;
        }
    }

    public TableDetails Describe(TableDefinition table, TableCounts counts)
    {
        table = table.AsHere();
        TableReplica[] replicas = [.. table.Global?.VisibleOthers() ?? []];
        bool wasOnDemand = table.BillingMode == BillingMode.PayPerRequest || table.PayPerRequestSinceMs != 0;
        TableDetails details = new()
        {
            AttributeDefinitions = { DefinitionsOf(table) },
            KeySchema = { KeySchemaOf(table.PartitionKey, table.SortKey) },
            TableName = table.Name,
            TableStatus = TableWords.Of(StatusOf(table)),
            CreationDateTimeMs = table.CreatedAtMs,
            ProvisionedThroughput = new ProvisionedThroughputDescription
            {
                LastIncreaseDateTimeMs = table.LastIncreaseAtMs,
                LastDecreaseDateTimeMs = table.LastDecreaseAtMs,
                NumberOfDecreasesToday = table.DecreasesToday,
                ReadCapacityUnits = table.ReadCapacityUnits,
                WriteCapacityUnits = table.WriteCapacityUnits,
            },
            BillingModeSummary = !wasOnDemand ? null : new BillingModeSummary
            {
                BillingMode = TableWords.Of(table.BillingMode),
                LastUpdateToPayPerRequestDateTimeMs = table.PayPerRequestSinceMs,
            },
            OnDemandThroughput = wasOnDemand ? CeilingsOf(table.MaxReadRequestUnits, table.MaxWriteRequestUnits) : null,
            TableSizeBytes = counts.SizeBytes,
            ItemCount = counts.Items,
            TableArn = options.TableArn(table.Name),
            TableId = table.TableUuid,
            LocalSecondaryIndexes = { table.LocalIndexes.Select(index => Describe(table, index, counts)) },
            GlobalSecondaryIndexes = { table.Gsis.Select(index => Describe(table, index, counts)) },
            VectorIndexes = { table.VectorIndexes.Select(index => DescribeVectors(table, index, counts)) },
            StreamSpecification = table.Stream is not { } stream
                ? null
                : new StreamSpecification { StreamEnabled = true, StreamViewType = StreamViews.WordOf(stream.View) },
            LatestStreamLabel = table.LastStreamLabel, // it stays when the stream is disabled
            LatestStreamArn = table.LastStreamLabel is "" ? "" : options.StreamArn(table.Name, table.LastStreamLabel),
            TableClassSummary = ClassOf(table.TableClass),
            SseDescription = DescribeKey(table, table.IsUnconfirmed(SharedSettings.Encryption)),
            DeletionProtectionEnabled = table.DeletionProtection,
            WarmThroughput = Describe(
                WarmUnits.Of(table), table is { Status: TableStatus.Creating, WarmReadUnits: 0, WarmWriteUnits: 0 }),
            GlobalTableVersion = replicas.Length == 0 ? "" : GlobalTableVersion,
            GlobalTableSettingsReplicationMode = replicas.Length == 0 ? "" : SettingsReplicationMode,
            Replicas = { replicas.Select(replica => Describe(table, replica)) },
            RestoreSummary = table is { Status: TableStatus.Creating, Restore: { } origin } ? Describe(origin) : null,
        };
        if (replicas.Length > 0)
        {
            details.DisassociationProtectionEnabled = !table.AllowsDisassociation;
        }

        DescribeOwnership(table, details);
        return details;
    }

    /// <returns>Null if the table has not chosen a key, as with the AWS owned key.</returns>
    public SSEDescription? DescribeKey(TableDefinition table, bool awaitsReplicas = false)
        => table.Encryption is null ? null : new()
        {
            Status = catalog.Current.IsEncrypted() && !awaitsReplicas ? "ENABLED" : "UPDATING",
            SseType = "KMS",
            KmsMasterKeyArn = table.KmsKeyHere() is { Length: > 0 } own
                ? own
                : KmsKeys.ManagedArn(options.Region, options.Account),
        };

    /// <summary>The on-demand limits that are above 0; null if neither is.</summary>
    public static OnDemandThroughput? CeilingsOf(long read, long write) => (read > 0, write > 0) switch
    {
        (true, true) => new OnDemandThroughput { MaxReadRequestUnits = read, MaxWriteRequestUnits = write },
        (true, false) => new OnDemandThroughput { MaxReadRequestUnits = read },
        (false, true) => new OnDemandThroughput { MaxWriteRequestUnits = write },
        _ => null,
    };

    /// <summary>The catalog considers a table ACTIVE while it waits for other regions.</summary>
    private static TableStatus StatusOf(TableDefinition table)
        => table.DisassociatingSinceMs != 0 || (table is { Status: TableStatus.Active, Global.Ownership: { } ownership }
            && (ownership.Successor != 0 || table.Global.Others().Any(static one
                => one.Status is TableReplicaStatus.Creating or TableReplicaStatus.Deleting)))
            ? TableStatus.Updating
            : table.ShownStatus();

    private static void DescribeOwnership(TableDefinition table, TableDetails details)
    {
        if (table.Global?.Ownership is not { } ownership
            || table.Global.Find(ownership.Stretch) is not { Status: not TableReplicaStatus.Removed } stretch)
        {
            return;
        }

        details.MultiRegionConsistency = StrongTables.Strong;
        if (ownership.Witness.Length > 0)
        {
            details.GlobalTableWitnesses.Add(new GlobalTableWitnessDescription
            {
                RegionName = ownership.Witness,
                WitnessStatus = !table.IsStrong() || table.Global.IsDeparting(stretch) ? "DELETING"
                    : ownership.Successor != 0 ? "CREATING"
                    : "ACTIVE",
            });
        }
    }

    private LocalIndexDescription Describe(TableDefinition table, LocalIndexDefinition index, TableCounts counts)
        => new()
        {
            IndexName = index.Name,
            KeySchema = { KeySchemaOf(table.PartitionKey, index.SortKey) },
            Projection = ProjectionOf(index.Projection, index.NonKeyAttributes),
            IndexSizeBytes = counts.OfIndex(index.Id).Bytes,
            ItemCount = counts.OfIndex(index.Id).Items,
            IndexArn = $"{options.TableArn(table.Name)}/index/{index.Name}",
        };

    private GlobalIndexDetails Describe(TableDefinition table, GlobalIndexDefinition index, TableCounts counts)
    {
        GlobalIndexDetails details = new()
        {
            IndexName = index.Name,
            KeySchema = { KeysOf(index.PartitionKey, "HASH"), KeysOf(index.SortKey, "RANGE") },
            Projection = ProjectionOf(index.Projection, index.NonKeyAttributes),
            IndexStatus = TableWords.Of(index.Status),
            ProvisionedThroughput = new ProvisionedThroughputDescription
            {
                LastIncreaseDateTimeMs = index.LastIncreaseAtMs,
                LastDecreaseDateTimeMs = index.LastDecreaseAtMs,
                NumberOfDecreasesToday = index.DecreasesToday,
                ReadCapacityUnits = index.ReadCapacityUnits,
                WriteCapacityUnits = index.WriteCapacityUnits,
            },
            IndexSizeBytes = counts.OfIndex(index.Id).Bytes,
            ItemCount = counts.OfIndex(index.Id).Items,
            IndexArn = $"{options.TableArn(table.Name)}/index/{index.Name}",
            OnDemandThroughput = index.MaxReadRequestUnits + index.MaxWriteRequestUnits == 0 ? null : new()
            {
                // For an index, DynamoDB shows -1 for a limit that was not set.
                MaxReadRequestUnits = index.MaxReadRequestUnits == 0 ? -1 : index.MaxReadRequestUnits,
                MaxWriteRequestUnits = index.MaxWriteRequestUnits == 0 ? -1 : index.MaxWriteRequestUnits,
            },
            WarmThroughput = Describe(
                WarmUnits.Of(table, index),
                index is { Status: IndexStatus.Creating, WarmReadUnits: 0, WarmWriteUnits: 0 }),
        };
        if (index is { Status: IndexStatus.Creating, Backfill: true })
        {
            details.Backfilling = index.Backfilling;
        }

        return details;
    }

    private VectorIndexDescription DescribeVectors(
        TableDefinition table, GlobalIndexDefinition index, TableCounts counts)
    {
        VectorIndex defined = VectorIndexMembers.Of(index);
        VectorIndexDescription description = new()
        {
            IndexName = index.Name,
            SearchSchema = { defined.SearchSchema },
            Projection = defined.Projection,
            VectorAttribute = defined.VectorAttribute,
            Dimensions = defined.Dimensions,
            DistanceFunction = defined.DistanceFunction,
            IndexStatus = TableWords.Of(index.Status),
            IndexSizeBytes = counts.OfIndex(index.Id).Bytes,
            ItemCount = counts.OfIndex(index.Id).Items,
            IndexArn = $"{options.TableArn(table.Name)}/index/{index.Name}",
        };
        if (index is { Status: IndexStatus.Creating, Backfill: true })
        {
            description.Backfilling = index.Backfilling;
        }

        return description;
    }

    /// <summary>The status is always ACTIVE, because nothing has to be prepared for warm throughput.</summary>
    /// <param name="isPending">The owner is CREATING and has no requested values, so DynamoDB shows none.</param>
    private WarmThroughputDescription? Describe(WarmUnits units, bool isPending) => options.IsStrict && isPending
        ? null
        : new() { ReadUnitsPerSecond = units.Read, WriteUnitsPerSecond = units.Write, Status = "ACTIVE" };

    private RestoreSummary Describe(RestoreOrigin origin) => new()
    {
        SourceBackupArn = origin.Backup.Length == 0 ? "" : options.BackupArn(origin.TableName, origin.Backup),
        SourceTableArn = options.TableArn(origin.TableName),
        RestoreDateTimeMs = origin.TimeMs,
        RestoreInProgress = true,
    };

    private ReplicaDetails Describe(TableDefinition table, TableReplica replica) => new()
    {
        RegionName = replica.Region,
        ReplicaStatus =
            TableWords.Of(table.Global.IsDeparting(replica) ? TableReplicaStatus.Deleting : replica.ShownStatus()),
        ReplicaStatusDescription = replica.Problem,
        KmsMasterKeyId = table.Encryption is null ? "" : replica.KmsKey,
        ProvisionedThroughputOverride =
            replica.HasReadCapacityUnits ? new() { ReadCapacityUnits = replica.ReadCapacityUnits } : null,
        OnDemandThroughputOverride =
            replica.HasMaxReadRequestUnits ? new() { MaxReadRequestUnits = replica.MaxReadRequestUnits } : null,
        GlobalSecondaryIndexes =
        {
            table.Gsis.Select(index => Describe(
                replica.Indexes.FirstOrDefault(own => own.Name == index.Name) ?? new() { Name = index.Name })),
        },
        ReplicaTableClassSummary = ClassOf(replica.TableClass),
        GlobalTableSettingsReplicationMode = SettingsReplicationMode,
        WarmThroughput = Describe(WarmUnits.Of(table.AsIn(replica)), isPending: false),
    };

    private static ReplicaGlobalSecondaryIndex Describe(ReplicaIndex index) => new()
    {
        IndexName = index.Name,
        ProvisionedThroughputOverride =
            index.HasReadCapacityUnits ? new() { ReadCapacityUnits = index.ReadCapacityUnits } : null,
        OnDemandThroughputOverride =
            index.HasMaxReadRequestUnits ? new() { MaxReadRequestUnits = index.MaxReadRequestUnits } : null,
    };

    private static TableClassSummary? ClassOf(string name) => name.Length == 0 ? null : new() { TableClass = name };

    private static IEnumerable<AttributeDefinition> DefinitionsOf(TableDefinition table)
        => new[] { table.PartitionKey, table.SortKey }
            .Concat(table.LocalIndexes.Select(static index => index.SortKey))
            .Concat(table.GlobalIndexes.OrderBy(static index => index.Status == IndexStatus.Deleting)
                .SelectMany(static index => index.DefinedAttributes))
            .OfType<KeyAttribute>().DistinctBy(static key => key.Name).Select(static key
                => new AttributeDefinition { AttributeName = key.Name, AttributeType = TableWords.Of(key.Type) });

    private static IEnumerable<KeySchemaElement> KeySchemaOf(KeyAttribute partitionKey, KeyAttribute? sortKey)
        => KeysOf([partitionKey], "HASH").Concat(KeysOf(sortKey is null ? [] : [sortKey], "RANGE"));

    private static IEnumerable<KeySchemaElement> KeysOf(IEnumerable<KeyAttribute> keys, string type)
        => keys.Select(key => new KeySchemaElement { AttributeName = key.Name, KeyType = type });

    private static Projection ProjectionOf(ProjectionType type, IEnumerable<string> nonKeyAttributes)
        => new() { ProjectionType = TableWords.Of(type), NonKeyAttributes = { nonKeyAttributes } };
}
