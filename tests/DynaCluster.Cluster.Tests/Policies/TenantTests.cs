using System.Text;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;
using static DynaCluster.Cluster.Tests.Policies.PolicyServer;

namespace DynaCluster.Cluster.Tests.Policies;

/// <summary>A user whose policy allows every action, but only on its own keys and on some attributes, tries everything.
/// </summary>
[Collection<PolicyServer>]
public sealed class TenantTests(PolicyServer server)
{
    // In a request, $T is the table, $K a partition key, $A an attribute and $N a sort key that no item has.
    private const string Key = "`Key`:{`pk`:{`S`:`$K`},`sk`:{`N`:`1`}}";
    private const string NewKey = "{`pk`:{`S`:`$K`},`sk`:{`N`:`$N`}}";
    private const string Item = "{`pk`:{`S`:`$K`},`sk`:{`N`:`$N`},`$A`:{`S`:`x`}}";
    private const string Get = $"{{`TableName`:`$T`,{Key},`ProjectionExpression`:`#a`,{Names}}}";
    private const string Put = $"{{`TableName`:`$T`,`Item`:{Item}}}";
    private const string Names = "`ExpressionAttributeNames`:{`#a`:`$A`}";
    private const string Values = "`ExpressionAttributeValues`:{`:k`:{`S`:`$K`}}";
    private const string Update = $"{{`TableName`:`$T`,{Key},`UpdateExpression`:`SET v = #a`,{Names}}}";
    private const string Check = $"{{`TableName`:`$T`,{Key},`ConditionExpression`:`attribute_exists(#a)`,{Names}}}";
    private const string Query = $"`TableName`:`$T`,`KeyConditionExpression`:`pk = :k`,{Values}";
    private const string Where = "WHERE pk = '$K' AND sk = 1";

    private const string Delete =
        $"{{`TableName`:`$T`,`Key`:{NewKey},`ConditionExpression`:`attribute_not_exists(#a)`,{Names}}}";

    /// <summary>They need no permission, or are not called by users. The DAX client tests cover the last four.
    /// </summary>
    private const string Open = """
        DescribePartitions GetCallerIdentity GetSessionToken Hello Deliver Sync Digest Versions Forward DescribeKey
        ReplicaPolicy CallGateway Claims Endpoints DefineKeySchema DefineAttributeList DefineAttributeListId
        AssumeRoleWithWebIdentity
        """;

    /// <summary>The first two read no items. ConsoleOperationTests and JournalPermissionTests cover them.</summary>
    private const string Previews = "CheckPermission ExplainStatement ReadHistory";

    /// <summary>They name no partition key. RoleTests covers AssumeRole, and reflection reveals only the API.</summary>
    private const string Denied = """
        Scan SearchVectors CreateTable DescribeTable ListTables UpdateTable DeleteTable DescribeLimits DescribeEndpoints
        DescribeTimeToLive UpdateTimeToLive DescribeContinuousBackups UpdateContinuousBackups CreateBackup
        DescribeBackup ListBackups DeleteBackup RestoreTableFromBackup RestoreTableToPointInTime
        ExportTableToPointInTime DescribeExport ListExports ImportTable DescribeImport ListImports ListTagsOfResource
        TagResource UntagResource PutResourcePolicy GetResourcePolicy DeleteResourcePolicy ListStreams DescribeStream
        GetShardIterator GetRecords CreateGlobalTable DescribeGlobalTable DescribeGlobalTableSettings ListGlobalTables
        UpdateGlobalTable UpdateGlobalTableSettings BeginLoad NoteLoad DescribeLoad ClusterStatus MetricHistory
        VerifyGroup ListTransactions RemoveNode TransferLeadership ReleaseTransaction RegionStatus VerifyTable AddRegion
        RemoveRegion InviteRegion AcceptInvitation ArchiveStatus ListJobs ListLostClusters CancelJob SetSchedule
        BeginVerify ReplaceArchive BeginRestore ReadArchive ListKeys AuthReport ListAccess CheckAccess ExportIdentities
        CreateKey DisableKey EnableKey DeleteKey RequireCredentials ChangeAccess ImportIdentities RotateKeyring
        EncryptionStatus RotateDataKeys RestoreIdentities TakeOverArchive BeginTask CancelTask
        DescribeContributorInsights ListContributorInsights UpdateContributorInsights DescribeTableReplicaAutoScaling
        UpdateTableReplicaAutoScaling CapacityStatus SetThroughputMode Usage HotKeys HeatMap RegisterScalableTarget
        DeregisterScalableTarget DescribeScalableTargets PutScalingPolicy DeleteScalingPolicy DescribeScalingPolicies
        PutScheduledAction DeleteScheduledAction DescribeScheduledActions DescribeScalingActivities ListTagsForResource
        AssumeRole ServerReflectionInfo ConfirmNode RejoinRegion RetireCluster PromoteTable DiscardTable
        DescribeKinesisStreamingDestination DisableKinesisStreamingDestination EnableKinesisStreamingDestination
        UpdateKinesisStreamingDestination StartBulkPutItems DescribeBulkOperation ListBulkOperations CancelBulkOperation
        InspectNodes SetLogLevel SetDefaultProtection BeginRewind ReadRewind AccessPatterns RecentRequests
        ResetPatterns ExamineCluster BeginAimedRewind ReadAimedRewind DiscardChanges DiscardHistory
        """;

    private static readonly string[] s_statements =
    [
        $"SELECT $A FROM ~$T~ {Where}",
        "INSERT INTO ~$T~ VALUE {'pk': '$K', 'sk': $N, '$A': 'x'}", $"UPDATE ~$T~ SET v = $A {Where}",
        $"UPDATE ~$T~ SET v = 'x' {Where} AND $A <> 'y'", "DELETE FROM ~$T~ WHERE pk = '$K' AND sk = $N",
    ];

    private static readonly string[] s_queries =
    [
        "SELECT $A FROM ~$T~ WHERE pk = '$K'", "SELECT v FROM ~$T~ WHERE pk IN ['tenant', '$K'] AND $A <> 'y'",
        "SELECT $A FROM ~$T~ WHERE pk = 'tenant' OR pk = '$K'", "SELECT $A FROM ~$T~ WHERE pk = '$K' ORDER BY sk DESC",
        $"UPDATE ~$T~ SET v = $A {Where} RETURNING MODIFIED OLD *", $"SELECT v FROM ~$T~ {Where} AND $A <> 'y'",
    ];

    /// <summary>Allowed with the tenant's key and attribute, and denied with another key or attribute.</summary>
    private static readonly Dictionary<string, string[]> s_requests = new()
    {
        ["GetItem"] = [Get],
        ["PutItem"] = [Put],
        ["UpdateItem"] = [Update],
        ["DeleteItem"] = [Delete],
        ["Query"] =
        [
            $"{{{Query},`ProjectionExpression`:`$A`}}",
            $"{{{Query},`ProjectionExpression`:`v`,`FilterExpression`:`attribute_exists($A)`}}",
        ],
        ["BatchGetItem"] = [$"{{`RequestItems`:{{`$T`:{{`Keys`:[{NewKey}],`ProjectionExpression`:`$A`}}}}}}"],
        ["BatchWriteItem"] =
        [
            $"{{`RequestItems`:{{`$T`:[{{`PutRequest`:{{`Item`:{Item}}}}}]}}}}",
            $"{{`RequestItems`:{{`$T`:[{{`DeleteRequest`:{{`Key`:{NewKey}}}}}]}}}}",
        ],
        ["TransactGetItems"] = [$"{{`TransactItems`:[{{`Get`:{Get}}}]}}"],
        ["TransactWriteItems"] =
        [
            .. new[] { $"`Put`:{Put}", $"`Update`:{Update}", $"`Delete`:{Delete}", $"`ConditionCheck`:{Check}" }
                .Select(static action => $"{{`TransactItems`:[{{{action}}}]}}"),
        ],
        ["ExecuteStatement"] = [.. s_statements.Concat(s_queries).Select(StatementOf)],
        ["BatchExecuteStatement"] = [.. s_statements.Select(static one => $"{{`Statements`:[{StatementOf(one)}]}}")],
        ["ExecuteTransaction"] =
        [
            .. s_statements.Select(static one => $"{{`TransactStatements`:[{StatementOf(one)}]}}"),
            $"{{`TransactStatements`:[{StatementOf($"EXISTS(SELECT * FROM ~$T~ {Where} AND $A <> 'y')")},"
                + $"{StatementOf("INSERT INTO ~$T~ VALUE {'pk': 'tenant', 'sk': $N}")}]}}",
        ],
        ["Load"] = ["{`TableName`:`$T`,`Rows`:[{`Json`:`$ROW`}]}"],
    };

    /// <summary>The parameters from before expressions, which only the HTTP API has.</summary>
    private static readonly (string Operation, string Body)[] s_legacy =
    [
        ("GetItem", $"{{`TableName`:`$T`,{Key},`AttributesToGet`:[`$A`]}}"),
        ("UpdateItem", $"{{`TableName`:`$T`,{Key},`AttributeUpdates`:{{`$A`:{{`Value`:{{`S`:`x`}}}}}}}}"),
        ("DeleteItem", $"{{`TableName`:`$T`,`Key`:{NewKey},`Expected`:{{`$A`:{{`Exists`:false}}}}}}"),
        ("Query", """
            {`TableName`:`$T`,`AttributesToGet`:[`v`],`QueryFilter`:{`$A`:{`ComparisonOperator`:`NOT_NULL`}},
             `KeyConditions`:{`pk`:{`ComparisonOperator`:`EQ`,`AttributeValueList`:[{`S`:`$K`}]}}}
            """),
    ];

    /// <summary>They name only the tenant's key, but would return or read more.</summary>
    private static readonly (string Operation, string Body)[] s_leaks =
    [
        ("GetItem", $"{{`TableName`:`$T`,{Key}}}"),
        ("Query", $"{{{Query}}}"),
        ("Query", $"{{`TableName`:`$T`,`IndexName`:`by-v`,`KeyConditionExpression`:`v = :k`,{Values}}}"),
        ("UpdateItem", $"{{`ReturnValues`:`ALL_NEW`,{Update[1..]}"),
        ("DeleteItem", $"{{`TableName`:`$T`,{Key},`ReturnValues`:`ALL_OLD`}}"),
        ("DeleteItem", $"{{`ReturnValuesOnConditionCheckFailure`:`ALL_OLD`,{Check[1..]}"),
        ("TransactWriteItems", "{`TransactItems`:[{`ConditionCheck`:"
            + $"{{`ReturnValuesOnConditionCheckFailure`:`ALL_OLD`,{Check[1..]}}}]}}"),
        ("TransactGetItems", $"{{`TransactItems`:[{{`Get`:{{`TableName`:`$T`,{Key}}}}}]}}"),
        ("BatchGetItem", $"{{`RequestItems`:{{`$T`:{{`Keys`:[{NewKey}]}}}}}}"),
        .. new[]
        {
            $"SELECT * FROM ~$T~ {Where}", "SELECT v FROM ~$T~", "SELECT v FROM ~$T~ WHERE pk = '$K' OR sk = 1",
            "SELECT v FROM ~$T~ WHERE pk >= '$K'", "SELECT v FROM ~$T~.~by-v~ WHERE v = 'of other'",
            $"UPDATE ~$T~ SET v = 'x' {Where} RETURNING ALL OLD *", $"DELETE FROM ~$T~ {Where} RETURNING ALL OLD *",
        }.Select(static one => ("ExecuteStatement", StatementOf(one))),
    ];

    private readonly List<string> _faults = [];
    private string _table = "";
    private int _sortKey = 1;

    [Fact]
    public void Every_operation_is_classified() => Assert.Equal(
        Rights.All.Values.Select(static permit => permit.Operation).Distinct().Order(),
        s_requests.Keys.Concat(Words($"{Open} {Previews} {Denied}")).Order());

    [Fact]
    public async Task HazardS07_S16_S20_A_tenant_reaches_only_its_own_items_and_attributes()
    {
        _table = await server.CreateTableAsync(keys: ["tenant", "other"]);
        PolicyCaller tenant = await server.CreateUserWithAsync(new() { Name = "tenant" }, Policy(
            Allow("dynacluster:Load", _table),
            Allow("*", "*", """
                `ForAllValues:StringEquals`:{
                  `dynamodb:LeadingKeys`:`${aws:username}`,`dynamodb:Attributes`:[`pk`,`sk`,`v`]},
                `Null`:{`dynamodb:LeadingKeys`:`false`},
                `StringEqualsIfExists`:{`dynamodb:Select`:`SPECIFIC_ATTRIBUTES`,
                  `dynamodb:ReturnValues`:[`NONE`,`UPDATED_OLD`,`UPDATED_NEW`]}
                """)));
        foreach ((string operation, string body) in s_requests.SelectMany(one => one.Value.Select(b => (one.Key, b))))
        {
            await VaryAsync(tenant.GrpcAsync, operation, body);
            await (operation == "Load" ? Task.CompletedTask : VaryAsync(tenant.HttpAsync, operation, body));
        }

        foreach ((string operation, string body) in s_legacy)
        {
            await VaryAsync(tenant.HttpAsync, operation, body);
        }

        foreach ((string operation, string body) in s_leaks)
        {
            Expect(false, operation + body, await tenant.HttpAsync(operation, Fill(body, "tenant", "v")));
            Expect(false, operation + body, await tenant.GrpcAsync(operation, Fill(body, "tenant", "v")));
        }

        await TryOthersAsync(tenant);
        Assert.True(_faults.Count == 0, string.Join('\n', _faults));
        Assert.Equal(
            """[{"pk":{"S":"other"},"secret":{"S":"hidden"},"sk":{"N":"1"},"v":{"S":"of other"}}]""",
            (await server.Admin.AllowedAsync("Query", Fill($"{{{Query}}}", "other", "v")))["Items"]!.ToJsonString());
    }

    private static string StatementOf(string text) => $"{{`Statement`:`{text.Replace("~", "\\`")}`}}";

    private static string[] Words(string text)
        => text.Split((char[])[' ', '\n'], StringSplitOptions.RemoveEmptyEntries);

    private async Task TryOthersAsync(PolicyCaller tenant)
    {
        string stream = await server.StreamOfAsync(_table);
        string body = $$"""
            {`TableName`:`{{_table}}`,`TableArn`:`{{ArnOf(_table)}}`,`ResourceArn`:`{{ArnOf(_table)}}`,
             `IndexName`:`by-v`,`SearchVector`:[],`TopK`:1,
             `GlobalTableName`:`{{_table}}`,`SourceTableName`:`{{_table}}`,`TargetTableName`:`copy`,
             `StreamArn`:`{{stream}}`,`ShardIterator`:`{{await server.IteratorOfAsync(stream)}}`,
             `BackupArn`:`{{await server.BackUpAsync(_table)}}`,`ShardId`:`shardId-00000000000000000001-00000001`,
             `ShardIteratorType`:`LATEST`,`ExportArn`:`{{ArnOf(_table)}}/export/01700000000000-00000001`,
             `ImportArn`:`{{ArnOf(_table)}}/import/01700000000000-00000001`,`Name`:`{{_table}}`,
             `BulkOperationArn`:`arn:aws:dynamodb:us-east-1:000000000000:bulk-operation/01700000000000-00000001`,
             `ReplicationGroup`:[{`RegionName`:`us-east-1`}],`ReplicaUpdates`:[{`Create`:{`RegionName`:`eu-west-1`} }]}
            """;
        foreach ((string name, Permit permit) in Rights.All.Where(static one
            => Words(Denied).Contains(one.Value.Operation)
            && one.Value.Operation is not ("AssumeRole" or "ServerReflectionInfo")
            && (one.Key[0] != '/' || PolicyCaller.FindMethod(one.Value.Operation) is not null)))
        {
            string request = permit.Operation switch
            {
                "VerifyTable" => $"{{`table`:`{_table}`}}",
                "BeginRewind" or "ReadRewind" => $"{{`tableName`:`{_table}`}}",
                "BeginAimedRewind" or "ReadAimedRewind" => $"{{`window`:{{`tableName`:`{_table}`}}}}",
                "BeginLoad" => $"{{`Table`:{Definition("loaded")}}}",
                _ => name.StartsWith("DynaCluster.", StringComparison.Ordinal) ? "{}" : body,
            };
            Expect(false, name, await (
                name[0] == '/' ? tenant.GrpcAsync(permit.Operation, request) : tenant.HttpAsync(name, request)));
        }
    }

    private async Task VaryAsync(Func<string, string, Task<Reply>> call, string operation, string body)
    {
        Expect(true, operation + body, await call(operation, Fill(body, "tenant", "v")));
        Expect(false, $"other key: {operation}{body}", await call(operation, Fill(body, "other", "v")));
        if (body.Contains("$A") || operation == "Load")
        {
            Expect(false, $"secret: {operation}{body}", await call(operation, Fill(body, "tenant", "secret")));
        }
    }

    private string Fill(string body, string key, string attribute)
    {
        string Replace(string text) => text.Replace("$T", _table).Replace("$K", key).Replace("$A", attribute)
            .Replace("$N", $"{++_sortKey}");
        return Replace(body)
            .Replace("$ROW", Convert.ToBase64String(Encoding.UTF8.GetBytes(Replace(Item).Replace('`', '"'))));
    }

    private void Expect(bool isAllowed, string request, Reply reply)
    {
        bool isFailed = !reply.IsOk || reply.Text.Contains("\"error\"", StringComparison.OrdinalIgnoreCase)
            || reply.Text.Contains("\"refused\"");
        if ((isAllowed ? isFailed : !reply.IsDenied)
            || reply.Text.Contains("hidden") || reply.Text.Contains("of other"))
        {
            _faults.Add($"{request} -> {reply.Text}");
        }
    }
}
