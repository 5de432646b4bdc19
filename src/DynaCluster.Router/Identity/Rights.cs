using System.Collections.Frozen;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Router.AutoScaling;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;
using DynaCluster.Telemetry.Audit;

namespace DynaCluster.Router.Identity;

/// <summary>The permit of each operation and gRPC method. Anything that is not listed cannot be called.</summary>
public static class Rights
{
    /// <summary>Precedes the name of an operator's method in the HTTP API.</summary>
    internal const string OperatorPrefix = "DynaCluster.";

    /// <summary>Precedes the name of an action of the Security Token Service.</summary>
    internal const string StsPrefix = "sts:";

    /// <summary>Precedes the name of a DAX method that DynamoDB does not have.</summary>
    internal const string DaxPrefix = "dax:";

    private const string Package = "/dynacluster.v1.";
    private const string PartiQlActions = "PartiQLSelect PartiQLInsert PartiQLUpdate PartiQLDelete";

    private static readonly FrozenDictionary<string, Permit> s_all = DynamoDbPermits()
        .SelectMany(static permit => Keys(permit, "", Package + "Items/"))
        .Concat(ScalingPermits().SelectMany(static permit => Keys(permit, ScalingOperation.Prefix)))
        .Append(KeyValuePair.Create(DescribeKeyOperation.Target, DescribeKeyPermit()))
        .Concat(OperatorPermits()).ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>By the name of an operation, or the path of a gRPC method.</summary>
    public static IReadOnlyDictionary<string, Permit> All => s_all;

    /// <inheritdoc cref="All"/>
    public static Permit? Find(string name) => s_all.GetValueOrDefault(name);

    private static IEnumerable<Permit> DynamoDbPermits()
    {
        Permit read = new("dynamodb", "", [], PermitScope.Resource, AuditCategory.Read) { IsReadOnly = true };
        Permit change = read with { Category = AuditCategory.Change, IsReadOnly = false };
        Permit dataRead = read with { Category = AuditCategory.Data };
        Permit dataWrite = dataRead with { IsReadOnly = false };
        Permit statements = dataWrite with { Actions = Actions(PartiQlActions), IsOfStatements = true };
        return
        [
            .. Named(read with { Scope = PermitScope.Cluster }, "DescribeEndpoints DescribeLimits ListGlobalTables"),
            .. Named(read with { Scope = PermitScope.AllTables }, "ListTables"),
            .. Named(read with { Scope = PermitScope.Open }, "DescribePartitions"),
            .. Named(
                read,
                "DescribeBackup DescribeContinuousBackups DescribeContributorInsights DescribeExport "
                + "DescribeGlobalTable DescribeGlobalTableSettings DescribeImport DescribeKinesisStreamingDestination "
                + "DescribeStream DescribeTable DescribeTableReplicaAutoScaling DescribeTimeToLive GetResourcePolicy "
                + "ListBackups ListContributorInsights ListExports ListImports ListStreams ListTagsOfResource"),
            .. Named(
                change,
                "CreateBackup CreateGlobalTable CreateTable DeleteBackup DeleteResourcePolicy DeleteTable "
                + "DisableKinesisStreamingDestination EnableKinesisStreamingDestination ExportTableToPointInTime "
                + "ImportTable PutResourcePolicy RestoreTableFromBackup RestoreTableToPointInTime TagResource "
                + "UntagResource UpdateContinuousBackups UpdateContributorInsights UpdateGlobalTable "
                + "UpdateGlobalTableSettings UpdateKinesisStreamingDestination UpdateTable "
                + "UpdateTableReplicaAutoScaling UpdateTimeToLive"),
            .. Named(dataRead, "BatchGetItem GetItem GetRecords GetShardIterator Query Scan"),
            .. Named(dataWrite, "BatchWriteItem DeleteItem PutItem UpdateItem"),
            .. Named(dataRead with { Actions = Actions("GetItem"), IsTransaction = true }, "TransactGetItems"),
            .. Named(
                dataWrite with
                {
                    Actions = Actions("PutItem UpdateItem DeleteItem ConditionCheckItem"),
                    IsTransaction = true,
                },
                "TransactWriteItems"),
            .. Named(statements, "ExecuteStatement BatchExecuteStatement"),
            .. Named(statements with { IsTransaction = true }, "ExecuteTransaction"),
        ];
    }

    /// <summary>It reveals only names that the operator has configured, so any authenticated caller may ask.</summary>
    private static Permit DescribeKeyPermit()
        => new(DescribeKeyOperation.Service, "DescribeKey", [], PermitScope.Open, AuditCategory.Read)
        {
            IsReadOnly = true,
        };

    private static IEnumerable<Permit> ScalingPermits()
    {
        Permit read =
            new(ScalingOperation.Service, "", [], PermitScope.Cluster, AuditCategory.Read) { IsReadOnly = true };
        Permit change = read with { Scope = PermitScope.Resource, Category = AuditCategory.Change, IsReadOnly = false };
        return
        [
            .. Named(
                read,
                "DescribeScalableTargets DescribeScalingActivities DescribeScalingPolicies DescribeScheduledActions"),
            .. Named(read with { Scope = PermitScope.Resource }, "ListTagsForResource"),
            .. Named(
                change,
                "DeleteScalingPolicy DeleteScheduledAction DeregisterScalableTarget PutScalingPolicy "
                + "PutScheduledAction RegisterScalableTarget TagResource UntagResource"),
        ];
    }

    private static IEnumerable<KeyValuePair<string, Permit>> OperatorPermits()
    {
        Permit read = new("dynacluster", "", [], PermitScope.Cluster, AuditCategory.Read) { IsReadOnly = true };
        Permit change = read with { Category = AuditCategory.Change, IsReadOnly = false };
        Permit export = read with { Category = AuditCategory.Notable };
        Permit sts = new("sts", "", [], PermitScope.Open, AuditCategory.Notable);
        static Permit OnTable(Permit kind) => kind with { Scope = PermitScope.Resource };
        static Permit Secret(Permit kind) => kind with { IsAboutSecrets = true };
        return
        [
            .. Grpc("Items", OnTable(read), "DescribeLoad"),
            .. Grpc("Items", OnTable(change), "BeginLoad"),
            .. Grpc("Items", OnTable(change) with { Category = AuditCategory.Data }, "Load NoteLoad"),
            .. BothApis("Admin", read, "ClusterStatus MetricHistory VerifyGroup ListTransactions"),
            .. BothApis("Admin", change, "RemoveNode TransferLeadership ReleaseTransaction"),
            .. Grpc("Admin", read, "EncryptionStatus"),
            .. Grpc("Admin", change, "RotateDataKeys BeginTask CancelTask"),
            .. BothApis("RegionAdmin", read, "RegionStatus"),
            .. BothApis("RegionAdmin", OnTable(read), "VerifyTable"),
            .. BothApis("RegionAdmin", change, "AddRegion RemoveRegion"),
            .. Grpc("RegionAdmin", Secret(change), "InviteRegion AcceptInvitation"),
            .. BothApis("Backups", read, "ArchiveStatus ListJobs"),
            .. Grpc("Backups", read, "ListLostClusters"),
            .. Grpc("Backups", change, "CancelJob SetSchedule BeginVerify ReplaceArchive"),
            .. Grpc("Backups", change with { Actions = Actions("dynacluster:RotateDataKeys") }, "TakeOverArchive"),
            .. Grpc("Backups", OnTable(change), "BeginRestore"),
            .. Grpc("Backups", OnTable(export), "ReadArchive"),
            .. Grpc(
                "Backups", Secret(change) with { Actions = Actions("dynacluster:ImportIdentities") },
                "RestoreIdentities"),
            .. BothApis("CapacityAdmin", read, "CapacityStatus Usage HeatMap"),
            .. BothApis("CapacityAdmin", OnTable(export), "HotKeys"),
            .. Grpc("CapacityAdmin", change, "SetThroughputMode"),
            .. BothApis("Access", Secret(read), "ListKeys ListAccess CheckAccess"),
            .. BothApis("Access", Secret(change), "CreateKey DisableKey EnableKey DeleteKey ChangeAccess"),
            .. Grpc("Access", Secret(read), "AuthReport"),
            .. Grpc("Access", Secret(export), "ExportIdentities"),
            .. Grpc("Access", Secret(change), "RequireCredentials ImportIdentities RotateKeyring"),
            .. Keys(read.For("CheckPermission") with { Scope = PermitScope.Open }, OperatorPrefix),
            .. Keys(
                OnTable(read).For("ExplainStatement") with { Actions = Actions(PartiQlActions), IsOfStatements = true },
                OperatorPrefix),
            .. Grpc(
                "Regions", read with { Scope = PermitScope.Open, IsByCertificate = true },
                "Hello Deliver Sync Digest Versions Forward"),
            .. Named(read, "ServerReflectionInfo").SelectMany(static permit => Keys(
                permit, "/grpc.reflection.v1.ServerReflection/", "/grpc.reflection.v1alpha.ServerReflection/")),
            // They reveal or store only names, and check permissions for items themselves where that matters.
            .. Named(
                    new("dax", "", [], PermitScope.Open, AuditCategory.Data) { IsReadOnly = true },
                    "Endpoints DefineKeySchema DefineAttributeList")
                .Concat(Named(new("dax", "", [], PermitScope.Open, AuditCategory.Data), "DefineAttributeListId"))
                .SelectMany(static permit => Keys(permit, DaxPrefix)),
            .. Named(OnTable(sts), "AssumeRole").Concat(Named(sts, "GetSessionToken"))
                .Concat(Named(sts with { Category = AuditCategory.Read, IsReadOnly = true }, "GetCallerIdentity"))
                .SelectMany(static permit => Keys(permit, StsPrefix)),
        ];
    }

    private static PolicyAction[] Actions(string names) => [.. names.Split(' ').Select(PolicyAction.Of)];

    /// <summary>Unless the kind has actions or needs none, each operation gets the action of its own name.</summary>
    private static IEnumerable<Permit> Named(Permit kind, string names)
        => names.Split(' ').Select(name => kind.For(name) with
        {
            Actions = kind.Actions.Count > 0 || kind.Scope == PermitScope.Open
                ? kind.Actions
                : Actions($"{kind.Service}:{name}"),
        });

    private static IEnumerable<KeyValuePair<string, Permit>> Grpc(string service, Permit kind, string names)
        => Named(kind, names).SelectMany(permit => Keys(permit, $"{Package}{service}/"));

    private static IEnumerable<KeyValuePair<string, Permit>> BothApis(string service, Permit kind, string names)
        => Named(kind, names).SelectMany(permit => Keys(permit, $"{Package}{service}/", OperatorPrefix));

    private static IEnumerable<KeyValuePair<string, Permit>> Keys(Permit permit, params string[] prefixes)
        => prefixes.Select(prefix => KeyValuePair.Create(prefix + permit.Operation, permit));
}
