using Amazon.DynamoDBv2;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Node.Cluster;

[Collection<SharedTrio>]
public sealed class CatalogElectionTests(SharedTrio shared)
{
    private const uint Catalog = 0;
    private const string Table = "made-meanwhile";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task Hazard26_A_node_that_missed_a_table_does_not_deny_it_while_the_catalog_elects()
    {
        ServerTrio trio = await shared.WholeAsync();
        int leader = (await trio.WaitForLeadersAsync(Token))[Catalog];
        int sleeper = (leader + 1) % ServerTrio.Count;
        using AmazonDynamoDBClient maker = trio.CreateClient(leader);
        using AmazonDynamoDBClient user = trio.CreateClient(sleeper);
        Task put;
        trio.Nodes.Pause(sleeper);
        try
        {
            await Clients.CreateTableAsync(maker, Table);
            put = user.PutItemAsync(Table, RegionPair.Item("k", "written"), Token);
            await trio.Nodes.KillAsync(leader);
        }
        finally
        {
            trio.Nodes.Continue(sleeper);
        }

        await put;
        Assert.True((await user.GetItemAsync(Table, new() { ["pk"] = new("k") }, true, Token)).IsItemSet);
    }
}
