using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using static DynaCluster.Conformance.Tests.TestItems;

namespace DynaCluster.Conformance.Tests.Vectors;

/// <summary>Tables with vector indexes, and searches that wait until an index has followed its table.</summary>
public abstract class VectorTest(Target target) : ConformanceTest(target)
{
    private const int AttemptsMax = 600;

    protected string Table { get; set; } = "";

    internal static AttributeValue Vector(params double[] elements)
        => L([.. elements.Select(static one => N(FormattableString.Invariant($"{one}")))]);

    /// <param name="schema">A name that ends in ! is the HASH attribute.</param>
    internal static VectorIndex Index(
        string name, string distance = "EUCLIDEAN", int dimensions = 3, params string[] schema) => new()
        {
            IndexName = name,
            VectorAttribute = new() { AttributeName = "emb" },
            Dimensions = dimensions,
            DistanceFunction = distance,
            Projection = new() { ProjectionType = ProjectionType.ALL },
            SearchSchema = schema.Length == 0 ? null :
            [
                .. schema.Select(static one => new SearchSchemaElement
                {
                    AttributeName = one.TrimEnd('!'),
                    SearchSchemaElementType = one.EndsWith('!') ? "HASH" : "INLINE_FILTER",
                }),
            ],
        };

    /// <summary>The key is pk. Of the search attributes, price is a number and the others are strings.</summary>
    internal static CreateTableRequest TableWith(params VectorIndex[] indexes) => new()
    {
        AttributeDefinitions =
        [
            .. indexes.SelectMany(static index => index.SearchSchema ?? []).Select(static one => one.AttributeName)
                .Prepend("pk").Distinct()
                .Select(static name => new AttributeDefinition(name, name == "price" ? "N" : "S")),
        ],
        KeySchema = [new("pk", KeyType.HASH)],
        BillingMode = BillingMode.PAY_PER_REQUEST,
        VectorIndexes = [.. indexes],
    };

    protected static string KeysOf(SearchVectorsResponse response)
        => string.Concat(response.SearchResults.Select(static result => result.Item["pk"].S));

    protected static async Task<T> WaitAsync<T>(Func<Task<T>> read, Func<T, bool> isDone)
    {
        T last = await read();
        for (int attempt = 0; attempt < AttemptsMax && !isDone(last); attempt++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, Token); // an index changes silently
            last = await read();
        }

        return last;
    }

    protected async Task CreateAsync(params VectorIndex[] indexes) => Table =
        await CreateTableAsync(TableWith(indexes));

    protected Task PutAsync(string key, AttributeValue vector, params (string Name, AttributeValue Value)[] more)
        => PutAsync(Table, Item([("pk", S(key)), ("emb", vector), .. more]));

    protected SearchVectorsRequest Search(string index, params double[] vector)
        => new() { TableName = Table, IndexName = index, SearchVector = Vector(vector).L, TopK = 100 };

    /// <summary>Asserts that the search comes to return these keys, in this order.</summary>
    protected async Task<SearchVectorsResponse> FindsAsync(string keys, SearchVectorsRequest request)
    {
        SearchVectorsResponse response =
            await WaitAsync(() => Client.SearchVectorsAsync(request, Token), found => KeysOf(found) == keys);
        Assert.Equal(keys, KeysOf(response));
        return response;
    }

    /// <summary>The response once it has so many results.</summary>
    protected Task<SearchVectorsResponse> FoundAsync(int count, SearchVectorsRequest request)
        => WaitAsync(() => Client.SearchVectorsAsync(request, Token), found => found.SearchResults.Count == count);
}
