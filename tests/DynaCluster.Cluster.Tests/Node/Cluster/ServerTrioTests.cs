using System.Globalization;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Chaos.Runs;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Node.Cluster;

/// <summary>A cluster of three processes through the AWS SDK, while nodes are restarted and killed.</summary>
[Collection<SharedTrio>]
public sealed class ServerTrioTests(SharedTrio shared)
{
    private const int Callers = 6;
    private const int Writers = 8;
    private const int WritesMin = 300;

    /// <summary>DYNA_RESTART_ROUNDS=10 in ./dev test rolling-restarts.</summary>
    private static int RestartRounds => int.Parse(
        Environment.GetEnvironmentVariable("DYNA_RESTART_ROUNDS") ?? "1", CultureInfo.InvariantCulture);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static string Table => TestContext.Current.TestMethod!.MethodName; // a test runs

    [Fact(Explicit = true)]
    public async Task A_rolling_restart_of_all_nodes_under_load_fails_no_request_of_the_SDK()
    {
        ServerTrio trio = await BeginAsync();
        using AmazonDynamoDBClient client = trio.CreateClient();
        SteadyLoad load = new(client, Table, Callers);
        using CancellationTokenSource stop = new();
        Task running = load.RunAsync(stop.Token);
        for (int restart = 0; restart < RestartRounds * ServerTrio.Count; restart++)
        {
            int node = restart % ServerTrio.Count;
            Assert.True(await trio.Nodes.TerminateAsync(node), $"node {node + 1} did not stop by itself");
            trio.Nodes.Start(node);
            await trio.WaitUntilWholeAsync(Token);
        }

        await stop.CancelAsync();
        await running;
        TestContext.Current.TestOutputHelper?.WriteLine(load.Summary());
        Assert.Empty(load.Failures);
    }

    [Fact(Explicit = true)]
    public async Task After_a_kill_of_all_three_two_have_everything_that_was_acknowledged()
    {
        ServerTrio trio = await BeginAsync();
        using AmazonDynamoDBClient client = Clients.Create(trio.Endpoint(1));
        CheckedWriters writers = new(Table, Writers, keysOfWriter: 20);
        Task writing = writers.WriteAsync(client, CancellationToken.None);
        await Eventually.IsSoAsync(
            "the first writes are acknowledged", () => Task.FromResult(writers.Acknowledged >= WritesMin));
        await Task.WhenAll(Enumerable.Range(0, ServerTrio.Count).Select(trio.Nodes.KillAsync));
        await writing;
        trio.Nodes.Start(0);
        trio.Nodes.Start(1);
        await trio.WaitForLeadersAsync(Token);
        await WaitUntilListensAsync(trio, 1);
        Assert.Empty(await writers.CheckAsync(client));
    }

    [Fact(Explicit = true)]
    public async Task A_killed_node_catches_up_from_the_log()
    {
        ServerTrio trio = await BeginAsync();
        await trio.Nodes.KillAsync(2);
        await trio.WaitForLeadersAsync(Token);
        using AmazonDynamoDBClient client = trio.CreateClient();
        for (int i = 0; i < WritesMin; i++)
        {
            await client.PutItemAsync(Table, Item(i, "missed"), Token);
        }

        trio.Nodes.Start(2);
        await trio.WaitUntilWholeAsync(Token);
        (_, IReadOnlyList<string> differing) = await DigestCheck.RunAsync(trio.Watch, ServerTrio.Count, Token);
        NodeStatus status = (await trio.Watch.StatusesAsync(Token))[2]!; // it is whole
        Assert.Equal(("", 0), (string.Join('\n', differing), status.Replicas.Sum(replica => replica.Replacements)));
    }

    [Fact(Explicit = true)]
    public async Task Without_a_quorum_a_table_is_described_with_its_last_known_item_count()
    {
        const int items = 40;
        ServerTrio trio = await BeginAsync();
        using AmazonDynamoDBClient client = trio.CreateClient(preferred: 0);
        for (int i = 0; i < items; i++)
        {
            await client.PutItemAsync(Table, Item(i, "counted"), Token);
        }

        // Unlike DescribeTable, the comparison leaves no counts in the node's memory. It waits for every replica.
        Assert.Empty((await DigestCheck.RunAsync(trio.Watch, ServerTrio.Count, Token)).Item2);
        await Task.WhenAll(trio.Nodes.KillAsync(1), trio.Nodes.KillAsync(2));
        using AmazonDynamoDBClient once = Clients.Create(trio.Endpoint(0), Eventually.Patience);
        await Eventually.IsSoAsync("the node serves no reads", async ()
            => await Record.ExceptionAsync(() => once.GetItemAsync(Table, RegionPair.Key("k0"), Token)) is not null);
        Assert.Equal(items, (await once.DescribeTableAsync(Table, Token)).Table.ItemCount);
    }

    /// <summary>Whole, with a table of the test's.</summary>
    private async Task<ServerTrio> BeginAsync()
    {
        ServerTrio trio = await shared.WholeAsync();
        using AmazonDynamoDBClient client = trio.CreateClient();
        await Clients.CreateTableAsync(client, Table);
        return trio;
    }

    private static async Task WaitUntilListensAsync(ServerTrio trio, int node)
    {
        using AmazonDynamoDBClient client = Clients.Create(trio.Endpoint(node));
        await Eventually.IsSoAsync(
            $"node {node + 1} answers", async () => (await client.DescribeTableAsync(Table, Token)).Table is not null);
    }

    private static Dictionary<string, AttributeValue> Item(int i, string value)
        => RegionPair.Item(string.Create(CultureInfo.InvariantCulture, $"k{i}"), value);
}
