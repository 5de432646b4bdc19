namespace DynaCluster.Policies.Vocabulary;

/// <summary>The resources and condition keys with which each action is evaluated. Only warnings depend on it.</summary>
internal static class ActionTargets
{
    /// <summary>Shapes of ARNs, in which # is a name, % is any text, and ! and @ are the cluster's region and
    /// account.</summary>
    public const string Table = "arn:aws:dynamodb:#:#:table/#", Stream = Table + "/stream/#", Role = Iam + "role/#";

    private const string Index = Table + "/index/#", Backup = Table + "/backup/#", Iam = "arn:aws:iam::@:";
    private const string GlobalTable = "arn:aws:dynamodb::#:global-table/#", AllTables = "arn:aws:dynamodb:#:#:table/*";

    /// <summary>Each without and with a path.</summary>
    private static readonly string[] s_identities =
    [
        .. from type in (string[])["user", "group", "role", "policy", "oidc-provider"]
           from rest in (string[])["/#", "/#/%"]
           select Iam + type + rest,
    ];

    /// <returns>The shapes of the resources; none if no operation needs the action.</returns>
    public static string[] ResourcesOf(PolicyAction action) => (action.Service, NameOf(action)) switch
    {
        ("dynamodb", var name) => OfDynamoDb(name),
        ("dynacluster", "BeginLoad" or "DescribeLoad" or "Load" or "NoteLoad" or "VerifyTable") => [Table],
        ("dynacluster", "BeginRewind" or "ReadHistory" or "ReadRewind") => [Table],
        ("dynacluster", "HotKeys" or "AccessPatterns") => [Table, Index],
        ("dynacluster", "RecentRequests") => [Table, Index, "*"],
        ("dynacluster", "BeginRestore" or "BeginVerify" or "CancelJob" or "ReadArchive") => [Table, Backup, "*"],
        ("dynacluster", "DiscardHistory") => [Table, Backup, "*"],
        ("dynacluster", "DiscardChanges" or "SetSchedule") => [Table, "*"],
        ("application-autoscaling", var name) when !name.StartsWith("Describe", StringComparison.Ordinal)
            => ["arn:aws:application-autoscaling:!:@:scalable-target/#"],
        ("s3", "ListBucket") => ["arn:aws:s3:::#"],
        ("s3", _) => ["arn:aws:s3:::#/%"],
        ("sts", _) => [Role, Role + "/%"],
        ("iam", _) => s_identities,
        ("kinesis", _) => ["arn:#:kinesis:#:#:stream/#"],
        ("dax", _) => ["arn:aws:dax:!:@:%", Table, Index],
        _ => ["*"],
    };

    public static bool IsOfStreamsOrBackups(PolicyAction action) => action.Service == "dynamodb"
        && NameOf(action) is "DescribeStream" or "GetRecords" or "GetShardIterator" or "ListStreams" or "DeleteBackup"
            or "DescribeBackup" or "ListBackups" or "RestoreTableFromBackup";

    /// <returns>The values that a request can have, with null for an absent key; null if it can have any.</returns>
    public static string?[]? ValuesOf(ConditionName key, PolicyAction action)
    {
        string name = NameOf(action);
        bool isRead = name is "BatchGetItem" or "GetItem" or "PartiQLSelect" or "Query" or "Scan";
        bool isWrite = name is "BatchWriteItem" or "ConditionCheckItem" or "DeleteItem" or "PutItem" or "UpdateItem"
            || name.StartsWith("PartiQL", StringComparison.Ordinal);
        static string?[]? If(bool isPresent, params string[] values)
            => !isPresent ? [null] : values.Length > 0 ? [null, .. values] : null;
        return key switch
        {
            ConditionName.LeadingKeys => If((isRead || isWrite) && name != "Scan"),
            <= ConditionName.FourthPartitionKeyValues => If(name is "Query" or "PartiQLSelect"),
            ConditionName.Attributes => If(isRead || isWrite),
            ConditionName.Select
                => If(isRead, "ALL_ATTRIBUTES", "ALL_PROJECTED_ATTRIBUTES", "SPECIFIC_ATTRIBUTES", "COUNT"),
            ConditionName.ReturnValues => If(isWrite, "NONE", "ALL_OLD", "ALL_NEW", "UPDATED_OLD", "UPDATED_NEW"),
            ConditionName.ReturnConsumedCapacity => If(isRead || isWrite, "NONE", "TOTAL", "INDEXES"),
            ConditionName.FullTableScan => If(name.StartsWith("PartiQL", StringComparison.Ordinal), "true", "false"),
            ConditionName.ConditionCheck => If(name == "PartiQLSelect", "true"),
            ConditionName.EnclosingOperation
                => If(isRead || isWrite, "TransactGetItems", "TransactWriteItems", "ExecuteTransaction"),
            ConditionName.PrincipalIsAwsService or ConditionName.ViaAwsService => ["false"],
            ConditionName.MultiFactorAuthPresent => [null, "false"],
            ConditionName.PrincipalType => ["Account", "AssumedRole", "User"],
            ConditionName.ResourceTag => If(
                action.Service is not ("s3" or "kinesis") && ResourcesOf(action) is not ["*" or AllTables]),
            ConditionName.RequestTag or ConditionName.TagKeys => If(action.Service is "sts" or "iam"
                || (action.Service == "dynamodb" && name is "CreateTable" or "ImportTable" or "PutResourcePolicy"
                    or "TagResource" or "UntagResource" or "UpdateTable")),
            ConditionName.ExternalId or ConditionName.RoleSessionName => If(action.Service == "sts"),
            ConditionName.BucketPrefix => If(name == "ListBucket"),
            ConditionName.ScalingNamespace => [action.Service == "application-autoscaling" ? "dynamodb" : null],
            ConditionName.Foreign => If(action.IsDenyOnly),
            _ => null,
        };
    }

    private static string NameOf(PolicyAction action) => action.Name[(action.Service.Length + 1)..];

    private static string[] OfDynamoDb(string name) => name switch
    {
        "AssociateTableReplica" or "CreateGlobalTableWitness" or "DeleteGlobalTableWitness" or "GetAbacStatus"
            or "DescribeReservedCapacity" or "DescribeReservedCapacityOfferings" or "InjectError"
            or "PurchaseReservedCapacityOfferings" or "ReadDataForReplication" or "ReplicateSettings"
            or "RestoreTableFromAwsBackup" or "StartAwsBackupJob" or "UpdateAbacStatus"
            or "UpdateGlobalTableVersion" or "WriteDataForReplication" => [],
        "DescribeEndpoints" or "DescribeLimits" or "ListGlobalTables" => ["*"],
        "ListTables" => [AllTables],
        "SearchVectors" => [Index],
        "Query" or "Scan" or "PartiQLSelect" or "DescribeContributorInsights" or "UpdateContributorInsights"
            => [Table, Index],
        "UpdateTable" => [Table, Index, Stream],
        "DescribeStream" or "GetRecords" or "GetShardIterator" or "ListStreams" => [Stream],
        "DeleteResourcePolicy" or "GetResourcePolicy" or "PutResourcePolicy" or "ListTagsOfResource" or "TagResource"
            or "UntagResource" => [Table, Stream],
        "DeleteBackup" or "DescribeBackup" or "ListBackups" => [Backup],
        "RestoreTableFromBackup" => [Backup, Table],
        "ExportTableToPointInTime" => [Table, Table + "/export/#"],
        "DescribeExport" => [Table + "/export/#"],
        "DescribeImport" => [Table + "/import/#"],
        _ when name.Contains("GlobalTable", StringComparison.Ordinal) => [Table, GlobalTable],
        _ => [Table],
    };
}
