using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Capacity;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Processes;
using static DynaCluster.Cluster.Tests.Capacity.CapacityTable;

namespace DynaCluster.Cluster.Tests.Router;

/// <summary>A storage node and a router without data, both with caches.</summary>
public sealed class CacheTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task Every_read_gets_free_hits_that_follow_writes_and_pass_throttling()
    {
        using TemporaryFolder first = new(), second = new();
        await using ServerProcess storage = await ServerProcess.StartAsync(
            first.Path, ["--groups", "2", "--disk-reserve", "0", "--cache", "8MiB"]);
        using AdminClient admin = new(new Uri(storage.Grpc).Authority);
        string seed = (await admin.StatusAsync(Token)).Nodes[0].Definition.NodeAddress;
        await using ServerProcess router = await ServerProcess.StartAsync(
            second.Path, ["--roles", "router", "--join", seed, "--cache", "8MiB"]);
        using CapacityTable table = await CreateAsync(router.Endpoint), other = new(storage.Endpoint, table.Name);
        for (int size = 1; size <= 4; size++)
        {
            // An own write shows at once, and another node's soon. A single node's GSI waits for both.
            await (size % 2 == 0 ? other : table).PutAsync("a", size, isIndexed: true);
            Assert.Equal(size, SizeOf((await table.Sdk.QueryAsync(table.Query("all", Gsi), Token)).Items[0]));
            Assert.True(size % 2 == 0 || (await ReadAsync(table)).All(read => read.Size == size));
            await Eventually.IsSoAsync(
                "every read is a hit", async () => (await ReadAsync(table)).All(read => read == (size, 0)));
        }

        await table.PutAsync("large", LargeBytes);
        await table.EnforceAsync();
        await Eventually.IsSoAsync(
            "the reads are cached again", async () => await ThrottlingOfAsync(ReadAsync(table)) is null);
        await Eventually.IsSoAsync(
            "the table is in debt", async () => await ThrottlingOfAsync(table.GetAsync("large")) is null);
        await Eventually.IsSoAsync("hits pass although the table is throttled", async () =>
            await ThrottlingOfAsync(ReadAsync(table)) is null
                && await ThrottlingOfAsync(table.GetAsync("a")) is not null);
        Assert.NotNull(await ThrottlingOfAsync(table.Sdk.GetItemAsync(table.Name, Key("uncached"), Token)));
        await ThrottleScanAfterItsFirstGroupAsync(router.Endpoint);
        Protocol.UsageResponse usage =
            await admin.UsageAsync(new() { Days = 2, By = Protocol.UsageGrouping.Operation }, Token);
        Assert.Equal(
            ["BatchGetItem", "ExecuteStatement", "GetItem", "Query", "Scan"],
            usage.Rows.Where(static row => row.SavedReadUnits >= 2).Select(static row => row.Operation).Order());
        using HttpClient http = new();
        Assert.Matches(
            "dynacluster_read_cache_reads_total{[^}]*result=\"hit\"[^}]*} [1-9]",
            await http.GetStringAsync(new Uri(router.Admin + "/metrics"), Token));
    }

    [Fact(Explicit = true)]
    public async Task Hits_over_grpc_follow_the_puts_and_deletes_of_another_region()
    {
        await using RegionServer writer = new("us-east-1"), reader = new("eu-west-1", "--cache", "8MiB");
        await Task.WhenAll(writer.StartAsync(), reader.StartAsync());
        using AdminClient admin = writer.Operate();
        await RegionPair.ShareTableAsync(admin, writer, reader);
        await using DynaCluster.Client.DynaClient grpc = new(reader.Address);
        Protocol.Api.GetItemRequest get = new()
        {
            TableName = RegionPair.Table,
            Key = new() { ["pk"] = "a" },
            ReturnConsumedCapacity = "TOTAL",
        };
        foreach (string? value in new[] { "1", "2", null, "3" })
        {
            await (value is null
                ? (Task)writer.Client.DeleteItemAsync(RegionPair.Table, RegionPair.Key("a"), Token)
                : writer.Client.PutItemAsync(RegionPair.Table, RegionPair.Item("a", value), Token));
            await Eventually.IsSoAsync($"a hit shows {value ?? "no item"}", async () =>
                await grpc.GetItemAsync(get, Token) is { ConsumedCapacity.CapacityUnits: 0 } hit
                    && hit.Item?["v"].S == value);
        }
    }

    [Theory(Explicit = true)]
    [InlineData("--cache 1KiB", "at least 1MiB")]
    [InlineData("--cache 512MiB --memory 1GiB", "1.5 times --cache")]
    [InlineData("--cache 1000000GiB", "at most half")]
    [InlineData("--cache 8MiB --roles storage", "needs the router role")]
    [InlineData("--dax-port 0 --roles storage", "needs the router role")]
    [InlineData("--dax-advertise 10.0.0.1:8111", "Add --dax-port")]
    [InlineData("--dax-port 0 --dax-advertise host:8111", "IP address and a port")]
    public async Task An_option_that_cannot_work_stops_the_start(string options, string message)
    {
        (int code, string output) = await ServerProcess.RunAsync(["--ephemeral", .. options.Split(' ')]);
        Assert.True(code != 0 && output.Contains(message), output);
    }

    private static async Task ThrottleScanAfterItsFirstGroupAsync(string endpoint)
    {
        using CapacityTable table =
            await CreateAsync(endpoint, refine: static request => request.ProvisionedThroughput = new(1, 30_000));
        await table.PutAsync("large", LargeBytes);
        await table.EnforceAsync();
        ScanRequest scan = new(table.Name) { Select = Select.COUNT };
        await Eventually.IsSoAsync(
            "a Scan is cached", async () => await ThrottlingOfAsync(table.Sdk.ScanAsync(scan, Token)) is null);
        await Eventually.IsSoAsync(
            "the table is in debt", async () => await ThrottlingOfAsync(table.GetAsync("large")) is not null);
        await Eventually.IsSoAsync(
            "the Scan is free", async () => await ThrottlingOfAsync(table.Sdk.ScanAsync(scan, Token)) is null);
        char inLastGroup = "abcdefghijklmnop".First(static key =>
            KeyCodec.Hash(new AttributeView([(byte)AttributeType.String, 1, (byte)key])) > ulong.MaxValue / 2);
        await table.PutAsync($"{inLastGroup}");
        Assert.NotNull(await ThrottlingOfAsync(table.Sdk.ScanAsync(scan, Token)));
    }

    private static int SizeOf(Dictionary<string, AttributeValue> item) => item["pad"].S.Length;

    private static async Task<(int Size, double Units)[]> ReadAsync(CapacityTable table)
    {
        ReturnConsumedCapacity total = ReturnConsumedCapacity.TOTAL;
        QueryRequest query = table.Query("a");
        (query.ConsistentRead, query.ReturnConsumedCapacity) = (false, total);
        GetItemResponse get =
            await table.Sdk.GetItemAsync(new(table.Name, Key("a")) { ReturnConsumedCapacity = total }, Token);
        QueryResponse page = await table.Sdk.QueryAsync(query, Token);
        BatchGetItemResponse batch = await table.Sdk.BatchGetItemAsync(
            new Dictionary<string, KeysAndAttributes> { [table.Name] = new() { Keys = [Key("a")] } }, total, Token);
        ExecuteStatementResponse select = await table.Sdk.ExecuteStatementAsync(
            new() { Statement = $"SELECT * FROM \"{table.Name}\" WHERE pk = 'a'", ReturnConsumedCapacity = total },
            Token);
        return
        [
            (SizeOf(get.Item), get.ConsumedCapacity.CapacityUnits ?? -1),
            (SizeOf(page.Items[0]), page.ConsumedCapacity.CapacityUnits ?? -1),
            (SizeOf(batch.Responses[table.Name][0]), batch.ConsumedCapacity[0].CapacityUnits ?? -1),
            (SizeOf(select.Items[0]), select.ConsumedCapacity.CapacityUnits ?? -1),
        ];
    }
}
