using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using static DynaCluster.Conformance.Tests.TestItems;

namespace DynaCluster.Conformance.Tests.Vectors;

/// <summary>What SearchVectors returns. Its errors are in Http/vector-exchanges.txt.</summary>
public sealed class SearchTests(Target target) : VectorTest(target)
{
    [Theory]
    [InlineData("COSINE", "abczd", new[] { 0, 0.2, 0.4, 1, 2 })]
    [InlineData("EUCLIDEAN", "aczdb", new[] { 0, 0.894427191, 1, 3, 4.242640687 })]
    [InlineData("DOT_PRODUCT", "baczd", new[] { 4, 1, 0.6, 0, -2 })]
    public async Task Results_are_ordered_by_the_distance_function(string distance, string keys, double[] scores)
    {
        await CreateAsync(Index("idx", distance));
        await PutAsync("a", Vector(1, 0, 0));
        await PutAsync("b", Vector(4, 0, 3));
        await PutAsync("c", Vector(0.6, 0.8, 0));
        await PutAsync("d", Vector(-2, 0, 0));
        await PutAsync("z", Vector(0, 0, 0));
        SearchVectorsRequest search = Search("idx", 1, 0, 0);
        SearchVectorsResponse found = await FindsAsync(keys, search);
        Assert.Equal(
            scores, found.SearchResults.Select(static one => one.Score!.Value), (x, y) => Math.Abs(x - y) < 5e-7);
        search.TopK = 2;
        await FindsAsync(keys[..2], search);
    }

    [Fact]
    public async Task A_search_works_with_floats_and_the_table_keeps_the_numbers()
    {
        await CreateAsync(Index("idx", "DOT_PRODUCT", 1));
        string[] written = ["300000000000000000000000000000000000000", "16777217", "0.1", "0"];
        foreach ((int i, string number) in written.Index())
        {
            await PutAsync($"{i}", L(N(number)));
            Assert.Equal(number, (await GetAsync(Table, Key($"{i}")))!["emb"].L[0].N);
        }

        SearchVectorsRequest search = Search("idx", 2);
        search.ProjectionExpression = "pk, emb";
        List<SearchResultItem> results = (await FindsAsync("0123", search)).SearchResults;
        Assert.Equal([float.MaxValue, 33554432, 0.2f, 0], results.Select(static one => one.Score!.Value));
        Assert.Equal(
            [written[0] + ".0", "16777216.0", "0.1", "0.0"], results.Select(static one => one.Item["emb"].L[0].N));
    }

    [Theory]
    [InlineData("ALL", null, "{cat: 'x', note: 'n', pk: 'a', secret: 's'}")]
    [InlineData("INCLUDE", null, "{cat: 'x', note: 'n', pk: 'a'}")]
    [InlineData("KEYS_ONLY", null, "{cat: 'x', pk: 'a'}")]
    [InlineData("INCLUDE", "secret, note", "{note: 'n'}")]
    [InlineData("KEYS_ONLY", "emb", "{emb: [1.0, -2.5, 0.0]}")]
    [InlineData("KEYS_ONLY", "emb[1], absent", "{emb: [-2.5]}")]
    [InlineData("KEYS_ONLY", "absent", "{}")]
    public async Task HazardV02_A_result_has_what_the_index_and_the_request_project(
        string type, string? projection, string item)
    {
        VectorIndex index = Index("idx", schema: "cat");
        index.Projection = new() { ProjectionType = type, NonKeyAttributes = type == "INCLUDE" ? ["note"] : null };
        await CreateAsync(index);
        await PutAsync("a", Vector(1, -2.5, 0), ("cat", S("x")), ("note", S("n")), ("secret", S("s")));
        SearchVectorsRequest search = Search("idx", 0, 0, 0);
        search.ProjectionExpression = projection;
        Assert.Equal(item, Text(Assert.Single((await FoundAsync(1, search)).SearchResults).Item));
    }

    [Fact]
    public async Task A_condition_selects_the_entries_before_the_nearest_are_chosen()
    {
        await CreateAsync(Index("idx", schema: ["tenant!", "cat", "price"]));
        await PutAsync("a", Vector(1, 0, 0), ("tenant", S("t")), ("cat", S("x")), ("price", N(-5)));
        await PutAsync("b", Vector(2, 0, 0), ("tenant", S("t")), ("cat", S("y")), ("price", N(10)));
        await PutAsync("c", Vector(3, 0, 0), ("tenant", S("t")), ("price", N("10.000000000000000000001")));
        await PutAsync("d", Vector(4, 0, 0), ("tenant", S("t")), ("cat", S("x")));
        await PutAsync("o", Vector(0, 0, 0), ("tenant", S("other")), ("cat", S("x")));
        await PutAsync("n", Vector(0, 0, 0), ("cat", S("x")));
        Dictionary<string, AttributeValue> values =
            Item((":t", S("t")), (":x", S("x")), (":y", S("y")), (":ten", N(10)), (":low", N(-6)));
        (string Filter, string Keys)[] cases =
        [
            ("attribute_exists(price) OR attribute_exists(cat)", "abcd"), ("cat = :x", "ad"), ("cat <> :x", "bc"),
            ("cat IN (:x, :y)", "abd"), ("NOT cat = :y", "acd"), ("attribute_not_exists(cat)", "c"),
            ("price = :ten", "bc"), ("price > :ten", ""), ("price < :ten", "a"), (":ten > price", "a"),
            ("price BETWEEN :low AND :ten", "abc"), ("price >= :ten AND cat = :y OR cat = :x", "abd"),
        ];
        foreach ((string filter, string keys) in cases)
        {
            SearchVectorsRequest search = Search("idx", 0, 0, 0);
            string condition = search.SearchConditionExpression = $"({filter}) AND tenant = :t ";
            search.ExpressionAttributeValues = values
                .Where(value => condition.Split(' ', ',', '(', ')').Contains(value.Key)).ToDictionary();
            await FindsAsync(keys, search);
            search.TopK = 1;
            await FindsAsync(keys[..Math.Min(1, keys.Length)], search);
        }
    }

    [Fact]
    public async Task HazardV01_The_index_follows_every_kind_of_write()
    {
        VectorIndex index = Index("idx");
        index.Projection.ProjectionType = ProjectionType.KEYS_ONLY;
        await CreateAsync(index);
        foreach (char key in "abcde")
        {
            await PutAsync($"{key}", Vector(key, 0, 0));
        }

        await FindsAsync("abcde", Search("idx", 0, 0, 0));
        await Client.DeleteItemAsync(Table, Key("a"), Token);
        await Client.UpdateItemAsync(
            new() { TableName = Table, Key = Key("b"), UpdateExpression = "REMOVE emb" }, Token);
        await Client.ExecuteStatementAsync(
            new() { Statement = $"UPDATE \"{Table}\" SET emb[0] = 1 WHERE pk = 'e'" }, Token);
        await Client.TransactWriteItemsAsync(
            new() { TransactItems = [new() { Put = new() { TableName = Table, Item = Key("c") } }] }, Token);
        PutRequest batched = new(Item(("pk", S("f")), ("emb", Vector(2, 0, 0))));
        await Client.BatchWriteItemAsync(new BatchWriteItemRequest(new() { [Table] = [new(batched)] }), Token);
        await FindsAsync("efd", Search("idx", 0, 0, 0));
    }

    /// <summary>The layout of LangGraph's DynamoDBStore.</summary>
    [Fact]
    public async Task The_HASH_attribute_can_be_the_partition_key_of_the_table()
    {
        CreateTableRequest table = TableWith(Index("idx", "COSINE", 2, "pk!"));
        table.KeySchema.Add(new("sk", KeyType.RANGE));
        table.AttributeDefinitions.Add(new("sk", "N"));
        Table = await CreateTableAsync(table);
        await PutAsync("ann", Vector(0, 1), ("sk", N(1)));
        await PutAsync("ann", Vector(1, 1), ("sk", N(2)));
        await PutAsync("bob", Vector(1, 0), ("sk", N(3)));
        SearchVectorsRequest search = Search("idx", 1, 0);
        (search.SearchConditionExpression, search.ExpressionAttributeValues) = ("pk = :p", Item((":p", S("ann"))));
        Assert.Equal(["2", "1"], (await FindsAsync("annann", search)).SearchResults.Select(one => one.Item["sk"].N));
    }

    [Fact]
    public async Task HazardV12_A_response_above_16_MB_is_rejected_and_a_projection_makes_it_fit()
    {
        await CreateAsync(Index("idx"));
        await Task.WhenAll(Enumerable.Range(0, 43)
            .Select(i => PutAsync($"{i}", Vector(i, 0, 0), ("body", S(new string('x', 400_000))))));
        SearchVectorsRequest search = Search("idx", 0, 0, 0);
        search.ProjectionExpression = "pk";
        await FindsAsync(string.Concat(Enumerable.Range(0, 43)), search);
        search.ProjectionExpression = null;
        Assert.Contains(
            "maximum response size of 16 MB",
            (await FailsValidationAsync(() => Client.SearchVectorsAsync(search, Token))).Message);
        search.TopK = 41;
        Assert.All(
            (await FindsAsync(string.Concat(Enumerable.Range(0, 41)), search)).SearchResults,
            static one => Assert.Equal(400_000, one.Item["body"].S.Length));
    }
}
