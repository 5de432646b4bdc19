using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using static DynaCluster.Conformance.Tests.TestItems;

namespace DynaCluster.Conformance.Tests.Vectors;

public sealed class VectorCapacityTests(Target target) : VectorTest(target)
{
    private static readonly string s_wide = new('9', 38);

    [Theory]
    [InlineData(253, 1, 1024, 1, 1)]
    [InlineData(254, 38, 1024, 1, 1)]
    [InlineData(255, 1, 1026, 2, 1)]
    [InlineData(4096, 1, 16390, 17, 5)]
    [InlineData(4096, 38, 16390, 17, 5)]
    public async Task A_dimension_counts_four_bytes(int dimensions, int digits, int bytes, int writes, int reads)
    {
        await CreateAsync(Index("idx", dimensions: dimensions));
        ConsumedCapacity put = await ChargeAsync(("emb", Repeated(s_wide[..digits], dimensions)));
        GetItemResponse read = await Client.GetItemAsync(
            new() { TableName = Table, Key = Key("a"), ConsistentRead = true, ReturnConsumedCapacity = "TOTAL" },
            Token);
        Assert.Equal(
            ($"idx={bytes}", writes, writes, reads),
            (BytesOf(put), put.CapacityUnits, put.Table.CapacityUnits, read.ConsumedCapacity.CapacityUnits));
    }

    [Fact]
    public async Task The_item_size_limit_counts_the_numbers_as_written()
    {
        await CreateAsync(Index("idx", dimensions: 4096));
        (string, AttributeValue) body = ("body", S(new string('x', 370 * 1024)));
        await PutAsync("a", Repeated("1", 4096), body);
        Assert.Contains(
            "Item size has exceeded",
            (await FailsValidationAsync(() => PutAsync("a", Repeated(s_wide, 4096), body))).Message);
    }

    [Fact]
    public async Task An_index_is_charged_only_if_its_entry_changes()
    {
        VectorIndex keys = Index("keys", schema: "tenant!");
        keys.Projection.ProjectionType = ProjectionType.KEYS_ONLY;
        await CreateAsync(Index("all"), keys);
        (string, AttributeValue) vector = ("emb", Vector(1, 2, 3)), tenant = ("tenant", S("t"));
        Assert.Equal("", BytesOf(await ChargeAsync(tenant)));
        Assert.Equal("all=1024 keys=1024", BytesOf(await ChargeAsync(vector, tenant)));
        Assert.Equal("", BytesOf(await ChargeAsync(vector, tenant)));
        Assert.Equal("all=1529", BytesOf(await ChargeAsync(vector, tenant, ("note", S(new string('x', 1500))))));
        Assert.Equal("all=1529 keys=2048", BytesOf(await ChargeAsync(vector, ("tenant", S("u")))));

        ConsumedCapacity total = (await Client.DeleteItemAsync(
            new() { TableName = Table, Key = Key("a"), ReturnConsumedCapacity = "TOTAL" }, Token)).ConsumedCapacity;
        Assert.Equal(("", 1), (BytesOf(total), total.CapacityUnits));
    }

    [Fact]
    public async Task A_search_is_charged_for_its_vector_and_its_results()
    {
        await CreateAsync(Index("idx", dimensions: 200));
        await PutAsync("a", Repeated("1", 200));
        SearchVectorsRequest search = Search("idx", new double[200]);
        Assert.Null((await FindsAsync("a", search)).ConsumedCapacity);
        search.ReturnConsumedCapacity = "TOTAL";
        Assert.Equal(1024, (await FindsAsync("a", search)).ConsumedCapacity.VectorSearchRequestBytes);
        (search.ReturnConsumedCapacity, search.ProjectionExpression) = ("INDEXES", "pk, emb");
        Assert.Equal(800 + 3 + 803, (await FindsAsync("a", search)).ConsumedCapacity.VectorSearchRequestBytes);
    }

    private static AttributeValue Repeated(string number, int count) => L([.. Enumerable.Repeat(N(number), count)]);

    private static string BytesOf(ConsumedCapacity consumed) => string.Join(' ', (consumed.VectorIndexes ?? [])
        .Select(static index => $"{index.Key}={index.Value.VectorWriteRequestBytes}").Order(StringComparer.Ordinal));

    private async Task<ConsumedCapacity> ChargeAsync(params (string Name, AttributeValue Value)[] attributes)
        => (await Client.PutItemAsync(
            new PutItemRequest(Table, Item([("pk", S("a")), .. attributes])) { ReturnConsumedCapacity = "INDEXES" },
            Token)).ConsumedCapacity;
}
