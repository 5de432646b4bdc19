using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;

namespace DynaCluster.Router.Recovery;

/// <summary>Describes backup jobs as DynamoDB's backups.</summary>
internal static class BackupDescriber
{
    /// <summary>The backup has failed or was deleted.</summary>
    public static bool IsDeleted(Job backup) => backup.Phase is JobPhase.Cleaning or JobPhase.Failed;

    public static BackupDetails DetailsOf(Job backup, RouterOptions options) => new()
    {
        BackupArn = JobArns.Of(backup, options),
        BackupName = backup.Backup.Name,
        BackupSizeBytes = backup.IsActive ? backup.ExpectedBytes : backup.Bytes,
        BackupStatus = IsDeleted(backup) ? "DELETED" : backup.IsActive ? "CREATING" : "AVAILABLE",
        BackupType = backup.Backup.IsSystem ? "SYSTEM" : "USER",
        BackupCreationDateTimeMs = backup.Time == 0 ? backup.Id.CreatedAtMs : HybridTime.Milliseconds(backup.Time),
        BackupExpiryDateTimeMs = backup.Backup.ExpiresAtMs,
    };

    public static BackupSummary Summarize(Job backup, RouterOptions options)
    {
        BackupDetails details = DetailsOf(backup, options);
        return new BackupSummary
        {
            TableName = backup.Table.Name,
            TableId = backup.Table.TableUuid,
            TableArn = options.TableArn(backup.Table.Name),
            BackupArn = details.BackupArn,
            BackupName = details.BackupName,
            BackupCreationDateTimeMs = details.BackupCreationDateTimeMs,
            BackupExpiryDateTimeMs = details.BackupExpiryDateTimeMs,
            BackupStatus = details.BackupStatus,
            BackupType = details.BackupType,
            BackupSizeBytes = details.BackupSizeBytes,
        };
    }

    public static BackupDescription Describe(Job backup, RouterContext context)
    {
        RouterOptions options = context.Options;
        TableDescriber describer = new(options, context.Catalog);
        BackupDetails details = DetailsOf(backup, options);
        TableDefinition source = backup.Table;
        TableDetails table = describer.Describe(RecoveryFacts.DraftOf(source, source.Name), new TableCounts());
        return new BackupDescription
        {
            BackupDetails = details,
            SourceTableDetails = new SourceTableDetails
            {
                TableName = source.Name,
                TableId = source.TableUuid,
                TableArn = table.TableArn,
                TableSizeBytes = details.BackupSizeBytes,
                KeySchema = { table.KeySchema },
                TableCreationDateTimeMs = source.CreatedAtMs,
                ProvisionedThroughput = UnitsOf(table.ProvisionedThroughput),
                OnDemandThroughput = table.OnDemandThroughput,
                ItemCount = backup.Items,
                BillingMode = TableWords.Of(source.BillingMode),
            },
            SourceTableFeatureDetails = new(FeaturesOf(source, table))
            {
                SseDescription = describer.DescribeKey(source),
            },
        };
    }

    private static SourceTableFeatureDetails FeaturesOf(TableDefinition source, TableDetails table) => new()
    {
        LocalSecondaryIndexes =
        {
            table.LocalSecondaryIndexes.Select(static index => new LocalSecondaryIndex
            {
                IndexName = index.IndexName,
                KeySchema = { index.KeySchema },
                Projection = index.Projection,
            }),
        },
        GlobalSecondaryIndexes =
        {
            table.GlobalSecondaryIndexes.Select(static index => new GlobalSecondaryIndex
            {
                IndexName = index.IndexName,
                KeySchema = { index.KeySchema },
                Projection = index.Projection,
                ProvisionedThroughput = UnitsOf(index.ProvisionedThroughput),
                OnDemandThroughput = index.OnDemandThroughput,
            }),
        },
        VectorIndexes =
        {
            source.VectorIndexes.Where(static index => index.Status != IndexStatus.Deleting)
                .Select(VectorIndexMembers.Of),
        },
        StreamDescription = source.Stream is { } stream
            ? new StreamSpecification { StreamEnabled = true, StreamViewType = StreamViews.WordOf(stream.View) }
            : null,
        TimeToLiveDescription = source.Ttl is { Status: not (TtlStatus.Unspecified or TtlStatus.Disabled) } ttl
            ? new TimeToLiveDescription { TimeToLiveStatus = TableWords.Of(ttl.Status), AttributeName = ttl.Attribute }
            : null,
    };

    private static ProvisionedThroughput UnitsOf(ProvisionedThroughputDescription units)
        => new() { ReadCapacityUnits = units.ReadCapacityUnits, WriteCapacityUnits = units.WriteCapacityUnits };
}
