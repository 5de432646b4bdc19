using System.Collections.Frozen;
using DynaCluster.Capacity.Metering;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.AutoScaling;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;
using DynaCluster.Telemetry.Audit;
using static DynaCluster.Router.Requests.AuditParameters;

namespace DynaCluster.Router.Identity;

/// <summary>Declares each operation and gRPC method in one row. Anything without a row cannot be called.</summary>
public static class Rights
{
    /// <summary>Precedes the name of an operator's method in the HTTP API.</summary>
    internal const string OperatorPrefix = "DynaCluster.";

    /// <summary>Precedes the name of an action of the Security Token Service.</summary>
    internal const string StsPrefix = "sts:";

    /// <summary>Precedes the name of a DAX method that DynamoDB does not have.</summary>
    private const string DaxPrefix = "dax:";

    private const string Package = "/dynacluster.v1.";

    // The kinds of operations. A row gives each its name, its audit parameters and its meter.
    private static readonly Permit s_change =
        Permit.Unlisted("") with { Scope = PermitScope.Resource, Category = AuditCategory.Change };

    private static readonly Permit s_read = s_change with { Category = AuditCategory.Read, IsReadOnly = true };
    private static readonly Permit s_export = s_read with { Category = AuditCategory.Notable };
    private static readonly Permit s_dataRead = s_read with { Category = AuditCategory.Data };
    private static readonly Permit s_dataWrite = s_change with { Category = AuditCategory.Data };
    private static readonly Permit s_open = s_read with { Scope = PermitScope.Open };
    private static readonly Permit s_session = s_open with { Category = AuditCategory.Notable, IsReadOnly = false };
    private static readonly Permit s_clusterRead = s_read with { Scope = PermitScope.Cluster };
    private static readonly Permit s_clusterChange = s_change with { Scope = PermitScope.Cluster };
    private static readonly Permit s_secretRead = s_clusterRead with { IsAboutSecrets = true };
    private static readonly Permit s_secretChange = s_clusterChange with { IsAboutSecrets = true };

    private static readonly Permit s_statements = Needing(
        s_dataWrite with { IsOfStatements = true }, "PartiQLSelect", "PartiQLInsert", "PartiQLUpdate", "PartiQLDelete");

    private static readonly FrozenDictionary<string, Permit> s_all =
        new[] { ItemOperations(), ControlOperations(), OtherServices(), OperatorMethods(), AccessMethods() }
            .SelectMany(static rows => rows).SelectMany(
                static row => row.Prefixes,
                static (row, prefix) => KeyValuePair.Create(prefix + row.Permit.Operation, row.Permit))
            .ToFrozenDictionary(StringComparer.Ordinal);

    private static readonly FrozenDictionary<string, Permit> s_dax = s_all
        .Where(static one => one.Value.Service == "dax" || one.Key == one.Value.Operation)
        .ToFrozenDictionary(static one => one.Value.Operation, static one => one.Value with { IsOfDax = true });

    private static readonly FrozenDictionary<string, Permit> s_iam = PolicyAction.DenyOnly["iam"].Select(IamRow)
        .ToFrozenDictionary(static permit => permit.Operation, StringComparer.Ordinal);

    /// <summary>By the name of an operation, or the path of a gRPC method.</summary>
    public static IReadOnlyDictionary<string, Permit> All => s_all;

    /// <inheritdoc cref="All"/>
    public static Permit? Find(string name) => s_all.GetValueOrDefault(name);

    /// <summary>For work that no user has requested.</summary>
    /// <param name="operation">An operation of the HTTP API, or a method of the gRPC service Items.</param>
    public static RequestAccess Unchecked(string operation)
        => new(Find(operation) ?? s_all[$"{Package}Items/{operation}"]);

    internal static Permit OfDax(string method) => s_dax[method];

    /// <returns>Null if the IAM API does not have the action.</returns>
    internal static Permit? OfIam(string action) => s_iam.GetValueOrDefault(action);

    /// <summary>An action of the IAM API needs the permission of the operator method that does its work.</summary>
    private static Permit IamRow(PolicyAction action) => Row(action.Name, action.Name["iam:".Length..] switch
    {
        "CreateAccessKey" => Needing(s_secretChange, "dynacluster:CreateKey"),
        "DeleteAccessKey" => Needing(s_secretChange, "dynacluster:DeleteKey"),
        "UpdateAccessKey" => s_secretChange with { Scope = PermitScope.Open }, // its status decides the method
        "ListAccessKeys" or "GetAccessKeyLastUsed" => Needing(s_secretRead, "dynacluster:ListKeys"),
        _ when PolicyAction.IamWrites.Contains(action) => Needing(s_secretChange, "dynacluster:ChangeAccess"),
        _ => Needing(s_secretRead, "dynacluster:ListAccess"),
    }, Resources).Permit;

    private static Declaration[] ItemOperations() =>
    [
        Items("BatchGetItem", s_dataRead, MeteredOperation.BatchGetItem),
        Items("GetItem", s_dataRead, MeteredOperation.GetItem),
        Items("GetRecords", s_dataRead, MeteredOperation.GetRecords),
        Items("Query", s_dataRead, MeteredOperation.Query),
        Items("Scan", s_dataRead, MeteredOperation.Scan),
        Items("SearchVectors", s_dataRead, MeteredOperation.SearchVectors),
        Items("BatchWriteItem", s_dataWrite, MeteredOperation.BatchWriteItem),
        Items("DeleteItem", s_dataWrite, MeteredOperation.DeleteItem),
        Items("PutItem", s_dataWrite, MeteredOperation.PutItem),
        Items("UpdateItem", s_dataWrite, MeteredOperation.UpdateItem),
        Items(
            "TransactGetItems", s_dataRead with { IsTransaction = true }, MeteredOperation.TransactGetItems, "GetItem"),
        Items(
            "TransactWriteItems", s_dataWrite with { IsTransaction = true }, MeteredOperation.TransactWriteItems,
            "PutItem", "UpdateItem", "DeleteItem", "ConditionCheckItem"),
        Items("ExecuteStatement", s_statements, MeteredOperation.ExecuteStatement),
        Items("BatchExecuteStatement", s_statements, MeteredOperation.BatchExecuteStatement),
        Items("ExecuteTransaction", s_statements with { IsTransaction = true }, MeteredOperation.ExecuteTransaction),
        Operator("Items/Load", s_dataWrite, Resources, MeteredOperation.Load),
    ];

    private static Declaration[] ControlOperations() =>
    [
        Control("DescribeEndpoints", s_clusterRead, Resources),
        Control("DescribeLimits", s_clusterRead, Resources),
        Control("ListGlobalTables", s_clusterRead, Resources),
        Control("ListTables", s_read with { Scope = PermitScope.AllTables }, Resources),
        Control("DescribePartitions", s_open, Resources),
        Control("GetShardIterator", s_dataRead, Resources),
        Control("DescribeBackup", s_read, Resources),
        Control("DescribeBulkOperation", s_read, Resources),
        Control("DescribeContinuousBackups", s_read, Resources),
        Control("DescribeContributorInsights", s_read, Resources),
        Control("DescribeExport", s_read, Resources),
        Control("DescribeGlobalTable", s_read, Resources),
        Control("DescribeGlobalTableSettings", s_read, Resources),
        Control("DescribeImport", s_read, Resources),
        Control("DescribeKinesisStreamingDestination", s_read, Resources),
        Control("DescribeStream", s_read, Resources),
        Control("DescribeTable", s_read, Resources),
        Control("DescribeTableReplicaAutoScaling", s_read, Resources),
        Control("DescribeTimeToLive", s_read, Resources),
        Control("GetResourcePolicy", s_read, Resources),
        Control("ListBackups", s_read, Resources),
        Control("ListBulkOperations", s_read, Resources),
        Control("ListContributorInsights", s_read, Resources),
        Control("ListExports", s_read, Resources),
        Control("ListImports", s_read, Resources),
        Control("ListStreams", s_read, Resources),
        Control("ListTagsOfResource", s_read, Resources),
        Control("CreateGlobalTable", s_change, WholeRequest),
        Control("UpdateGlobalTable", s_change, WholeRequest),
        Control("CreateTable", s_change, Part<CreateTableRequest>(static table
            => table is { Tags.Count: 0, ResourcePolicy: "" } ? null : table)),
        Control("DeleteTable", s_change, Resources),
        Control("CancelBulkOperation", s_change, WholeRequest),
        Control("CreateBackup", s_change, WholeRequest),
        Control("DeleteBackup", s_change, WholeRequest),
        Control("DeleteResourcePolicy", s_change, WholeRequest),
        Control("DisableKinesisStreamingDestination", s_change, WholeRequest),
        Control("EnableKinesisStreamingDestination", s_change, WholeRequest),
        Control("ExportTableToPointInTime", s_change, Part<ExportTableToPointInTimeRequest>(static export
            => new ExportTableToPointInTimeRequest(export)
            {
                FilterSpecification = WithoutValues(export.FilterSpecification),
            })),
        Control("ImportTable", s_change, WholeRequest),
        Control("PutResourcePolicy", s_change, WholeRequest),
        Control("RestoreTableFromBackup", s_change, WholeRequest),
        Control("RestoreTableToPointInTime", s_change, WholeRequest),
        Control("StartBulkPutItems", Needing(s_change, "BulkPutItems", "StartBulkOperation"), WholeRequest),
        Control("TagResource", s_change, WholeRequest),
        Control("UntagResource", s_change, WholeRequest),
        Control("UpdateContinuousBackups", s_change, WholeRequest),
        Control("UpdateContributorInsights", s_change, WholeRequest),
        Control("UpdateGlobalTableSettings", s_change, WholeRequest),
        Control("UpdateKinesisStreamingDestination", s_change, WholeRequest),
        Control("UpdateTable", s_change, WholeRequest),
        Control("UpdateTableReplicaAutoScaling", s_change, WholeRequest),
        Control("UpdateTimeToLive", s_change, WholeRequest),
    ];

    private static Declaration[] OtherServices() =>
    [
        Scaling("DescribeScalableTargets", s_clusterRead, Resources),
        Scaling("DescribeScalingActivities", s_clusterRead, Resources),
        Scaling("DescribeScalingPolicies", s_clusterRead, Resources),
        Scaling("DescribeScheduledActions", s_clusterRead, Resources),
        Scaling("ListTagsForResource", s_read, Resources),
        Scaling("DeleteScalingPolicy", s_change, WholeRequest),
        Scaling("DeleteScheduledAction", s_change, WholeRequest),
        Scaling("DeregisterScalableTarget", s_change, WholeRequest),
        Scaling("PutScalingPolicy", s_change, WholeRequest),
        Scaling("PutScheduledAction", s_change, WholeRequest),
        Scaling("RegisterScalableTarget", s_change, WholeRequest),
        Scaling("TagResource", s_change, WholeRequest),
        Scaling("UntagResource", s_change, WholeRequest),
        Row("sts:AssumeRole", s_session with { Scope = PermitScope.Resource }, Resources, StsPrefix),
        Row(
            "sts:AssumeRoleWithWebIdentity", s_session with { Scope = PermitScope.Resource, IsUnsigned = true },
            Resources, StsPrefix),
        Row("sts:GetSessionToken", s_session, Resources, StsPrefix),
        Row("sts:GetCallerIdentity", s_open, Resources, StsPrefix),

        // It reveals only names that the operator has configured.
        Row("kms:DescribeKey", s_open, Resources, DescribeKeyOperation.Target[..^"DescribeKey".Length]),

        // They reveal or store only names, and check permissions for items themselves where that matters.
        Row("dax:Endpoints", s_dataRead with { Scope = PermitScope.Open }, Resources, DaxPrefix),
        Row("dax:DefineKeySchema", s_dataRead with { Scope = PermitScope.Open }, Resources, DaxPrefix),
        Row("dax:DefineAttributeList", s_dataRead with { Scope = PermitScope.Open }, Resources, DaxPrefix),
        Row("dax:DefineAttributeListId", s_dataWrite with { Scope = PermitScope.Open }, Resources, DaxPrefix),
    ];

    private static Declaration[] OperatorMethods() =>
    [
        Operator("Items/DescribeLoad", s_read, Resources),
        Operator("Items/BeginLoad", s_change, Resources),
        Operator("Items/NoteLoad", s_dataWrite, Resources),
        Bridged("Admin/ClusterStatus", s_clusterRead, Resources),
        Bridged("Admin/MetricHistory", s_clusterRead, Resources),
        Bridged("Admin/VerifyGroup", s_clusterRead, Resources),
        Bridged("Admin/ListTransactions", s_clusterRead, Resources),
        Bridged("Admin/RemoveNode", s_clusterChange, WholeRequest),
        Bridged("Admin/TransferLeadership", s_clusterChange, WholeRequest),
        Bridged("Admin/ReleaseTransaction", s_clusterChange, WholeRequest),
        Operator("Admin/EncryptionStatus", s_clusterRead, Resources),
        Operator("Admin/RotateDataKeys", s_clusterChange, WholeRequest),
        Operator("Admin/BeginTask", s_clusterChange, WholeRequest),
        Operator("Admin/CancelTask", s_clusterChange, WholeRequest),
        Operator("Admin/ConfirmNode", s_clusterChange, WholeRequest),
        Operator("Admin/InspectNodes", s_clusterRead with { Category = AuditCategory.Notable }, WholeRequest),
        Operator("Admin/SetLogLevel", s_clusterChange, WholeRequest),
        Bridged("RegionAdmin/RegionStatus", s_clusterRead, Resources),
        Bridged("RegionAdmin/VerifyTable", s_read, Resources),
        Bridged("RegionAdmin/AddRegion", s_clusterChange, WholeRequest),
        Bridged("RegionAdmin/RemoveRegion", s_clusterChange, WholeRequest),
        Operator("RegionAdmin/RejoinRegion", s_clusterChange, WholeRequest),
        Operator("RegionAdmin/PromoteTable", s_clusterChange, WholeRequest),
        Operator("RegionAdmin/DiscardTable", s_clusterChange, WholeRequest),
        Operator("RegionAdmin/InviteRegion", s_secretChange, WholeRequest),
        Operator("RegionAdmin/AcceptInvitation", s_secretChange, Part<AcceptInvitationRequest>(one => one.Region)),
        .. BackupMethods(),
        Bridged("CapacityAdmin/CapacityStatus", s_clusterRead, Resources),
        Bridged("CapacityAdmin/Usage", s_clusterRead, Resources),
        Bridged("CapacityAdmin/HeatMap", s_clusterRead, Resources),
        Bridged("CapacityAdmin/HotKeys", s_export, WholeRequest),
        Bridged("CapacityAdmin/AccessPatterns", s_read, WholeRequest),
        Bridged("CapacityAdmin/RecentRequests", s_clusterRead, Resources),
        Bridged("CapacityAdmin/ResetPatterns", s_clusterChange, WholeRequest),
        Operator("CapacityAdmin/SetThroughputMode", s_clusterChange, WholeRequest),
        .. from method in "Hello Deliver Sync Digest Versions ReplicaPolicy Claims CallGateway Forward".Split(' ')
           select Operator($"Regions/{method}", s_open with { IsByCertificate = true }, Resources),
        Row("dynacluster:CheckPermission", s_open, WholeRequest, OperatorPrefix),
        Row(
            "dynacluster:ExamineCluster",
            Needing(s_clusterRead with { Category = AuditCategory.Notable }, "dynacluster:InspectNodes"), Resources,
            OperatorPrefix),
        Row(
            "dynacluster:ExplainStatement", s_statements with { Category = AuditCategory.Read, IsReadOnly = true },
            Resources, OperatorPrefix),
        Row(
            "dynacluster:ServerReflectionInfo", s_clusterRead, Resources, "/grpc.reflection.v1.ServerReflection/",
            "/grpc.reflection.v1alpha.ServerReflection/"),
    ];

    private static Declaration[] BackupMethods() =>
    [
        Bridged("Backups/ArchiveStatus", s_clusterRead, Resources),
        Bridged("Backups/ListJobs", s_clusterRead, Resources),
        Operator("Backups/ListLostClusters", s_clusterRead, Resources),
        Operator("Backups/CancelJob", s_clusterChange, WholeRequest),
        Operator("Backups/SetSchedule", s_clusterChange, WholeRequest),
        Operator("Backups/BeginVerify", s_clusterChange, WholeRequest),
        Operator("Backups/RetireCluster", s_clusterChange, WholeRequest),
        Operator("Backups/ReplaceArchive", s_clusterChange, WholeRequest),
        Operator("Backups/TakeOverArchive", Needing(s_clusterChange, "dynacluster:RotateDataKeys"), WholeRequest),
        Operator("Backups/SetDefaultProtection", s_clusterChange, WholeRequest),
        Operator("Backups/DiscardHistory", s_clusterChange, WholeRequest),
        Operator("Backups/DiscardChanges", s_clusterChange, WholeRequest),
        Bridged("Backups/BeginRestore", s_change, WholeRequest),
        Bridged("Backups/BeginRewind", s_change, WholeRequest),
        Bridged("Backups/ReadRewind", s_export, WholeRequest),
        Bridged("Backups/BeginAimedRewind", Needing(s_change, "dynacluster:BeginRewind"), AimWithoutValues()),
        Bridged("Backups/ReadAimedRewind", Needing(s_export, "dynacluster:ReadRewind"), AimWithoutValues()),
        Bridged("Backups/ReadHistory", s_export, Part<HistoryRequest>(static history
            => new HistoryRequest(history) { Key = null })),
        Operator("Backups/ReadArchive", s_export, Part<ArchiveSelection>(static selection
            => new ArchiveSelection(selection) { Filter = WithoutValues(selection.Filter) })),
        Operator("Backups/RestoreIdentities", Needing(s_secretChange, "dynacluster:ImportIdentities"), WholeRequest),
    ];

    private static Declaration[] AccessMethods() =>
    [
        Bridged("Access/ListKeys", s_secretRead, Resources),
        Bridged("Access/ListAccess", s_secretRead, Resources),
        Bridged("Access/CheckAccess", s_secretRead, Resources),
        Operator("Access/AuthReport", s_secretRead, Resources),
        Bridged("Access/DisableKey", s_secretChange, WholeRequest),
        Bridged("Access/EnableKey", s_secretChange, WholeRequest),
        Bridged("Access/DeleteKey", s_secretChange, WholeRequest),
        Operator("Access/RequireCredentials", s_secretChange, WholeRequest),
        Operator("Access/RotateKeyring", s_secretChange, WholeRequest),
        Bridged("Access/CreateKey", s_secretChange, Part<CreateKeyRequest>(static key
            => new CreateKeyRequest(key) { Secret = "" })),
        Bridged("Access/ChangeAccess", s_secretChange, Part<AccessChange>(WithoutSecrets)),
        Operator("Access/ExportIdentities", s_secretRead with { Category = AuditCategory.Notable }, Resources),
        Operator("Access/ImportIdentities", s_secretChange, Part<IdentityExport>(static all => new IdentityExport
        {
            Records = { all.Records.Select(static one => new AccessRecord { Kind = one.Kind, Name = one.Name }) },
            Keys = { all.Keys.Select(static key => new ExportedKey { User = key.User, KeyId = key.KeyId }) },
        })),
    ];

    /// <summary>A provider's files are public, but an operator may have sent a private key by mistake.</summary>
    private static AccessChange WithoutSecrets(AccessChange change)
    {
        static string Hide(string file) => file.Length > 0 ? "..." : "";
        AccessChange shown = change.Clone();
        shown.Keys.Clear();
        shown.Record?.SigningKeys = Hide(shown.Record.SigningKeys);
        shown.Record?.Authority = Hide(shown.Record.Authority);
        return shown;
    }

    private static AuditParameters AimWithoutValues()
        => Part<AimedRewind>(static rewind => new AimedRewind(rewind) { Filter = WithoutValues(rewind.Filter) });

    private static FilterSpecification? WithoutValues(FilterSpecification? filter)
    {
        FilterSpecification? shown = filter?.Clone();
        shown?.ExpressionAttributeValues.Clear();
        return shown;
    }

    private static Permit Needing(Permit kind, params string[] actions)
        => kind with { Actions = [.. kind.Actions, .. actions.Select(PolicyAction.Of)] };

    /// <summary>An operation that consumes capacity. Its request has items, so only its resources are audited.
    /// </summary>
    private static Declaration Items(string name, Permit kind, MeteredOperation metered, params string[] actions)
        => Control(name, Needing(kind, actions) with { Metered = metered }, Resources);

    private static Declaration Control(string name, Permit kind, AuditParameters audited)
        => Row($"dynamodb:{name}", kind, audited, "", Package + "Items/");

    private static Declaration Scaling(string name, Permit kind, AuditParameters audited)
        => Row($"{ScalingOperation.Service}:{name}", kind, audited, ScalingOperation.Prefix);

    /// <param name="path">The gRPC service and method.</param>
    private static Declaration Operator(
        string path, Permit kind, AuditParameters audited, MeteredOperation? metered = null) => Row(
        $"dynacluster:{path.Split('/')[1]}", kind with { Metered = metered }, audited,
        $"{Package}{path.Split('/')[0]}/");

    /// <summary>An operator's method that the console can also call over HTTP.</summary>
    private static Declaration Bridged(string path, Permit kind, AuditParameters audited)
    {
        Declaration row = Operator(path, kind, audited);
        return row with { Prefixes = [.. row.Prefixes, OperatorPrefix] };
    }

    /// <param name="name">SERVICE:OPERATION. It is also the action, unless the kind has actions or needs none.</param>
    private static Declaration Row(string name, Permit kind, AuditParameters audited, params string[] prefixes) => new(
        (kind.Actions.Count > 0 || kind.Scope == PermitScope.Open ? kind : Needing(kind, name)) with
        {
            Service = name.Split(':')[0],
            Operation = name.Split(':')[1],
            Audited = audited,
        },
        prefixes);

    /// <param name="Prefixes">What precedes the operation's name in each API that has it.</param>
    private sealed record Declaration(Permit Permit, string[] Prefixes);
}
