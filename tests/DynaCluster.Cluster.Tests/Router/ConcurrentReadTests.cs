using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Router;

/// <summary>What reads show on one node with several groups while their items are written.</summary>
public sealed class ConcurrentReadTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private ServerProcess _server = null!; // started before the test
    private AmazonDynamoDBClient _client = null!; // as above

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _server = await ServerProcess.StartAsync(_folder.Path, ["--groups", "4", "--disk-reserve", "0"]);
        _client = Clients.Create(_server.Endpoint);
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    [Fact(Explicit = true)]
    public async Task A_global_index_shows_every_acknowledged_write()
    {
        await _client.CreateTableAsync(
            new CreateTableRequest("users", [new("pk", KeyType.HASH)])
            {
                AttributeDefinitions = [new("pk", "S"), new("email", "S")],
                BillingMode = BillingMode.PAY_PER_REQUEST,
                GlobalSecondaryIndexes =
                [
                    new()
                    {
                        IndexName = "by-email",
                        KeySchema = [new("email", KeyType.HASH)],
                        Projection = new() { ProjectionType = ProjectionType.ALL },
                    },
                ],
            },
            Token);
        await Clients.WaitForActiveAsync(_client, "users");
        for (int i = 0; i < 100; i++)
        {
            await _client.PutItemAsync("users", new() { ["pk"] = new($"{i % 10}"), ["email"] = new($"e{i}") }, Token);
            int? found = i % 2 == 0
                ? (await _client.ScanAsync(new ScanRequest("users") { IndexName = "by-email" }, Token)).Count
                : (await _client.QueryAsync(
                    new QueryRequest("users")
                    {
                        IndexName = "by-email",
                        KeyConditionExpression = "email = :e",
                        ExpressionAttributeValues = new() { [":e"] = new($"e{i}") },
                    },
                    Token)).Count;
            Assert.Equal(i % 2 == 0 ? Math.Min(i + 1, 10) : 1, found);
        }
    }

    /// <summary>Each writer raises its items in order, so a read of one moment never shows a later item ahead.
    /// </summary>
    [Fact(Explicit = true)]
    public async Task TransactGetItems_makes_progress_under_constant_writes_and_fails_none_of_them()
    {
        const int Writers = 4, ItemsEach = 3, Reads = 60;
        await Clients.CreateTableAsync(_client, "hot");
        using CancellationTokenSource stop = new();
        Task writing = Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            for (int n = ItemsEach; !stop.IsCancellationRequested; n++)
            {
                string key = $"{(writer * ItemsEach) + (n % ItemsEach)}";
                await _client.PutItemAsync("hot", new() { ["pk"] = new(key), ["n"] = new($"{n / ItemsEach}") }, Token);
            }
        }));
        TransactGetItemsRequest read = new()
        {
            TransactItems = [.. Enumerable.Range(0, Writers * ItemsEach).Select(static key => new TransactGetItem
            {
                Get = new() { TableName = "hot", Key = new() { ["pk"] = new($"{key}") } },
            })],
        };
        int succeeded = 0;
        for (int i = 0; i < Reads; i++)
        {
            if (await ReadAsync(read) is { } items)
            {
                IEnumerable<int> values = items.Select(
                    static one => int.Parse(one.Item?.GetValueOrDefault("n")?.S ?? "0", provider: null));
                Assert.All(values.Chunk(ItemsEach), static own
                    => Assert.True(own.SequenceEqual(own.OrderDescending()) && own[0] - own[^1] <= 1));
                succeeded++;
            }
        }

        await stop.CancelAsync();
        await writing;
        Assert.InRange(succeeded, Reads * 95 / 100, Reads);
    }

    /// <returns>Null if it was cancelled. SDKs do not retry that.</returns>
    private async Task<List<ItemResponse>?> ReadAsync(TransactGetItemsRequest read)
    {
        try
        {
            return (await _client.TransactGetItemsAsync(read, Token)).Responses;
        }
        catch (TransactionCanceledException)
        {
            return null;
        }
    }
}
