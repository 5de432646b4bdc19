using System.Security.Cryptography;
using DynaCluster.Chaos.Clusters;
using DynaCluster.Client;
using DynaCluster.Client.Admin;
using DynaCluster.Processes;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Bench.Elasticity;

/// <summary>Three nodes in three zones. They start with one data group, which does not split by itself.</summary>
internal sealed class SplitCluster : IAsyncDisposable
{
    public const string Table = "items";
    private const int Zones = 3;
    private const int ItemBytes = 1024;

    private readonly AdminClient _admin;

    public SplitCluster(RunFolder folder)
    {
        NodeSetup[] places = [.. Enumerable.Range(0, Zones).Select(node =>
            NodeSetup.In(folder, node) with { Zone = $"z{node + 1}", Options = ["--split", "off"] })];
        Nodes = new LocalCluster(places, folder) { Groups = 1 };
        _admin = new AdminClient(places[0].GrpcAddress);
        Operator = new ClusterOperator(_admin, CancellationToken.None) { Patience = TimeSpan.FromMinutes(15) };
    }

    public LocalCluster Nodes { get; }

    public ClusterOperator Operator { get; }

    /// <summary>An item of 1 KiB that does not compress.</summary>
    public static AttributeMap ItemOf(int key)
        => new() { ["pk"] = $"{key}", ["value"] = RandomNumberGenerator.GetBytes(ItemBytes) };

    public DynaClient Connect() => new(Nodes.Places[0].GrpcAddress);

    /// <summary>Starts one node in each zone.</summary>
    public async Task StartAsync()
    {
        Enumerable.Range(0, Zones).ToList().ForEach(Nodes.Start);
        await Task.WhenAll(Nodes.Places.Select(Operator.IdOfAsync));
        await Operator.UntilSteadyAsync(Zones);
    }

    public async Task FillAsync(int items)
    {
        await using DynaClient client = Connect();
        await client.CreateTableAsync(Table, ("pk", "S"));
        await Parallel.ForEachAsync(
            Enumerable.Range(0, items).Chunk(25),
            new ParallelOptions { MaxDegreeOfParallelism = 8 },
            async (keys, token) => await client.BatchWriteAsync(
                Table, keys.Select(static key => new BatchWrite { Put = ItemOf(key) }), token));
    }

    public ValueTask DisposeAsync()
    {
        _admin.Dispose();
        return Nodes.DisposeAsync();
    }
}
