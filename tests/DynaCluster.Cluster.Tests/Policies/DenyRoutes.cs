namespace DynaCluster.Cluster.Tests.Policies;

/// <summary>For each operation, the requests with which it reaches a table or a resource below it. A word after $ is
/// replaced with the name or ARN of that resource.</summary>
internal static class DenyRoutes
{
    /// <summary>They assume roles, or manage identities, keys or regions, or only regions call them.</summary>
    public const string Privileged = """
        AssumeRole CreateKey DisableKey EnableKey DeleteKey ChangeAccess RequireCredentials RotateKeyring
        ExportIdentities ImportIdentities RestoreIdentities RotateDataKeys TakeOverArchive AddRegion RemoveRegion
        RejoinRegion InviteRegion AcceptInvitation Hello Deliver Sync Digest Claims Versions ReplicaPolicy Forward
        CallGateway PromoteTable DiscardTable AssumeRoleWithWebIdentity
        """;

    /// <summary>They concern the cluster, the caller or a bulk operation, and name no table. DaxDenyTests covers the
    /// last four.</summary>
    public const string Unrelated = """
        RemoveNode TransferLeadership ReleaseTransaction BeginTask CancelTask ReplaceArchive SetThroughputMode
        ConfirmNode RetireCluster GetCallerIdentity GetSessionToken DescribeKey ServerReflectionInfo
        SetLogLevel SetDefaultProtection ResetPatterns
        DescribeBulkOperation CancelBulkOperation Endpoints DefineKeySchema DefineAttributeList DefineAttributeListId
        """;

    /// <summary>They show names, settings and counts of all tables, but must show nothing of their items.</summary>
    public const string Listings = """
        ListBulkOperations InspectNodes ExamineCluster RecentRequests
        ListTables ListGlobalTables DescribeEndpoints DescribeLimits DescribePartitions DescribeScalableTargets
        DescribeScalingActivities DescribeScalingPolicies DescribeScheduledActions ClusterStatus MetricHistory
        VerifyGroup ListTransactions EncryptionStatus RegionStatus ArchiveStatus ListJobs ListLostClusters
        CapacityStatus Usage HeatMap ListKeys ListAccess CheckAccess AuthReport CheckPermission
        """;

    public const string Scaled = """
        `ServiceNamespace`:`dynamodb`,`ResourceId`:`table/$name/index/by-v`,`MinCapacity`:1,`MaxCapacity`:9,
        `ScalableDimension`:`dynamodb:index:ReadCapacityUnits`
        """;

    private const string Named = "`TableName`:`$name`", Indexed = $"{Named},`IndexName`:`by-v`";
    private const string Key = "{`pk`:{`S`:`a`}}", Keyed = $"{Named},`Key`:{Key}";
    private const string Value = "`ExpressionAttributeValues`:{`:k`:{`S`:`a`}}";
    private const string Select = "`Statement`:`SELECT * FROM $name WHERE pk = 'a'`";
    private const string Tags = "`Tags`:[{`Key`:`class`,`Value`:`open`}],`TagKeys`:[`class`]";
    private const string OnArn =
        "PutResourcePolicy GetResourcePolicy DeleteResourcePolicy TagResource UntagResource ListTagsOfResource";

    /// <summary>Besides the kinds that it lists, each request reaches the table, unless they include "alone".
    /// </summary>
    public static (string Operations, string Kinds, string Members)[] All { get; } =
    [
        ("GetItem UpdateItem DeleteItem ReadHistory", "", Keyed),
        ("PutItem", "", $"{Named},`Item`:{Key}"),
        ("Query", "", $"{Named},`KeyConditionExpression`:`pk = :k`,{Value}"),
        ("Query", "index", $"{Indexed},`KeyConditionExpression`:`v = :k`,{Value}"),
        ("Scan DescribeContributorInsights UpdateContributorInsights", "index", Indexed),
        ("SearchVectors", "index", $"{Indexed},`TopK`:1,`SearchVector`:[]"),
        ("BatchGetItem", "", $"`RequestItems`:{{`$name`:{{`Keys`:[{Key}]}}}}"),
        ("BatchWriteItem", "", $"`RequestItems`:{{`$name`:[{{`PutRequest`:{{`Item`:{Key}}}}}]}}"),
        ("TransactGetItems", "", $"`TransactItems`:[{{`Get`:{{{Keyed}}}}}]"),
        ("TransactWriteItems", "", $"`TransactItems`:[{{`Delete`:{{{Keyed}}}}}]"),
        ("ExecuteStatement ExplainStatement", "", Select),
        ("ExecuteStatement", "index", "`Statement`:`SELECT * FROM $name.\\`by-v\\``"),
        ("BatchExecuteStatement", "", $"`Statements`:[{{{Select}}}]"),
        ("ExecuteTransaction", "", $"`TransactStatements`:[{{{Select}}}]"),
        ("""
            Scan Load CreateTable DescribeTable UpdateTable DeleteTable DescribeTimeToLive UpdateTimeToLive CreateBackup
            DescribeContinuousBackups UpdateContinuousBackups ListBackups ListStreams ListContributorInsights
            DescribeTableReplicaAutoScaling UpdateTableReplicaAutoScaling DescribeKinesisStreamingDestination
            EnableKinesisStreamingDestination UpdateKinesisStreamingDestination DisableKinesisStreamingDestination
            SetSchedule
            """, "", Named),
        ("UpdateTable", "index", $"{Named},`GlobalSecondaryIndexUpdates`:[{{`Delete`:{{`IndexName`:`by-v`}}}}]"),
        ("UpdateTable", "stream", $"{Named},`StreamSpecification`:{{`StreamEnabled`:false}}"),
        (OnArn, "", $"`ResourceArn`:`$table`,{Tags}"),
        (OnArn, "stream", $"`ResourceArn`:`$stream`,{Tags}"),
        ("DescribeStream GetShardIterator", "stream",
            "`StreamArn`:`$stream`,`ShardId`:`shardId-00000000000000000001-00000001`,`ShardIteratorType`:`LATEST`"),
        ("GetRecords", "stream", "`ShardIterator`:`$iterator`"),
        ("DescribeBackup DeleteBackup RestoreTableFromBackup", "backup",
            "`BackupArn`:`$backup`,`TargetTableName`:`new`"),
        ("ReadArchive BeginVerify", "backup", "`Backup`:{$job}"),
        ("ReadArchive", "backup", "`Backup`:{$job},`Timeline`:`$timeline`"),
        ("BeginRestore", "backup", "`Source`:{`Backup`:{$job}},`TargetName`:`new`"),
        ("CancelJob DiscardHistory", "backup", "$job"),
        ("DiscardChanges", "", $"`Consumer`:`CHANGE_CONSUMER_KINESIS`,{Named}"),
        ("SetSchedule", "backup", $"{Named},`Schedule`:{{`IntervalMs`:60000,`Keep`:1}}"),
        ("ReadArchive BeginRewind ReadRewind", "", Named),
        ("BeginAimedRewind ReadAimedRewind", "", $"`Window`:{{{Named}}}"),
        ("BeginRestore", "", $"`Source`:{{{Named}}},`TargetName`:`new`"),
        ("BeginVerify", "", "`LiveTable`:`$name`"),
        ("RestoreTableToPointInTime", "", "`SourceTableName`:`$name`,`TargetTableName`:`new`"),
        ("ExportTableToPointInTime ListExports ListImports", "", "`TableArn`:`$table`,`S3Bucket`:`exports`"),
        ("DescribeExport", "export", "`ExportArn`:`$export`"),
        ("StartBulkPutItems", "", Named),
        ("ImportTable", "", $"`TableCreationParameters`:{{{Named}}}"),
        ("BeginLoad", "", $"`Table`:{{{Named}}}"),
        ("NoteLoad", "", "`Note`:{`Job`:1}"),
        ("DescribeImport DescribeLoad", "import", "`ImportArn`:`$import`,`Name`:`$name`"),
        ("VerifyTable AccessPatterns", "", "`table`:`$name`"),
        ("HotKeys", "index", "`table`:`$name`"),
        ("HotKeys", "index", ""),
        ("CreateGlobalTable DescribeGlobalTable DescribeGlobalTableSettings UpdateGlobalTable "
            + "UpdateGlobalTableSettings", "global", """
            `GlobalTableName`:`$name`,`GlobalTableBillingMode`:`PAY_PER_REQUEST`,
            `ReplicationGroup`:[{`RegionName`:`eu-west-1`}],`ReplicaUpdates`:[{`Create`:{`RegionName`:`eu-west-1`}}]
            """),
        ("UpdateTable", "replica", $"{Named},`ReplicaUpdates`:[{{`Create`:{{`RegionName`:`eu-west-1`}}}}]"),
        ("UpdateTable", "replica", $"{Named},`ReplicaUpdates`:[{{`Delete`:{{`RegionName`:`eu-west-1`}}}}]"),
        ("aas:RegisterScalableTarget aas:DeregisterScalableTarget", "target index", Scaled),
        ("aas:PutScalingPolicy aas:DeleteScalingPolicy aas:PutScheduledAction aas:DeleteScheduledAction", "target",
            Scaled),
        ("aas:TagResource aas:UntagResource", "target index", "`ResourceARN`:`$target`,`TagKeys`:[`class`]"),
        ("aas:ListTagsForResource", "target alone", "`ResourceARN`:`$target`"),
    ];

    public static string[] Words(string text) => text.Split((char[])[' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
}
