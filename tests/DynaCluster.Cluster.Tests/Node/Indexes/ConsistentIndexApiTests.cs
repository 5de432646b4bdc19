using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client;
using DynaCluster.Cluster.Tests.Cli.Moving;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Processes;
using Api = DynaCluster.Protocol.Api;

namespace DynaCluster.Cluster.Tests.Node.Indexes;

/// <summary>Consistent indexes as applications and operators use them.</summary>
public sealed class ConsistentIndexApiTests
{
    private const string Table = "orders";
    private const string Index = "by-state";
    private const string Key = "dynacluster:consistent-indexes";
    private const string Unsupported = "Consistent reads are not supported on global secondary indexes";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task Every_kind_of_write_is_in_the_next_read_through_another_node_and_its_cache()
    {
        await using ServerTrio trio = await ServerTrio.StartAsync(
            Token, refine: static node => node with { Options = ["--cache", "16MiB"] });
        using AmazonDynamoDBClient writer = trio.CreateClient(0), reader = trio.CreateClient(1);
        await using DynaClient grpc = new(trio.Nodes.Places[2].GrpcAddress);
        await CreateAsync(writer, "on");
        string[] keys = ["a", "b", "c", "d", "e"];
        Func<string, Task>[] writes =
        [
            state => Task.WhenAll(keys.Select(key => writer.PutItemAsync(Table, Item(key, state), Token))),
            state => writer.BatchWriteItemAsync(
                new BatchWriteItemRequest(
                    new() { [Table] = [.. keys.Select(key => new WriteRequest(new PutRequest(Item(key, state))))] }),
                Token),
            state => writer.TransactWriteItemsAsync(
                new() { TransactItems = [.. keys.Select(key => Transacted(key, state))] }, Token),
            state => Task.WhenAll(keys.Select(key => writer.ExecuteStatementAsync(
                new() { Statement = $"UPDATE {Table} SET phase = '{state}' WHERE pk = '{key}'" }, Token))),
            state => Task.WhenAll(keys.Select(key => grpc.PutAsync(
                Table, new Api.AttributeMap { ["pk"] = key, ["phase"] = state }, Token))),
        ];
        for (int round = 0; round < 100; round++)
        {
            (string state, string before) = ($"state-{round % 3}", $"state-{(round + 2) % 3}");
            await writes[round % writes.Length](state);

            Assert.Equal((keys.Length, 0), (await CountAsync(reader, state), await CountAsync(reader, before)));
            ExecuteStatementResponse selected = await reader.ExecuteStatementAsync(
                new() { Statement = $"SELECT * FROM {Table}.\"{Index}\"", ConsistentRead = true }, Token);
            Assert.Equal(keys.Select(_ => state), selected.Items.Select(static item => item["phase"].S));
            await CountAsync(reader, before, isConsistent: false); // it fills the cache for a later round
        }
    }

    [Fact]
    public async Task The_tag_decides_whether_the_read_is_accepted_and_dyna_sets_it()
    {
        await using RegionServer server = new("us-east-1");
        using TemporaryFolder folder = new();
        await server.StartAsync();
        string arn = await CreateAsync(server.Client, tag: null);
        async Task<string> RunAsync(params string[] state)
        {
            using DynaProcess dyna =
                new(folder.Path, ["table", "consistent-indexes", Table, .. state, "--endpoint", server.Address]);
            return (await dyna.EndAsync()).Item2;
        }

        await server.Client.PutItemAsync(Table, Item("a", "new"), Token);
        Assert.Equal(Unsupported, await RejectionOfAsync(() => CountAsync(server.Client, "new")));
        Assert.Contains("must be on or off", await RejectionOfAsync(() => TagAsync(server.Client, arn, "true")));
        Assert.Contains($"are on. A consistent read of {Index} has succeeded.", await RunAsync("on"));
        await server.KillAsync();
        await server.StartAsync();
        Assert.Equal(1, await CountAsync(server.Client, "new"));
        Assert.Contains("are on.", await RunAsync());
        Assert.Contains("are off.", await RunAsync("off"));
        Assert.Equal(Unsupported, await RejectionOfAsync(() => CountAsync(server.Client, "new")));
    }

    [Fact(Explicit = true)]
    public async Task Strict_validation_rejects_the_read_as_DynamoDB_does()
    {
        await using RegionServer server = new("us-east-1", "--strict-validation");
        await server.StartAsync();
        await CreateAsync(server.Client, "on");

        Assert.Equal(Unsupported, await RejectionOfAsync(() => CountAsync(server.Client, "new")));
    }

    private static Dictionary<string, AttributeValue> Item(string key, string state)
        => new() { ["pk"] = new(key), ["phase"] = new(state) };

    private static TransactWriteItem Transacted(string key, string state)
        => new() { Put = new() { TableName = Table, Item = Item(key, state) } };

    private static Task TagAsync(AmazonDynamoDBClient client, string arn, string value)
        => client.TagResourceAsync(new() { ResourceArn = arn, Tags = [new() { Key = Key, Value = value }] }, Token);

    private static async Task<string> RejectionOfAsync(Func<Task> request)
        => (await Assert.ThrowsAnyAsync<AmazonDynamoDBException>(request)).Message;

    private static async Task<string> CreateAsync(AmazonDynamoDBClient client, string? tag)
    {
        CreateTableRequest request = new(Table, [new("pk", KeyType.HASH)])
        {
            AttributeDefinitions = [new("pk", "S"), new("phase", "S")],
            BillingMode = BillingMode.PAY_PER_REQUEST,
            GlobalSecondaryIndexes =
            [
                new()
                {
                    IndexName = Index,
                    KeySchema = [new("phase", KeyType.HASH)],
                    Projection = new() { ProjectionType = ProjectionType.KEYS_ONLY },
                },
            ],
            Tags = tag is null ? null : [new() { Key = Key, Value = tag }],
        };
        string arn = (await client.CreateTableAsync(request, Token)).TableDescription.TableArn;
        await Clients.WaitForActiveAsync(client, Table);
        return arn;
    }

    private static async Task<int?> CountAsync(AmazonDynamoDBClient client, string state, bool isConsistent = true)
    {
        QueryRequest query = new(Table)
        {
            IndexName = Index,
            KeyConditionExpression = "phase = :state",
            ExpressionAttributeValues = new() { [":state"] = new(state) },
            ConsistentRead = isConsistent,
        };
        return (await client.QueryAsync(query, Token)).Count;
    }
}
