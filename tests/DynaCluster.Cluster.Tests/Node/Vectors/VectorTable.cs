using DynaCluster.Client;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cluster.Tests.Node.Vectors;

/// <summary>Items whose key is the first element of their vector, so the nearest ones are known. It uses the gRPC API.
/// There are so many items that each group builds codes.</summary>
internal static class VectorTable
{
    public const string Name = "points";
    public const int Count = 1200;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static VectorIndex Index => new()
    {
        IndexName = "near",
        VectorAttribute = new() { AttributeName = "emb" },
        Dimensions = 2,
        DistanceFunction = "EUCLIDEAN",
        Projection = new() { ProjectionType = "KEYS_ONLY" },
        SearchSchema = { new SearchSchemaElement { AttributeName = "odd", SearchSchemaElementType = "INLINE_FILTER" } },
    };

    public static async Task CreateAsync(DynaClient client)
    {
        await client.CreateTableAsync(
            new CreateTableRequest
            {
                TableName = Name,
                BillingMode = "PAY_PER_REQUEST",
                KeySchema = { new KeySchemaElement { AttributeName = "pk", KeyType = "HASH" } },
                AttributeDefinitions =
                {
                    new AttributeDefinition { AttributeName = "pk", AttributeType = "S" },
                    new AttributeDefinition { AttributeName = "odd", AttributeType = "N" },
                },
                VectorIndexes = { Index },
            },
            Token);
        await Eventually.IsSoAsync(
            "the table is active", async () => (await client.DescribeTableAsync(Name, Token)).TableStatus == "ACTIVE");
        await WriteAsync(client, height: 0);
    }

    /// <param name="height">The second element of every vector.</param>
    public static async Task WriteAsync(DynaClient client, int height)
    {
        foreach (int[] keys in Enumerable.Range(0, Count).Chunk(100))
        {
            await Task.WhenAll(keys.Select(key => client.PutItemAsync(
                new PutItemRequest
                {
                    TableName = Name,
                    Item = new()
                    {
                        ["pk"] = new AttributeValue { S = $"{key}" },
                        ["odd"] = Number(key % 2),
                        ["emb"] = new AttributeValue { L = new() { Values = { Number(key), Number(height) } } },
                    },
                },
                Token)));
        }
    }

    /// <summary>Waits until filtered searches all over the index are exact.</summary>
    public static Task CheckAsync(DynaClient client, int height, string table = Name)
        => Eventually.IsSoAsync($"the searches of {table} are exact", async () =>
        {
            for (int first = 1; first < Count; first += 200)
            {
                SearchVectorsResponse response = await client.SearchVectorsAsync(
                    new SearchVectorsRequest
                    {
                        TableName = table,
                        IndexName = "near",
                        SearchVector = { first + 99.25f, height },
                        TopK = 100,
                        SearchConditionExpression = "odd = :one",
                        ExpressionAttributeValues = { [":one"] = Number(1) },
                    },
                    Token);
                if (!response.SearchResults.Select(static one => (one.Item["pk"].S, one.Score)).SequenceEqual(
                    from step in Enumerable.Range(0, 100)
                    let score = Math.Abs((2 * step) - 99.25)
                    orderby score
                    select ($"{first + (2 * step)}", score)))
                {
                    return response.ToString();
                }
            }

            return null;
        });

    private static AttributeValue Number(int value) => new() { N = $"{value}" };
}
