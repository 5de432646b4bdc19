using Amazon.DynamoDBv2;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Node.Cluster;

/// <summary>Nodes on ports that are picked for them (--node-port 0). A server of another test could be given one of
/// these ports during the restart, so no other test runs at the same time.</summary>
[Collection<ExclusiveCollection>]
public sealed class JoinTests
{
    [Fact(Explicit = true)]
    public async Task Nodes_that_join_at_once_become_voters_and_find_each_other_when_all_start_anew()
    {
        using TemporaryFolder folder = new();
        string[] folders = [.. Enumerable.Range(1, 3).Select(node => Path.Combine(folder.Path, $"n{node}"))];
        await using JoinedTrio trio = await JoinedTrio.StartAsync(folders);
        string[] before = await AddressesAsync(trio);
        await trio.RestartAsync();
        await trio.WaitUntilWholeAsync();
        Assert.Equal(before, await AddressesAsync(trio));
    }

    [Fact(Explicit = true)]
    public async Task A_node_joins_through_a_seed_that_has_no_replica_of_the_catalog()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        using TemporaryFolder first = new(), second = new(), third = new();
        await using ServerProcess holder =
            await ServerProcess.StartAsync(first.Path, ["--groups", "1", "--disk-reserve", "0"]);
        using AdminClient admin = new(new Uri(holder.Grpc).Authority);
        async Task<string> NewestAsync() => (await admin.StatusAsync(token)).Nodes[^1].Definition.NodeAddress;
        string[] joining = ["--disk-reserve", "0", "--zone", "zone-1", "--join"];
        await using ServerProcess seed =
            await ServerProcess.StartAsync(second.Path, [.. joining, await NewestAsync()]);

        await using ServerProcess joined =
            await ServerProcess.StartAsync(third.Path, [.. joining, await NewestAsync()]);

        using AmazonDynamoDBClient client = Clients.Create(joined.Endpoint);
        await Clients.CreateTableAsync(client, "joined");
        Assert.Equal(["joined"], (await client.ListTablesAsync(token)).TableNames);
    }

    private static async Task<string[]> AddressesAsync(JoinedTrio trio)
        => [.. (await trio.StatusAsync()).Nodes.Select(static node => node.Definition.NodeAddress)];
}
