using System.Collections.Frozen;

namespace DynaCluster.Policies.Vocabulary;

/// <summary>An action that policies can allow or deny. There is one instance for each action.</summary>
public sealed class PolicyAction
{
    /// <summary>The actions of DynamoDB's Service Authorization Reference, with or without an operation here.</summary>
    private const string DynamoDbNames = """
        AssociateTableReplica BatchGetItem BatchWriteItem BulkPutItems CancelBulkOperation ConditionCheckItem
        CreateBackup CreateGlobalTable CreateGlobalTableWitness CreateTable CreateTableReplica DeleteBackup
        DeleteGlobalTableWitness DeleteItem DeleteResourcePolicy DeleteTable DeleteTableReplica DescribeBackup
        DescribeBulkOperation DescribeContinuousBackups DescribeContributorInsights DescribeEndpoints DescribeExport
        DescribeGlobalTable DescribeGlobalTableSettings DescribeImport DescribeKinesisStreamingDestination
        DescribeLimits DescribeReservedCapacity DescribeReservedCapacityOfferings DescribeStream DescribeTable
        DescribeTableReplicaAutoScaling DescribeTimeToLive DisableKinesisStreamingDestination DisassociateTableReplica
        EnableKinesisStreamingDestination ExportTableToPointInTime GetAbacStatus GetItem GetRecords GetResourcePolicy
        GetShardIterator ImportTable InjectError ListBackups ListBulkOperations ListContributorInsights ListExports
        ListGlobalTables ListImports ListStreams ListTables ListTagsOfResource PartiQLDelete PartiQLInsert PartiQLSelect
        PartiQLUpdate PurchaseReservedCapacityOfferings PutItem PutResourcePolicy Query ReadDataForReplication
        ReplicateSettings RestoreTableFromAwsBackup RestoreTableFromBackup RestoreTableToPointInTime Scan SearchVectors
        StartAwsBackupJob StartBulkOperation TagResource UntagResource UpdateAbacStatus UpdateContinuousBackups
        UpdateContributorInsights UpdateGlobalTable UpdateGlobalTableSettings UpdateGlobalTableVersion UpdateItem
        UpdateKinesisStreamingDestination UpdateTable UpdateTableReplicaAutoScaling UpdateTimeToLive
        WriteDataForReplication
        """;

    private const string OperatorNames = """
        AcceptInvitation AccessPatterns AddRegion ArchiveStatus AuthReport BeginLoad BeginRestore BeginRewind BeginTask
        BeginVerify CancelJob CancelTask CapacityStatus ChangeAccess CheckAccess ClusterStatus ConfirmNode CreateKey
        DeleteKey DescribeLoad DisableKey DiscardChanges DiscardHistory DiscardTable EnableKey EncryptionStatus
        ExportIdentities HeatMap HotKeys
        ImportIdentities InspectNodes InviteRegion ListAccess ListJobs ListKeys ListLostClusters ListTransactions Load
        MetricHistory NoteLoad PromoteTable ReadArchive ReadHistory ReadRewind RecentRequests RegionStatus RejoinRegion
        ReleaseTransaction RemoveNode RemoveRegion ReplaceArchive RequireCredentials ResetPatterns RetireCluster
        RotateDataKeys RotateKeyring ServerReflectionInfo SetDefaultProtection SetLogLevel SetSchedule SetThroughputMode
        TransferLeadership Usage VerifyGroup VerifyTable
        """;

    private const string ScalingNames = """
        DeleteScalingPolicy DeleteScheduledAction DeregisterScalableTarget DescribeScalableTargets
        DescribeScalingActivities DescribeScalingPolicies DescribeScheduledActions ListTagsForResource PutScalingPolicy
        PutScheduledAction RegisterScalableTarget TagResource UntagResource
        """;

    /// <summary>IAM's writes to users, keys, groups, roles, policies and providers.</summary>
    private const string IamNames = """
        AddUserToGroup AttachGroupPolicy AttachRolePolicy AttachUserPolicy CreateAccessKey CreateGroup CreatePolicy
        CreatePolicyVersion CreateRole CreateUser DeleteAccessKey DeleteGroup DeleteGroupPolicy DeletePolicy
        DeletePolicyVersion DeleteRole DeleteRolePermissionsBoundary DeleteRolePolicy DeleteUser
        DeleteUserPermissionsBoundary DeleteUserPolicy DetachGroupPolicy DetachRolePolicy DetachUserPolicy
        PutGroupPolicy PutRolePermissionsBoundary PutRolePolicy PutUserPermissionsBoundary PutUserPolicy
        RemoveUserFromGroup SetDefaultPolicyVersion TagPolicy TagRole TagUser UntagPolicy UntagRole UntagUser
        UpdateAccessKey UpdateAssumeRolePolicy UpdateRole UpdateRoleDescription
        AddClientIDToOpenIDConnectProvider CreateOpenIDConnectProvider DeleteOpenIDConnectProvider
        RemoveClientIDFromOpenIDConnectProvider TagOpenIDConnectProvider UntagOpenIDConnectProvider
        UpdateOpenIDConnectProviderThumbprint
        """;

    /// <summary>The actions of the IAM API that change nothing here.</summary>
    private const string IamReadNames = """
        DeleteLoginProfile GetAccessKeyLastUsed GetGroup GetGroupPolicy GetOpenIDConnectProvider GetPolicy
        GetPolicyVersion GetRole GetRolePolicy GetUser GetUserPolicy ListAccessKeys ListAttachedGroupPolicies
        ListAttachedRolePolicies ListAttachedUserPolicies ListEntitiesForPolicy ListGroupPolicies ListGroups
        ListGroupsForUser ListInstanceProfilesForRole ListMFADevices ListOpenIDConnectProviderTags
        ListOpenIDConnectProviders ListPolicies ListPolicyTags ListPolicyVersions ListRolePolicies ListRoleTags
        ListRoles ListSSHPublicKeys ListServiceSpecificCredentials ListSigningCertificates ListUserPolicies
        ListUserTags ListUsers ListVirtualMFADevices
        """;

    /// <summary>A new action needs a feature level, because a version that lacks it treats a policy which denies it as
    /// a Deny of everything.</summary>
    private static readonly FrozenDictionary<string, PolicyAction> s_byName = new (string Id, string All)[]
    {
        ("dynamodb", DynamoDbNames), ("dynacluster", OperatorNames), ("s3", "GetObject ListBucket PutObject"),
        ("sts", "AssumeRole AssumeRoleWithWebIdentity TagSession"), ("application-autoscaling", ScalingNames),
        ("iam", IamNames), ("iam", IamReadNames),
        ("kinesis", "DescribeStream DescribeStreamSummary PutRecord PutRecords"),
        ("dax", "BatchGetItem BatchWriteItem ConditionCheckItem DeleteItem GetItem PutItem Query Scan UpdateItem"),
    }.SelectMany(static service => Words(service.All).Select(name => new PolicyAction(service.Id, name)))
        .ToFrozenDictionary(static action => action.Name, StringComparer.OrdinalIgnoreCase);

    private PolicyAction(string service, string name)
        => (Service, Name, IsDenyOnly) = (service, $"{service}:{name}", service is "iam" or "kinesis" or "dax");

    /// <summary>The actions that * and NotAction stand for.</summary>
    public static IReadOnlyList<PolicyAction> All { get; } = [.. s_byName.Values.Where(static one => !one.IsDenyOnly)];

    /// <summary>The other actions, by service, each in the order of their names.</summary>
    public static ILookup<string, PolicyAction> DenyOnly { get; } = s_byName.Values.Where(static one => one.IsDenyOnly)
        .OrderBy(static one => one.Name, StringComparer.Ordinal).ToLookup(static one => one.Service);

    /// <summary>In the order of their names.</summary>
    public static IReadOnlyList<PolicyAction> IamWrites { get; } =
        [.. DenyOnly["iam"].Intersect(Words(IamNames).Select(static name => Of("iam:" + name)))];

    public static PolicyAction AssumeWithWebIdentity { get; } = Of("sts:AssumeRoleWithWebIdentity");

    /// <summary>No request needs an Allow of it. Only a Deny whose Action names its service applies to it.</summary>
    public bool IsDenyOnly { get; }

    /// <summary>Whether a Deny of any of IAM's writes denies this action too, because it can do their work.</summary>
    public bool ChangesIdentities => Name is "dynacluster:ChangeAccess" or "dynacluster:CreateKey"
        or "dynacluster:DeleteKey" or "dynacluster:DisableKey" or "dynacluster:EnableKey"
        or "dynacluster:ExportIdentities" or "dynacluster:ImportIdentities" or "dynacluster:RotateKeyring";

    /// <summary>Whether a Deny of Scan on the table denies this action too.</summary>
    public bool CopiesItems => Name is "dynamodb:RestoreTableFromBackup" or "dynamodb:RestoreTableToPointInTime"
        or "dynacluster:BeginRestore" or "dynacluster:ReadArchive" or "dynacluster:VerifyTable"
        or "dynacluster:HotKeys" or "dynacluster:ReadRewind" or "dynacluster:AccessPatterns";

    /// <summary>A search reads any item of its index, and has no keys or attributes that a condition could test.
    /// </summary>
    public bool IsSearch => Name == "dynamodb:SearchVectors";

    public string Service { get; }

    /// <summary>With its service, as in dynamodb:PutItem.</summary>
    public string Name { get; }

    /// <summary>Ignores case. Returns null if there is no such action.</summary>
    public static PolicyAction? Find(string name) => s_byName.GetValueOrDefault(name);

    /// <summary>For names in the source code.</summary>
    /// <param name="name">The service dynamodb may be left out.</param>
    public static PolicyAction Of(string name) => s_byName[name.Contains(':') ? name : "dynamodb:" + name];

    public override string ToString() => Name;

    private static string[] Words(string names)
        => names.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
}
