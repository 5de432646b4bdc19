using Amazon.DynamoDBv2;
using DynaCluster.Chaos.Clusters;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Elasticity;

/// <summary>A cluster that starts with one data group and has up to six nodes. Nodes n and n + 3 share a zone, and
/// the operator uses node 0. Disposing of it kills and deletes the nodes.</summary>
internal sealed class ElasticCluster : IAsyncDisposable
{
    private const int Zones = 3;
    private const int LogLinesShown = 25;

    private readonly RunFolder _folder;
    private readonly int _replicas;

    private ElasticCluster(RunFolder folder, int replicas, Func<NodeSetup, NodeSetup> configure)
    {
        (_folder, _replicas) = (folder, replicas);
        NodeSetup[] places = [.. Enumerable.Range(0, 2 * Zones)
            .Select(node => configure(NodeSetup.In(folder, node) with { Zone = $"z{(node % Zones) + 1}" }))];
        Nodes = new LocalCluster(places, folder) { Groups = 1 };
        Admin = new AdminClient(First.GrpcAddress);
        Operator = new ClusterOperator(Admin, Token);
        Sdk = Nodes.CreateClient(preferred: 0);
    }

    public LocalCluster Nodes { get; }

    public NodeSetup First => Nodes.Places[0];

    public AdminClient Admin { get; }

    public ClusterOperator Operator { get; }

    /// <summary>Has the SDK's default retries.</summary>
    public AmazonDynamoDBClient Sdk { get; }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static Task<ElasticCluster> StartAsync(int nodes, params string[] options)
        => StartAsync(nodes, place => place with { Options = options });

    public static async Task<ElasticCluster> StartAsync(int nodes, Func<NodeSetup, NodeSetup> configure)
    {
        ElasticCluster cluster = new(await RunFolder.CreateAsync(), Math.Min(nodes, Zones), configure);
        try
        {
            await Task.WhenAll(Enumerable.Range(0, nodes).Select(node => cluster.StartNodeAsync(node)));
            await cluster.UntilSteadyAsync();
            return cluster;
        }
        catch (Exception)
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <returns>The node's id, once it serves requests.</returns>
    public async Task<ulong> StartNodeAsync(int node, string? server = null)
    {
        Nodes.Start(node, server ?? Nodes.Places[node].Server);
        using AmazonDynamoDBClient client = Clients.Create(Nodes.Places[node].Door.ToString());
        await Eventually.IsSoAsync($"node {node} serves requests", async () =>
        {
            Assert.True(Nodes.IsRunning(node), $"Node {node} has exited.");
            await client.ListTablesAsync(Token);
            return true;
        });
        return await IdOfAsync(node);
    }

    public Task<ulong> IdOfAsync(int node) => Operator.IdOfAsync(Nodes.Places[node]);

    public Task<ClusterStatusResponse> UntilSteadyAsync() => Operator.UntilSteadyAsync(_replicas);

    public Task UntilCaughtUpAsync() => Operator.UntilAsync("all replicas have caught up", static status =>
        status.Groups.All(static group => group.Replicas.DistinctBy(one => one.State?.AppliedIndex).Count() == 1));

    /// <summary>Waits until the nodes of each zone have the same number of replicas.</summary>
    public Task<ClusterStatusResponse> UntilBalancedAsync() => Operator.UntilAsync(
        "the replicas are spread evenly",
        status => ClusterOperator.IsSteady(status, _replicas) && status.Nodes.Where(static node => node.Alive)
            .GroupBy(static node => node.Definition.Zone, node => node.Definition.Id)
            .All(zone => zone.DistinctBy(node => ClusterOperator.ReplicasOn(status, node)).Count() == 1));

    public bool HasLogged(int node, string eventName)
        => File.ReadAllText(Nodes.Places[node].Log).Contains($"\"{eventName}\"", StringComparison.Ordinal);

    /// <summary>Checks that the replicas of each group are equal, and hold only keys of their range.</summary>
    public async Task VerifyAsync()
    {
        foreach (GroupReport group in (await UntilSteadyAsync()).Groups)
        {
            VerifyGroupResponse verified = await Admin.VerifyAsync(group.Group, Token);
            Assert.All(verified.Replicas, static replica => Assert.Equal("", replica.Refusal + replica.RangeProblem));
            Assert.Single(verified.Replicas.DistinctBy(static replica => replica.Digest));
        }
    }

    public async ValueTask DisposeAsync()
    {
        Sdk.Dispose();
        Admin.Dispose();
        await Nodes.DisposeAsync();
        foreach (NodeSetup place in Nodes.Places.Where(static place => File.Exists(place.Log)))
        {
            TestContext.Current.TestOutputHelper?.WriteLine(
                string.Join('\n', File.ReadLines(place.Log).TakeLast(LogLinesShown).Prepend(place.Name)));
        }

        await _folder.DisposeAsync();
    }
}
