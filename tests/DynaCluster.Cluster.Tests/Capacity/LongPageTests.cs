using System.Globalization;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;
using static DynaCluster.Cluster.Tests.Capacity.CapacityTable;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>The server reads the part of a page after the first 64 KB on another thread. Callers see no seam.</summary>
[Collection<SharedServer>]
public sealed class LongPageTests(SharedServer shared)
{
    private const string Lsi = "by-l";
    private const int Count = 100;
    private const int ItemBytes = 3000;

    /// <summary>The first 64 KB end with the 22nd item.</summary>
    private static readonly int?[] s_limits = [null, 21, 22, 23, 60];

    /// <summary>The second filter rejects the whole first part, and the third one the rest.</summary>
    private static readonly (string? Text, Func<int, bool> Keeps)[] s_filters =
    [
        (null, static _ => true), ("n > :n", static n => n > 21), ("n <= :n", static n => n <= 21),
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("ascending")]
    [InlineData("descending")]
    [InlineData("scan")]
    public async Task A_long_page_has_every_item_once(string read)
    {
        using CapacityTable table = await CreateFilledAsync();
        foreach ((string? index, int? limit, (string? filter, Func<int, bool> keeps)) in
            from index in (string?[])[null, Lsi]
            from limit in s_limits
            from filter in s_filters
            select (index, limit, filter))
        {
            QueryRequest query = table.Query("a", index);
            (query.Limit, query.FilterExpression, query.ScanIndexForward) = (limit, filter, read != "descending");
            query.ProjectionExpression = "n"; // the LSI has to fetch it from the table
            if (filter is not null)
            {
                query.ExpressionAttributeValues[":n"] = new() { N = "21" };
            }

            List<int> numbers = [], scanned = [];
            do
            {
                QueryResponse page =
                    await (read == "scan" ? ScanAsync(table, query) : table.Sdk.QueryAsync(query, Token));
                numbers.AddRange(page.Items.Select(static one => int.Parse(one["n"].N, CultureInfo.InvariantCulture)));
                scanned.Add(page.ScannedCount ?? 0);
                query.ExclusiveStartKey = page.LastEvaluatedKey;
            }
            while (query.ExclusiveStartKey is not null && scanned.Count < Count);

            IEnumerable<int> all = Enumerable.Range(0, Count);
            Assert.Equal((read == "descending" ? all.Reverse() : all).Where(keeps), numbers);
            Assert.Equal(all.Chunk(limit ?? Count).Select(static chunk => chunk.Length), scanned);
        }
    }

    private static async Task<QueryResponse> ScanAsync(CapacityTable table, QueryRequest like)
    {
        ScanResponse page = await table.Sdk.ScanAsync(
            new ScanRequest(table.Name)
            {
                IndexName = like.IndexName,
                Limit = like.Limit,
                FilterExpression = like.FilterExpression,
                ProjectionExpression = like.ProjectionExpression,
                ExclusiveStartKey = like.ExclusiveStartKey,
                ExpressionAttributeValues =
                    like.FilterExpression is null ? null : new() { [":n"] = like.ExpressionAttributeValues[":n"] },
            },
            Token);
        return new() { Items = page.Items, ScannedCount = page.ScannedCount, LastEvaluatedKey = page.LastEvaluatedKey };
    }

    private async Task<CapacityTable> CreateFilledAsync()
    {
        CapacityTable table = await CreateAsync(shared.Server.Endpoint, refine: static request =>
        {
            request.AttributeDefinitions.Add(new("l", "N"));
            request.LocalSecondaryIndexes =
            [
                new()
                {
                    IndexName = Lsi,
                    KeySchema = [new("pk", KeyType.HASH), new("l", KeyType.RANGE)],
                    Projection = new() { ProjectionType = ProjectionType.KEYS_ONLY },
                },
            ];
        });
        foreach (int[] numbers in Enumerable.Range(0, Count).Chunk(25))
        {
            List<WriteRequest> puts = [.. numbers.Select(static n => new WriteRequest(new PutRequest(
                new(Item("a", n, ItemBytes)) { ["l"] = Key("a", n)["sk"], ["n"] = Key("a", n)["sk"] })))];
            await table.Sdk.BatchWriteItemAsync(new BatchWriteItemRequest(new() { [table.Name] = puts }), Token);
        }

        return table;
    }
}
