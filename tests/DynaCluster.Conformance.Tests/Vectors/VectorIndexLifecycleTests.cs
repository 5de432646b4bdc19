using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using static DynaCluster.Conformance.Tests.TestItems;

namespace DynaCluster.Conformance.Tests.Vectors;

public sealed class VectorIndexLifecycleTests(Target target) : VectorTest(target)
{
    [Fact]
    public async Task HazardV03_An_added_index_has_the_valid_items_until_it_is_deleted()
    {
        Table = await CreateTableAsync();
        await PutAsync("a", Vector(2, 0, 0), ("body", S(new string('x', 50_000))));
        await PutAsync("b", Vector(1, 0, 0), ("cat", S("x")));
        await PutAsync("short", Vector(1, 0));
        await PutAsync("text", S("1"));
        await PutAsync("mistyped", Vector(1, 0, 0), ("cat", N(1)));

        TableDescription added = await AddAsync("idx");
        Assert.Equal(
            ("UPDATING", "CREATING", false),
            (added.TableStatus.Value, added.VectorIndexes[0].IndexStatus.Value, added.VectorIndexes[0].Backfilling));
        await WaitAsync(DescribeAsync, static table => table.TableStatus == TableStatus.ACTIVE);
        await PutAsync("c", Vector(3, 0, 0));
        await Client.UpdateItemAsync(
            new() { TableName = Table, Key = Key("short"), UpdateExpression = "REMOVE x" }, Token);

        TableDescription active =
            await WaitAsync(DescribeAsync, static table => table.VectorIndexes[0].IndexStatus == IndexStatus.ACTIVE);
        Assert.Null(active.VectorIndexes[0].Backfilling);
        await FindsAsync("bac", Search("idx", 0, 0, 0));

        Assert.Equal(IndexStatus.DELETING, Assert.Single((await DeleteAsync()).VectorIndexes).IndexStatus);
        TableDescription gone = await WaitAsync(DescribeAsync, static table => table.VectorIndexes.Count == 0);
        Assert.Equal(["pk"], gone.AttributeDefinitions.Select(static one => one.AttributeName));
        await SearchFailsAsync("The table does not have the specified index: idx");
        await PutAsync("short", Vector(1));
    }

    [Fact]
    public async Task An_index_that_is_backfilling_rejects_searches_and_can_be_deleted()
    {
        Table = await CreateTableAsync();
        await AddAsync("idx");
        TableDescription table = await WaitAsync(DescribeAsync, static one => one.TableStatus == TableStatus.ACTIVE);
        Assert.True(table.VectorIndexes[0].Backfilling);
        await Task.WhenAll(
            SearchFailsAsync("Cannot search backfilling vector index: idx"),
            FailsAsync("LimitExceededException", () => AddAsync("other")),
            FailsAsync("ResourceInUseException", () => Client.DeleteTableAsync(Table, Token)));
        await DeleteAsync();
        Assert.Empty((await WaitAsync(DescribeAsync, static one => one.VectorIndexes.Count == 0)).VectorIndexes);
    }

    private async Task SearchFailsAsync(string message) => Assert.Equal(
        message, (await FailsValidationAsync(() => Client.SearchVectorsAsync(Search("idx", 0, 0, 0), Token))).Message);

    private async Task<TableDescription> DescribeAsync() => (await Client.DescribeTableAsync(Table, Token)).Table;

    private Task<TableDescription> DeleteAsync() => UpdateAsync(new() { Delete = new() { IndexName = "idx" } }, null);

    private Task<TableDescription> AddAsync(string name)
    {
        VectorIndex index = Index(name, schema: "cat");
        CreateVectorIndexAction create = new()
        {
            IndexName = name,
            VectorAttribute = index.VectorAttribute,
            Dimensions = index.Dimensions,
            DistanceFunction = index.DistanceFunction,
            SearchSchema = index.SearchSchema,
            Projection = new() { ProjectionType = ProjectionType.KEYS_ONLY },
        };
        return UpdateAsync(new() { Create = create }, [new("cat", "S")]);
    }

    private async Task<TableDescription> UpdateAsync(VectorIndexUpdate update, List<AttributeDefinition>? defined)
        => (await Client.UpdateTableAsync(
            new() { TableName = Table, AttributeDefinitions = defined, VectorIndexUpdates = [update] }, Token))
            .TableDescription;
}
