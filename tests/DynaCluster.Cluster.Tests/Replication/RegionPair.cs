using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using VerifyTableResponse = DynaCluster.Protocol.VerifyTableResponse;

namespace DynaCluster.Cluster.Tests.Replication;

/// <summary>Two regions of one process each that know each other, and a table that both have.</summary>
public sealed class RegionPair : IAsyncLifetime
{
    public const string Table = "things";

    /// <summary>In which the table was made.</summary>
    public RegionServer First { get; } = new("us-east-1");

    /// <summary>It got a replica.</summary>
    public RegionServer Second { get; } = new("eu-west-1");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await Task.WhenAll(First.StartAsync(), Second.StartAsync());
        using AdminClient admin = First.Operate();
        await ShareTableAsync(admin, First, Second);
    }

    /// <summary>Introduces two regions, makes the table in the first with one item, and gives the second a
    /// replica.</summary>
    /// <param name="admin">Of a replicator in the first region.</param>
    public static async Task ShareTableAsync(AdminClient admin, RegionServer first, RegionServer second)
    {
        await admin.AddRegionAsync(second.Name, [second.Address], Token);
        await ShareTableAsync(first.Client, second.Client, second.Name);
    }

    /// <param name="region">Of the second, which the first knows.</param>
    public static async Task ShareTableAsync(AmazonDynamoDBClient first, AmazonDynamoDBClient second, string region)
    {
        await first.CreateTableAsync(
            new CreateTableRequest
            {
                TableName = Table,
                AttributeDefinitions = [new("pk", ScalarAttributeType.S)],
                KeySchema = [new("pk", KeyType.HASH)],
                BillingMode = BillingMode.PAY_PER_REQUEST,
                StreamSpecification = new StreamSpecification
                {
                    StreamEnabled = true,
                    StreamViewType = StreamViewType.NEW_AND_OLD_IMAGES,
                },
            },
            Token);
        await Clients.WaitForActiveAsync(first, Table);
        await first.PutItemAsync(Table, Item("before the replica", "1"), Token);
        await first.UpdateTableAsync(
            new UpdateTableRequest
            {
                TableName = Table,
                ReplicaUpdates =
                [
                    new() { Create = new CreateReplicationGroupMemberAction { RegionName = region } },
                ],
            },
            Token);
        await Eventually.IsSoAsync("the replica is active", async ()
            => (await first.DescribeTableAsync(Table, Token)).Table.Replicas
                is [{ ReplicaStatus.Value: "ACTIVE" }]);
        await Eventually.IsSoAsync("the replica's table is active", async ()
            => (await second.DescribeTableAsync(Table, Token)).Table.TableStatus == TableStatus.ACTIVE);
    }

    public async ValueTask DisposeAsync()
    {
        await First.DisposeAsync();
        await Second.DisposeAsync();
    }

    public static Dictionary<string, AttributeValue> Key(string key) => new() { ["pk"] = new() { S = key } };

    public static Dictionary<string, AttributeValue> Item(string key, string value)
        => new(Key(key)) { ["v"] = new() { S = value } };

    /// <returns>Null: there is no such item.</returns>
    public static async Task<string?> ReadAsync(AmazonDynamoDBClient client, string key)
        => (await client.GetItemAsync(Table, Key(key), consistentRead: true, Token)).Item?["v"].S;

    public async Task<VerifyTableResponse> VerifyAsync()
    {
        using AdminClient admin = First.Operate();
        return await admin.VerifyTableAsync(Table, Second.Name, 10, Token);
    }
}
