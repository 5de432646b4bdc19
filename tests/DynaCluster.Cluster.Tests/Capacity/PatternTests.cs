using System.Text.Json.Nodes;
using DynaCluster.Cluster.Tests.Policies;
using DynaCluster.Protocol;
using static DynaCluster.Cluster.Tests.Policies.PolicyServer;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>The access patterns of a real server, and who may see them.</summary>
[Collection<PolicyServer>]
public sealed class PatternTests(PolicyServer server)
{
    private const string Secret = "`ExpressionAttributeValues`:{`:s`:{`S`:`SECRET`}}";

    private static readonly string s_key = KeyOf("SECRET", 424242);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_operation_has_a_pattern_without_keys_or_values_and_with_the_units_that_it_reported()
    {
        string table = await server.CreateTableAsync(), named = $"`TableName`:`{table}`", quoted = $"\\`{table}\\`";
        string where = "WHERE pk = 'SECRET' AND sk = 424242";
        (string Operation, string Members, string Pattern)[] requests =
        [
            ("PutItem", $"{named},`Item`:{s_key[..^1]},`m`:{{`M`:{{}}}}}},`Expected`:{{`pk`:{{`Exists`:false}}}}",
                "Put attribute_not_exists(pk)"),
            ("UpdateItem", $"{named},`Key`:{s_key},`UpdateExpression`:`SET m.#n = :s, v = :s`,{Secret},"
                + "`ExpressionAttributeNames`:{`#n`:`SECRET`}", "Update SET m.? = ?, v = ?"),
            ("GetItem", $"{named},`Key`:{s_key},`ProjectionExpression`:`m.SECRET, l[424242]`", "Get l[?], m.?"),
            ("Query", $"{named},`IndexName`:`by-v`,`KeyConditionExpression`:`v = :s`,{Secret}", "Query by-v v = ?"),
            ("Scan", $"{named},`FilterExpression`:`contains(v, :s)`,{Secret}", "Scan contains(v, ?)"),
            ("Scan", $"{named},`Select`:`COUNT`", "Scan count(*)"),
            ("BatchGetItem", $"`RequestItems`:{{`{table}`:{{`Keys`:[{s_key},{KeyOf("b")}]}}}}", "Get"),
            ("BatchWriteItem", $"`RequestItems`:{{`{table}`:[{{`PutRequest`:{{`Item`:{KeyOf("b")}}}}}]}}", "Write"),
            ("TransactGetItems", $"`TransactItems`:[{{`Get`:{{{named},`Key`:{s_key}}}}},"
                + $"{{`Get`:{{{named},`Key`:{KeyOf("b")}}}}}]", "Get"),
            ("TransactWriteItems", $"`TransactItems`:[{{`ConditionCheck`:{{{named},`Key`:{s_key},"
                + $"`ConditionExpression`:`v = :s`,{Secret}}}}}]", "Check v = ?"),
            ("ExecuteStatement", $"`Statement`:`SELECT * FROM {quoted} WHERE m['SECRET'] IN ['SECRET', 424242]`",
                "Scan m.? IN (?)"),
            ("BatchExecuteStatement", $"`Statements`:[{{`Statement`:`SELECT * FROM {quoted} {where}`}}]",
                "Query pk = ? AND sk = ? pk = ? AND sk = ?"),
            ("ExecuteTransaction", $"`TransactStatements`:[{{`Statement`:`UPDATE {quoted} SET w = 'SECRET' {where}`}}]",
                "Update attribute_exists(pk) SET w = ?"),
            ("DeleteItem", $"{named},`Key`:{s_key}", "Delete"),
        ];
        List<string> expected = [];
        foreach ((string operation, string members, string pattern) in requests)
        {
            JsonNode units = (await server.Admin.AllowedAsync(
                operation, $"{{{members},`ReturnConsumedCapacity`:`TOTAL`}}"))["ConsumedCapacity"]!;
            double total = (double)(units is JsonArray all ? all[0]! : units)["CapacityUnits"]!;
            expected.Add($"{operation} {pattern}: 1, {total}");
        }

        AccessPatternsResponse report = await ReadAsync(table);
        Assert.Equal(
            expected.Order(),
            report.Patterns.Select(one => $"{Describe(one)}: {one.Requests}, {one.ReadUnits + one.WriteUnits}")
                .Order());
        Assert.DoesNotMatch("SECRET|424242", string.Concat(report.Patterns.Select(static one => one.Shape.ToString())));
        Assert.All(report.Patterns, static one => Assert.True(
            one.TotalMicroseconds > 0 && one.MedianMicroseconds >= one.TotalMicroseconds && one.Details is null));
    }

    [Fact]
    public async Task Errors_count_by_type_also_inside_a_batch_and_for_invalid_requests()
    {
        string table = await server.CreateTableAsync(keys: "a");
        string insert = $"{{`Statement`:`INSERT INTO \\`{table}\\` VALUE {{'pk':'a','sk':1}}`}}";
        string invalid = $"{{`Statement`:`DELETE FROM \\`{table}\\` WHERE v = 1`}}";
        await server.Admin.AllowedAsync("BatchExecuteStatement", $"{{`Statements`:[{insert},{invalid}]}}");
        foreach (string condition in (string[])["attribute_exists(pk)", "attribute_exists(pk)", "SECRET +"])
        {
            Assert.False((await server.Admin.HttpAsync(
                "DeleteItem", $"{{`TableName`:`{table}`,`Key`:{s_key},`ConditionExpression`:`{condition}`}}")).IsOk);
        }

        Assert.Equal(
            [
                "BatchExecuteStatement Put attribute_not_exists(pk): 1 ConditionalCheckFailedException",
                "BatchExecuteStatement Rejected: 1 ValidationError",
                "DeleteItem Delete attribute_exists(pk): 2 ConditionalCheckFailedException",
                "DeleteItem Rejected: 1 ValidationException",
            ],
            (await ReadAsync(table)).Patterns
                .SelectMany(static one => one.Errors, (one, error) => $"{Describe(one)}: {error.Value} {error.Key}")
                .Order());
    }

    [Fact]
    public async Task The_patterns_of_a_deleted_table_remain_and_continue_in_a_new_one_of_that_name()
    {
        string table = server.NewName("table");
        for (int round = 1; round <= 2; round++)
        {
            await server.CreateTableAsync(table, keys: ["a", "b"]);
            await server.Admin.AllowedAsync(
                "Scan", $"{{`TableName`:`{table}`,`FilterExpression`:`pk <> :s`,{Secret}}}");
            await DeleteAsync(table);
            AccessPattern scan = (await ReadAsync(table)).Patterns.Single(one => one.Shape.Kind == PatternKind.Scan);
            Assert.Equal((round, 2 * round, true), (scan.Requests, scan.ItemsRead, scan.IsTableDeleted));
        }
    }

    [Theory]
    [InlineData("dynacluster:AccessPatterns")]
    [InlineData("Scan")]
    public async Task A_Deny_hides_the_patterns_of_its_table_even_after_that_is_deleted(string denied)
    {
        string open = await server.CreateTableAsync(keys: "a"), hidden = await server.CreateTableAsync(keys: "a");
        PolicyCaller user =
            await server.CreateUserAsync(Allow("dynacluster:AccessPatterns", "*"), Deny(denied, hidden));
        await DeleteAsync(hidden);
        const string all = "{`limit`:1000}";
        foreach (Reply reply in (Reply[])
            [await user.HttpAsync("DynaCluster.AccessPatterns", all), await user.GrpcAsync("AccessPatterns", all)])
        {
            AccessPatternsResponse report = AccessPatternsResponse.Parser.ParseJson(reply.Text);
            string[] tables = [.. report.Patterns.Select(static one => one.Shape.Table)];
            Assert.Equal((true, false, true), (tables.Contains(open), tables.Contains(hidden), report.HasHiddenTables));
        }

        Assert.True((await user.GrpcAsync("AccessPatterns", $"{{`table`:`{hidden}`}}")).IsDenied);
    }

    [Fact]
    public async Task A_table_that_an_Allow_leaves_out_is_in_no_report_for_all_tables()
    {
        string open = await server.CreateTableAsync(keys: "a"), hidden = await server.CreateTableAsync(keys: "a");
        PolicyCaller user = await server.CreateUserAsync(
            Allow("dynacluster:AccessPatterns dynacluster:HotKeys", hidden).Replace("`Resource`", "`NotResource`"));
        string report = (await user.GrpcAsync("AccessPatterns", "{`limit`:1000}")).Text;
        Assert.Equal((true, false), (report.Contains($"\"{open}\""), report.Contains($"\"{hidden}\"")));
        Assert.True((await user.GrpcAsync("HotKeys", "{}")).IsDenied);
    }

    [Fact]
    public async Task An_Allow_for_one_table_shows_neither_the_others_nor_permits_a_reset()
    {
        string own = await server.CreateTableAsync(keys: "a"), other = await server.CreateTableAsync(keys: "a");
        PolicyCaller user = await server.CreateUserAsync(Allow("dynacluster:AccessPatterns", own));
        Assert.Contains(own, (await user.GrpcAsync("AccessPatterns", $"{{`table`:`{own}`}}")).Text);
        Assert.True((await user.GrpcAsync("AccessPatterns", $"{{`table`:`{other}`}}")).IsDenied);
        foreach (string method in (string[])["AccessPatterns", "ResetPatterns", "RecentRequests"])
        {
            Assert.True((await user.HttpAsync("DynaCluster." + method, "{}")).IsDenied, method);
        }
    }

    [Fact]
    public async Task A_server_that_keeps_its_data_records_no_recent_requests()
    {
        await server.CreateTableAsync(keys: "a");
        Assert.Equal(
            new RecentRequestsResponse(),
            RecentRequestsResponse.Parser.ParseJson((await server.Admin.GrpcAsync("RecentRequests", "{}")).Text));
    }

    private static string Describe(AccessPattern pattern) => string.Join(' ', new[]
    {
        pattern.Shape.Operation, pattern.Shape.Kind.ToString(), pattern.Shape.Index, pattern.Shape.KeyCondition,
        pattern.Shape.Condition, pattern.Shape.Update, pattern.Shape.Projection,
    }.Where(static part => part.Length > 0));

    private Task<AccessPatternsResponse> ReadAsync(string table)
        => server.Operator.AccessPatternsAsync(new() { Table = table }, Token);

    private async Task DeleteAsync(string table)
    {
        string named = $"{{`TableName`:`{table}`}}";
        await server.Admin.AllowedAsync("DeleteTable", named);
        await Fixtures.Eventually.IsSoAsync(
            "the table is gone", async () => !(await server.Admin.HttpAsync("DescribeTable", named)).IsOk);
    }
}
