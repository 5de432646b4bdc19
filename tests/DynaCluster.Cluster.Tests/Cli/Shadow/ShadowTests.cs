using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Amazon.Runtime;
using DynaCluster.Cluster.Tests.Cli.Copying;
using DynaCluster.Cluster.Tests.Cli.Moving;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol.Security;
using static DynaCluster.Cluster.Tests.Cli.Copying.ServerPair;

namespace DynaCluster.Cluster.Tests.Cli.Shadow;

[Trait("Suite", "migration")]
public sealed partial class ShadowTests(ServerPair pair) : IClassFixture<ServerPair>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [GeneratedRegex("Listening on ([^,]+)")]
    private static partial Regex Listening { get; }

    [Fact(Explicit = true)]
    public async Task Nothing_differs_between_two_servers_while_one_follows_the_other()
    {
        const string Table = "followed";
        await pair.CreateAsync(Table, 300);
        using DynaProcess follower = await pair.FollowAsync(pair.Copy(Table, "--follow"));
        using DynaProcess shadow = Spawn($"{Table} --forward-writes --yes");
        using AmazonDynamoDBClient client = await ConnectAsync(shadow);
        await using (Application application = new(client, Table, ..300))
        {
            for (int n = 0; n < 300; n++)
            {
                await ReadInAllWaysAsync(client, Table, n);
            }

            await application.WaitForWritesAsync(200);
        }

        await pair.WaitUntilEqualAsync(Table);
        await ReadInAllWaysAsync(client, Table, 0);
        JsonNode report = await StopAsync(shadow, 0);
        Assert.Equal(7, report["patterns"]!.AsArray().Count);
        Assert.All(
            report["patterns"]!.AsArray(), static one => Assert.True((int)one!["outcomes"]!["same"]! > 0, $"{one}"));
        Assert.All(
            report["patterns"]!.AsArray(), static one => Assert.True((double)one!["dynacluster_ms"]!["p50"]! > 0));
    }

    [Theory(Explicit = true)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Differences_in_a_value_an_order_and_an_error_are_found_and_show_data_only_on_request(
        bool showsData)
    {
        string table = $"planted-{showsData}";
        await CreateSortedAsync(pair.Source, table, "primary-secret", indexes: [("sorted", "up"), ("lost", "up")]);
        await CreateSortedAsync(pair.Target, table, "other-secret", indexes: [("sorted", "down")]);
        using DynaProcess shadow = Spawn($"{table} --lag 1s{(showsData ? " --show-data" : "")}");
        using AmazonDynamoDBClient client = await ConnectAsync(shadow);
        GetItemResponse got = await client.GetItemAsync(table, new() { ["pk"] = new("secret-key") }, Token);
        await client.ExecuteStatementAsync(
            new() { Statement = $"SELECT * FROM \"{table}\" WHERE pk = 'secret-key'" }, Token);
        foreach (string index in (string[])["sorted", "lost"])
        {
            Assert.Equal(3, (await client.QueryAsync(QueryOf(table, index, "secret-owner"), Token)).Count);
        }

        JsonNode report = await StopAsync(shadow, 1);
        Assert.Equal("primary-secret", got.Item["v"].S);
        string[] expected =
        [
            $"ExecuteStatement SELECT * FROM \"{table}\" WHERE pk = ?: value", $"GetItem {table}: value",
            $"Query {table} index lost where owner = :o: error", $"Query {table} index sorted where owner = :o: order",
        ];
        Assert.Equal(expected, report["patterns"]!.AsArray()
            .Select(static one => $"{one!["pattern"]}: {one["examples"]!.AsObject().Single().Key}")
                .Order(StringComparer.Ordinal));
        Assert.Equal(showsData, (report.ToJsonString() + shadow.Errors).Contains("secret"));
    }

    [Fact(Explicit = true)]
    public async Task Only_reads_of_the_named_tables_with_the_shadows_own_key_reach_the_primary()
    {
        using MockTable primary = new("named");
        using DynaProcess shadow = Spawn("named", primary.Service.Url);
        using AmazonDynamoDBClient client = await ConnectAsync(shadow), stranger = await ConnectAsync(shadow, "guess");
        Dictionary<string, AttributeValue> key = new() { ["pk"] = new() { N = "1" } };
        Func<Task>[] rejected =
        [
            () => stranger.GetItemAsync("named", key, Token), () => client.GetItemAsync("other", key, Token),
            () => client.PutItemAsync("named", key, Token), () => client.DeleteTableAsync("named", Token),
            () => client.ListTablesAsync(Token),
            () => client.ExecuteStatementAsync(new() { Statement = "DELETE FROM named WHERE pk = 1" }, Token),
        ];
        foreach (Func<Task> call in rejected)
        {
            Assert.Contains("dyna shadow", (await Assert.ThrowsAnyAsync<AmazonDynamoDBException>(call)).Message);
        }

        await client.GetItemAsync(primary.Arn, key, Token);
        Assert.Equal(["DescribeTable", "GetItem"], primary.Service.Calls.Select(static call => call.Operation));
        Assert.Contains("Add --yes", (await Spawn("named --forward-writes", primary.Service.Url).EndAsync()).Errors);
    }

    [Theory(Explicit = true)]
    [InlineData("127.0.0.1:1", HttpStatusCode.BadRequest)]
    [InlineData("xn--0.example", HttpStatusCode.BadRequest)]
    [InlineData(null, HttpStatusCode.OK)]
    public async Task A_request_must_be_signed_for_the_shadows_own_address(string? host, HttpStatusCode expected)
    {
        using MockTable primary = new("hosted");
        using DynaProcess shadow = Spawn("hosted", primary.Service.Url);
        using AmazonDynamoDBClient client = await ConnectAsync(shadow);
        Uri url = new(client.Config.ServiceURL);
        const string Body = """{"TableName":"hosted"}""";
        (string Name, string Value)[] headers =
        [
            ("host", host ?? url.Authority), ("x-amz-date", SigV4.TimeOf(TimeProvider.System.GetUtcNow())),
            ("x-amz-target", "DynamoDB_20120810.DescribeTable"),
        ];
        string hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Body)));
        using HttpRequestMessage request = new(HttpMethod.Post, url) { Content = new StringContent(Body) };
        Array.ForEach(headers, header => request.Headers.Add(header.Name, header.Value));
        request.Headers.TryAddWithoutValidation(
            "authorization", SigV4.Authorize(new("writer", "secret"), "us-east-1/dynamodb", "/", headers, hash));
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        Assert.Equal(expected, (await http.SendAsync(request, Token)).StatusCode);
    }

    [Fact(Explicit = true)]
    public async Task A_mismatch_that_is_still_within_the_lag_is_no_success()
    {
        const string Table = "undecided";
        await pair.CreateAsync(Table, 2);
        await pair.RunAsync(pair.Copy(Table));
        await pair.Target.Client.DeleteItemAsync(Table, Key(1), Token);
        using DynaProcess shadow = Spawn($"{Table} --lag 5m");
        using AmazonDynamoDBClient client = await ConnectAsync(shadow);
        await client.GetItemAsync(Table, Key(0), Token);
        await client.GetItemAsync(Table, Key(1), Token);
        JsonNode report = await StopAsync(shadow, 3);
        Assert.Equal((1, 1), ((int)report["compared"]!, (int)report["undecided"]!));
    }

    [Fact(Explicit = true)]
    public async Task A_write_whose_response_is_lost_is_sent_once_and_reported_as_unknown()
    {
        using MockTable primary = new("once");
        primary.Before = operation => _ = operation == "PutItem" ? throw new MockError(MockError.Disconnect) : 0;
        using DynaProcess shadow = Spawn("once --forward-writes --yes", primary.Service.Url);
        using AmazonDynamoDBClient client = await ConnectAsync(shadow);
        AmazonDynamoDBException failure = await Assert.ThrowsAnyAsync<AmazonDynamoDBException>(
            () => client.PutItemAsync("once", new() { ["pk"] = new() { N = "1" } }, Token));
        await StopAsync(shadow, 3);
        Assert.Contains("the outcome is unknown", failure.Message);
        Assert.Single(primary.Service.Calls, static call => call.Operation == "PutItem");
    }

    [Theory(Explicit = true)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_application_is_served_while_DynaCluster_is_absent_or_never_responds(bool isAbsent)
    {
        string table = $"alone-{isAbsent}";
        await pair.CreateAsync(table, 1);
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();
        string cluster = $"http://{silent.LocalEndpoint}";
        (isAbsent ? silent : null)?.Stop();
        using DynaProcess shadow = Spawn(table, cluster: cluster);
        using AmazonDynamoDBClient client = await ConnectAsync(shadow);

        // If even one read in ten waited for DynaCluster's timeout, these would outlast the test's patience.
        using CancellationTokenSource patience = new(Eventually.Patience);
        for (int n = 0; n < 1_500; n++)
        {
            Assert.True((await client.GetItemAsync(table, Key(0), patience.Token)).IsItemSet);
        }

        silent.Stop();
        Assert.Equal(1_500, (int)(await StopAsync(shadow, 3))["patterns"]![0]!["outcomes"]!["skipped"]!);
    }

    private static async Task<AmazonDynamoDBClient> ConnectAsync(DynaProcess shadow, string secret = "secret")
    {
        await shadow.WaitForAsync("Listening on");
        Assert.False(shadow.HasExited, shadow.Errors);
        return new(
            new BasicAWSCredentials("writer", secret),
            new AmazonDynamoDBConfig
            {
                ServiceURL = Listening.Match(shadow.Errors).Groups[1].Value,
                AuthenticationRegion = "us-east-1",
                MaxErrorRetry = 0,
            });
    }

    private static async Task<JsonNode> StopAsync(DynaProcess shadow, int exitCode)
    {
        shadow.Send(Signals.Terminate);
        (int code, string output, string errors) = await shadow.EndAsync();
        Assert.True(code == exitCode, output + errors);
        return JsonNode.Parse(output)!;
    }

    private static QueryRequest QueryOf(string table, string index, string owner) => new(table)
    {
        IndexName = index,
        KeyConditionExpression = "#o = :o",
        ExpressionAttributeNames = new() { ["#o"] = "owner" },
        ExpressionAttributeValues = new() { [":o"] = new(owner) },
    };

    private static async Task ReadInAllWaysAsync(AmazonDynamoDBClient client, string table, int n)
    {
        await client.GetItemAsync(table, Key(n), Token);
        await client.BatchGetItemAsync(
            new Dictionary<string, KeysAndAttributes> { [table] = new() { Keys = [Key(n), Key(n + 1)] } }, Token);
        await client.TransactGetItemsAsync(
            new() { TransactItems = [new() { Get = new() { TableName = table, Key = Key(n) } }] }, Token);
        await client.ExecuteStatementAsync(
            new() { Statement = $"SELECT * FROM {table} WHERE pk = ?", Parameters = [Key(n)["pk"]] }, Token);
        await client.ScanAsync(new ScanRequest(table) { Limit = 5, ExclusiveStartKey = Key(n) }, Token);
        QueryRequest query = QueryOf(table, "by-owner", $"owner-{n % 10}");
        await client.QueryAsync(query, Token);
        (query.Limit, query.ScanIndexForward) = (9, false);
        await client.QueryAsync(query, Token);
    }

    private static async Task CreateSortedAsync(
        MovingServer server, string table, string value, (string Name, string SortKey)[] indexes)
    {
        await server.Client.CreateTableAsync(
            new CreateTableRequest(table, [new("pk", KeyType.HASH)])
            {
                AttributeDefinitions = [new("pk", "S"), new("owner", "S"), new(indexes[0].SortKey, "N")],
                BillingMode = BillingMode.PAY_PER_REQUEST,
                GlobalSecondaryIndexes = [.. indexes.Select(static index => new GlobalSecondaryIndex
                {
                    IndexName = index.Name,
                    KeySchema = [new("owner", KeyType.HASH), new(index.SortKey, KeyType.RANGE)],
                    Projection = new() { ProjectionType = ProjectionType.ALL },
                })],
            },
            Token);
        await server.Client.PutItemAsync(table, new() { ["pk"] = new("secret-key"), ["v"] = new(value) }, Token);
        for (int n = 0; n < 3; n++)
        {
            Dictionary<string, AttributeValue> item = new() { ["pk"] = new($"{n}"), ["owner"] = new("secret-owner") };
            (item["up"], item["down"]) = (new() { N = $"{n}" }, new() { N = $"{-n}" });
            await server.Client.PutItemAsync(table, item, Token);
        }
    }

    private DynaProcess Spawn(string words, string? primary = null, string? cluster = null) => new(
        pair.Target.At(""),
        ($"shadow {words} --primary {primary ?? pair.Source.Endpoint} --primary-profile writer --port 0 --json "
            + $"--endpoint {cluster ?? pair.Target.Endpoint}").Split(' '));
}
