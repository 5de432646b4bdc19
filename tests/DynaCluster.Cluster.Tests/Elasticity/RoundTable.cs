using System.Globalization;
using System.Security.Cryptography;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Jobs;

namespace DynaCluster.Cluster.Tests.Elasticity;

/// <summary>A table with a GSI and a stream whose history is known. Each round deletes a fifth of the items, and gives
/// the others the round's number and a new GSI key.</summary>
internal sealed class RoundTable(AmazonDynamoDBClient client)
{
    public const string Name = "rounds";
    public const int Keys = 40;
    private const string Index = "by-tag";

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    /// <summary>The last round that was written; the first one is 0.</summary>
    public int Round { get; set; } = -1;

    public SortedDictionary<string, int> Expected => new(
        Enumerable.Range(0, Keys).Where(key => AmountOf(key, Round) is not null)
            .ToDictionary(static key => $"{key}", _ => Round),
        StringComparer.Ordinal);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <returns>Null if the round deletes the item.</returns>
    public static int? AmountOf(int key, int round) => round > 0 && (key + round) % 5 == 0 ? null : round;

    public static int? AmountOf(Dictionary<string, AttributeValue>? item)
        => item is { Count: > 0 } ? int.Parse(item["amount"].N, CultureInfo.InvariantCulture) : null;

    public static Dictionary<string, AttributeValue> KeyOf(int key) => new() { ["pk"] = new($"{key}") };

    public static async Task<RoundTable> CreateAsync(AmazonDynamoDBClient client)
    {
        Projection all = new() { ProjectionType = ProjectionType.ALL };
        await client.CreateTableAsync(
            new CreateTableRequest(Name, [new("pk", KeyType.HASH)])
            {
                BillingMode = BillingMode.PAY_PER_REQUEST,
                AttributeDefinitions = [new("pk", "S"), new("tag", "S")],
                GlobalSecondaryIndexes =
                    [new() { IndexName = Index, KeySchema = [new("tag", KeyType.HASH)], Projection = all }],
                StreamSpecification = new() { StreamEnabled = true, StreamViewType = "NEW_AND_OLD_IMAGES" },
            },
            Token);
        await Clients.WaitForActiveAsync(client, Name);
        RoundTable table = new(client);
        await table.WriteRoundAsync();
        return table;
    }

    /// <summary>Creates a further table of incompressible items, 16 for each MiB.</summary>
    public static async Task CreateBulkAsync(AmazonDynamoDBClient client, string table, int mebibytes)
    {
        await Clients.CreateTableAsync(client, table);
        foreach (int[] keys in Enumerable.Range(0, 16 * mebibytes).Chunk(4))
        {
            await Task.WhenAll(keys.Select(key => client.PutItemAsync(
                table,
                new(KeyOf(key)) { ["bytes"] = new() { B = new(RandomNumberGenerator.GetBytes(64 * 1024)) } },
                Token)));
        }
    }

    public async Task WriteRoundAsync()
    {
        Round++;
        foreach (int[] keys in Enumerable.Range(0, Keys).Chunk(4))
        {
            await Task.WhenAll(keys.Select(WriteAsync));
            await Task.Delay(s_pause, TimeProvider.System, Token);
        }
    }

    /// <summary>Writes whole rounds until a task has ended, and one more.</summary>
    public async Task WriteDuringAsync(Task change)
    {
        while (!change.IsCompleted)
        {
            await WriteRoundAsync();
        }

        await change;
        await WriteRoundAsync();
    }

    /// <summary>Checks GetItem, Scan, parallel Scan, the GSI and the counts of DescribeTable.</summary>
    public async Task CheckAsync()
    {
        for (int key = 0; key < Keys; key++)
        {
            GetItemResponse read = await client.GetItemAsync(Name, KeyOf(key), consistentRead: true, Token);
            Assert.Equal((key, AmountOf(key, Round)), (key, AmountOf(read.Item)));
        }

        string expected = Text(Expected.Select(static item => $"{item.Key}={item.Value}"));
        Assert.Equal(expected, await ScanAsync(index: null, segments: 1));
        Assert.Equal(expected, await ScanAsync(index: null, segments: 3));
        await Eventually.IsSoAsync($"the GSI has {expected}", async () =>
            await ScanAsync(Index, segments: 1) is { } found && found != expected ? found : null);
        TableDescription table = (await client.DescribeTableAsync(Name, Token)).Table;
        Assert.Equal(Expected.Count, table.ItemCount);
        Assert.Equal(Expected.Count, table.GlobalSecondaryIndexes[0].ItemCount);
    }

    private static string Text(IEnumerable<string> items) => string.Join(' ', items.Order(StringComparer.Ordinal));

    private Task WriteAsync(int key) => AmountOf(key, Round) is { } amount
        ? client.PutItemAsync(
            Name, new(KeyOf(key)) { ["amount"] = BackupClient.Number(amount), ["tag"] = new($"{key + amount}") }, Token)
        : client.DeleteItemAsync(Name, KeyOf(key), Token);

    private async Task<string> ScanAsync(string? index, int segments)
    {
        List<string> items = [];
        for (int segment = 0; segment < segments; segment++)
        {
            ScanRequest scan = new(Name) { IndexName = index, ConsistentRead = index is null, Limit = 7 };
            (scan.Segment, scan.TotalSegments) = (segment, segments);
            await foreach (ScanResponse page in client.Paginators.Scan(scan).Responses)
            {
                items.AddRange(page.Items?.Select(static item => $"{item["pk"].S}={AmountOf(item)}") ?? []);
            }
        }

        return Text(items);
    }
}
