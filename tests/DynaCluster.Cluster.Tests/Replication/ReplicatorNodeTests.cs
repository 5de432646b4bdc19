using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Replication;

/// <summary>A node of the replicator role alone, beside one that holds everything and ships nothing.</summary>
public sealed class ReplicatorNodeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task It_brings_the_regions_each_others_writes()
    {
        await using RegionServer first = new("us-east-1", "--roles", "storage,router");
        await using RegionServer second = new("eu-west-1");
        await Task.WhenAll(first.StartAsync(), second.StartAsync());
        using AdminClient admin = first.Operate();
        string seed = (await admin.StatusAsync(Token)).Nodes[0].Definition.NodeAddress;
        using TemporaryFolder folder = new();
        await using ServerProcess replicator = ServerProcess.Launch(
            [
                "--data", folder.Path, "--region", "us-east-1", "--roles", "replicator", "--join", seed,
                "--node-port", "0", "--grpc-port", "0", "--admin-port", "0",
            ]);
        string? address = null;
        await Eventually.IsSoAsync("the replicator is there", async () =>
        {
            address = (await admin.StatusAsync(Token)).Nodes
                .SingleOrDefault(node => node is { Alive: true, Definition.Replicator: true })?.Definition.GrpcAddress;
            return address is not null;
        });
        using AdminClient operating = new(address!); // found above
        await RegionPair.ShareTableAsync(operating, first, second);
        await first.Client.PutItemAsync(RegionPair.Table, RegionPair.Item("from first", "1"), Token);
        await second.Client.PutItemAsync(RegionPair.Table, RegionPair.Item("from second", "2"), Token);
        await Eventually.IsSoAsync(
            "the second has it", async () => await RegionPair.ReadAsync(second.Client, "from first") == "1");
        await Eventually.IsSoAsync(
            "the first has it", async () => await RegionPair.ReadAsync(first.Client, "from second") == "2");
    }
}
