using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>A transaction over all groups, which an older program could not take part in.</summary>
internal static class JointWrites
{
    private const string Table = "joint";
    private const int Items = 20;

    /// <summary>Leaves nothing that is to be seen.</summary>
    /// <returns>False: it is refused because of the way back, and changed nothing.</returns>
    public static async Task<bool> TryAsync(AmazonDynamoDBClient client)
    {
        await Clients.CreateTableAsync(client, Table);
        bool isDone = await WriteAsync(client);
        ScanResponse found = await client.ScanAsync(new ScanRequest { TableName = Table, ConsistentRead = true });
        Assert.Equal(isDone ? Items : 0, found.Count);
        await client.DeleteTableAsync(Table);
        return isDone;
    }

    private static async Task<bool> WriteAsync(AmazonDynamoDBClient client)
    {
        try
        {
            await client.TransactWriteItemsAsync(new TransactWriteItemsRequest
            {
                TransactItems = [.. Enumerable.Range(0, Items).Select(static item => new TransactWriteItem
                {
                    Put = new Put { TableName = Table, Item = new() { ["pk"] = new($"item {item}") } },
                })],
            });
            return true;
        }
        catch (AmazonDynamoDBException e)
            when (e.Message.Contains("several partition groups", StringComparison.Ordinal))
        {
            return false;
        }
    }
}
