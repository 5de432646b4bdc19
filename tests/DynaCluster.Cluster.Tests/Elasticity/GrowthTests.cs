using Amazon.DynamoDBv2;
using DynaCluster.Chaos.Clusters;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Cluster.Tests.Upgrades;
using DynaCluster.Linearizability.Checks;
using DynaCluster.Linearizability.Histories;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Elasticity;

[Trait("Suite", "elasticity")]
public sealed class GrowthTests
{
    private const int Registers = 16;
    private const int Mebibytes = 96;

    private readonly HistoryRecorder _recorder = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task A_former_cluster_of_one_group_grows_to_six_nodes_and_shrinks_to_three_under_load()
    {
        await using ElasticCluster cluster =
            await ElasticCluster.StartAsync(3, static place => place with { Server = FormerBuild.Server });
        RoundTable former = await RoundTable.CreateAsync(cluster.Sdk);
        await Clients.CreateTableAsync(cluster.Sdk, RegionPair.Table);
        await RoundTable.CreateBulkAsync(cluster.Sdk, "bulk", Mebibytes);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(cluster.Nodes.TerminateAsync));
        await Task.WhenAll(Enumerable.Range(0, 3).Select(node => cluster.StartNodeAsync(node, ServerBinary.Path)));
        await cluster.Operator.UntilAsync("all nodes are upgraded", static status =>
            status.Nodes.All(static node => node.Definition.Level == FeatureLevels.Supported));
        using AmazonDynamoDBClient any = cluster.Nodes.CreateClient();
        MixedLoad load = new(any, "mixed", callers: 3);
        await load.CreateTableAsync();

        using CancellationTokenSource stop = new();
        Task running = Task.WhenAll(
            [load.RunAsync(stop.Token), .. Enumerable.Range(0, 6).Select(n => RecordAsync(cluster, n, stop.Token))]);
        try
        {
            await GrowAndShrinkAsync(cluster);
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }

        await Task.WhenAll(Enumerable.Range(0, Registers).Select(key => ReadAsync(cluster.Sdk, 6 + key, $"{key}")));
        CheckReport report = LinearizabilityChecker.Check(_recorder.Operations);
        Assert.True(report is { Verdict: Verdict.Linearizable, OperationCount: > 10 * Registers }, report.ToString());
        await load.CheckAsync();
        Assert.True(load.Failures.IsEmpty, string.Join('\n', load.Failures));
        await former.CheckAsync();
        await cluster.VerifyAsync();
    }

    private static async Task GrowAndShrinkAsync(ElasticCluster cluster)
    {
        await cluster.Operator.SplitIntoAsync(8);
        await Task.WhenAll(Enumerable.Range(3, 3).Select(node => cluster.StartNodeAsync(node, ServerBinary.Path)));
        await UntilEvenAsync(cluster, nodes: 6);
        foreach (int node in Enumerable.Range(1, 3)) // two founders and a new node
        {
            ulong id = await cluster.IdOfAsync(node);
            await cluster.Operator.DrainAsync(id);
            Assert.True(await cluster.Nodes.TerminateAsync(node));
            await cluster.Admin.RemoveNodeAsync(id, Token);
        }

        await UntilEvenAsync(cluster, nodes: 3);
    }

    /// <summary>The nodes share one disk, so their capacities are equal.</summary>
    private static Task<ClusterStatusResponse> UntilEvenAsync(ElasticCluster cluster, int nodes)
        => cluster.Operator.UntilAsync("no node stores a tenth more than another", status =>
        {
            long[] bytes = [.. status.Groups.SelectMany(static group => group.Replicas).GroupBy(static one => one.Node)
                .Select(static node => node.Sum(static replica => replica.State?.Load?.ItemBytes ?? 0))];
            return ClusterOperator.IsSteady(status, 3) && bytes.Length == nodes && bytes.Max() < 1.1 * bytes.Min();
        });

    /// <summary>Writes and reads through one node without retries, which could apply a write twice.</summary>
    private async Task RecordAsync(ElasticCluster cluster, int node, CancellationToken stop)
    {
        using AmazonDynamoDBClient client = Clients.Create(cluster.Nodes.Places[node].Door.ToString());
        Random random = new(node);
        for (int turn = 0; !stop.IsCancellationRequested; turn++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, Token);
            (string key, string value) = ($"{random.Next(Registers)}", $"{node}-{turn}");
            try
            {
                if (cluster.Nodes.IsRunning(node))
                {
                    await ReadAsync(client, node, key);
                    OpenOperation put = _recorder.Call(node, key, Effect.Put(value));
                    await client.PutItemAsync(RegionPair.Table, RegionPair.Item(key, value), Token);
                    put.Done();
                }
            }
            catch (Exception failure) when (Clients.IsFailure(failure))
            {
                // The operation stays open, which means that its outcome is unknown.
            }
        }
    }

    private async Task ReadAsync(AmazonDynamoDBClient client, int caller, string key)
    {
        OpenOperation read = _recorder.Call(caller, key, Effect.Read);
        read.Done(await RegionPair.ReadAsync(client, key) is { } value ? Image.Of(value) : Image.None);
    }
}
