using System.Collections.Frozen;

namespace DynaCluster.Policies.Vocabulary;

/// <summary>An action that policies can allow or deny. There is one instance for each action.</summary>
public sealed class PolicyAction
{
    /// <summary>The actions of DynamoDB's Service Authorization Reference, with or without an operation here.</summary>
    private const string DynamoDbNames = """
        AssociateTableReplica BatchGetItem BatchWriteItem ConditionCheckItem CreateBackup CreateGlobalTable
        CreateGlobalTableWitness CreateTable CreateTableReplica DeleteBackup DeleteGlobalTableWitness DeleteItem
        DeleteResourcePolicy DeleteTable DeleteTableReplica DescribeBackup DescribeContinuousBackups
        DescribeContributorInsights DescribeEndpoints DescribeExport DescribeGlobalTable DescribeGlobalTableSettings
        DescribeImport DescribeKinesisStreamingDestination DescribeLimits DescribeReservedCapacity
        DescribeReservedCapacityOfferings DescribeStream DescribeTable DescribeTableReplicaAutoScaling
        DescribeTimeToLive DisableKinesisStreamingDestination EnableKinesisStreamingDestination
        ExportTableToPointInTime GetAbacStatus GetItem GetRecords GetResourcePolicy GetShardIterator ImportTable
        InjectError ListBackups ListContributorInsights ListExports ListGlobalTables ListImports ListStreams ListTables
        ListTagsOfResource PartiQLDelete PartiQLInsert PartiQLSelect PartiQLUpdate PurchaseReservedCapacityOfferings
        PutItem PutResourcePolicy Query ReadDataForReplication ReplicateSettings RestoreTableFromAwsBackup
        RestoreTableFromBackup RestoreTableToPointInTime Scan SearchVectors StartAwsBackupJob TagResource UntagResource
        UpdateAbacStatus UpdateContinuousBackups UpdateContributorInsights UpdateGlobalTable UpdateGlobalTableSettings
        UpdateGlobalTableVersion UpdateItem UpdateKinesisStreamingDestination UpdateTable UpdateTableReplicaAutoScaling
        UpdateTimeToLive WriteDataForReplication
        """;

    private const string OperatorNames = """
        AcceptInvitation AddRegion ArchiveStatus AuthReport BeginLoad BeginRestore BeginVerify CancelJob ChangeAccess
        CheckAccess ClusterStatus CreateKey DeleteKey DescribeLoad DisableKey EnableKey ExportIdentities
        ImportIdentities InviteRegion ListAccess ListJobs ListKeys ListLostClusters ListTransactions Load MetricHistory
        NoteLoad ReadArchive RegionStatus ReleaseTransaction RemoveNode RemoveRegion ReplaceArchive RequireCredentials
        RotateKeyring ServerReflectionInfo SetSchedule TransferLeadership VerifyGroup VerifyTable
        """;

    private const string ScalingNames = """
        DeleteScalingPolicy DeleteScheduledAction DeregisterScalableTarget DescribeScalableTargets
        DescribeScalingActivities DescribeScalingPolicies DescribeScheduledActions ListTagsForResource PutScalingPolicy
        PutScheduledAction RegisterScalableTarget TagResource UntagResource
        """;

    private static readonly FrozenDictionary<string, PolicyAction> s_byName = new (string Id, string All, uint Level)[]
    {
        ("dynamodb", DynamoDbNames, 0), ("dynacluster", OperatorNames, 0), ("s3", "GetObject ListBucket PutObject", 0),
        ("sts", "AssumeRole TagSession", 0), ("application-autoscaling", ScalingNames, 0),
        ("dynacluster", "CapacityStatus HeatMap HotKeys SetThroughputMode Usage", 7),
        ("dynacluster", "EncryptionStatus RotateDataKeys", 8),
        ("dynacluster", "BeginTask CancelTask", 11),
    }.SelectMany(static service => service.All.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .Select(name => new PolicyAction(service.Id, name) { Level = service.Level }))
        .ToFrozenDictionary(static action => action.Name, StringComparer.OrdinalIgnoreCase);

    private PolicyAction(string service, string name) => (Service, Name) = (service, $"{service}:{name}");

    public static IReadOnlyList<PolicyAction> All => s_byName.Values;

    public string Service { get; }

    /// <summary>With its service, as in dynamodb:PutItem.</summary>
    public string Name { get; }

    /// <summary>Versions below this feature level cannot compile a policy that names the action.</summary>
    public uint Level { get; private init; }

    /// <summary>Ignores case. Returns null if there is no such action.</summary>
    public static PolicyAction? Find(string name) => s_byName.GetValueOrDefault(name);

    /// <summary>For names in the source code.</summary>
    /// <param name="name">The service dynamodb may be left out.</param>
    public static PolicyAction Of(string name) => s_byName[name.Contains(':') ? name : "dynamodb:" + name];

    public override string ToString() => Name;
}
