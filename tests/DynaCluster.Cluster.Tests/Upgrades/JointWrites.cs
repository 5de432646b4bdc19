using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>A transaction over all groups, which a cluster of level 1 lacks.</summary>
internal static class JointWrites
{
    private const string Table = "joint";
    private const int Items = 20;

    /// <summary>Leaves nothing that is to be seen.</summary>
    public static async Task CheckAsync(AmazonDynamoDBClient client)
    {
        await Clients.CreateTableAsync(client, Table);
        await client.TransactWriteItemsAsync(new TransactWriteItemsRequest
        {
            TransactItems = [.. Enumerable.Range(0, Items).Select(static item => new TransactWriteItem
            {
                Put = new Put { TableName = Table, Item = new() { ["pk"] = new($"item {item}") } },
            })],
        });
        ScanResponse found = await client.ScanAsync(new ScanRequest { TableName = Table, ConsistentRead = true });
        Assert.Equal(Items, found.Count);
        await client.DeleteTableAsync(Table);
    }
}
