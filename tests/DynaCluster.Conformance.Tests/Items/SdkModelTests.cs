using Amazon.DynamoDBv2.DataModel;
using Amazon.DynamoDBv2.DocumentModel;
using Amazon.DynamoDBv2.Model;

namespace DynaCluster.Conformance.Tests.Items;

/// <summary>The two models that the SDK has above its client. They send the parameters from before expressions by
/// themselves.</summary>
public sealed class SdkModelTests(Target target) : ConformanceTest(target)
{
    [Fact]
    public async Task The_object_mapper_notices_a_version_that_is_not_the_newest()
    {
        string table = await CreateTableAsync();
        using DynamoDBContext context = new DynamoDBContextBuilder()
            .WithDynamoDBClient(() => Client)
            .ConfigureContext(config => config.DisableFetchingTableMetadata = true)
            .Build();
        SaveConfig save = new() { OverrideTableName = table };
        await context.SaveAsync(new Page { Id = "p", Text = "one" }, save, Token);
        LoadConfig load = new() { OverrideTableName = table };
        Page first = await context.LoadAsync<Page>("p", load, Token);
        Page second = await context.LoadAsync<Page>("p", load, Token);
        first.Text = "two";
        await context.SaveAsync(first, save, Token);
        second.Text = "three";
        await Assert.ThrowsAsync<ConditionalCheckFailedException>(() => context.SaveAsync(second, save, Token));
        Assert.Equal("two", (await context.LoadAsync<Page>("p", load, Token)).Text);
    }

    [Fact]
    public async Task Documents_are_written_changed_and_found()
    {
        ITable table = new TableBuilder(Client, await CreateTableAsync("S", "N"))
            .AddHashKey("pk", DynamoDBEntryType.String).AddRangeKey("sk", DynamoDBEntryType.Numeric).Build();
        IDocumentBatchWrite batch = table.CreateBatchWrite();
        for (int i = 0; i < 30; i++)
        {
            batch.AddDocumentToPut(new Document { ["pk"] = "k", ["sk"] = i, ["kind"] = i % 2 == 0 ? "even" : "odd" });
        }

        await batch.ExecuteAsync(Token);
        Document change = new() { ["pk"] = "k", ["sk"] = 4, ["tags"] = new List<string> { "a", "b" }, ["kind"] = null };
        Document changed = await table.UpdateItemAsync(
            change, new UpdateItemOperationConfig { ReturnValues = ReturnValues.AllNewAttributes }, Token);
        Assert.Equal(["a", "b"], changed["tags"].AsListOfString());

        QueryFilter filter = new("pk", QueryOperator.Equal, "k");
        filter.AddCondition("sk", QueryOperator.Between, 2, 9);
        filter.AddCondition("kind", ScanOperator.Equal, "even");
        List<Document> found = await table.Query(new QueryOperationConfig { Filter = filter, Limit = 3 })
            .GetRemainingAsync(Token);
        Assert.Equal([2, 6, 8], found.Select(one => one["sk"].AsInt()));
    }

    [Fact]
    public async Task A_document_is_changed_only_as_long_as_it_is_what_was_read()
    {
        ITable table = new TableBuilder(Client, await CreateTableAsync())
            .AddHashKey("pk", DynamoDBEntryType.String).Build();
        Document read = new() { ["pk"] = "k", ["text"] = "one" };
        await table.PutItemAsync(read, Token);
        PutItemOperationConfig unchanged = new() { Expected = read };
        await table.PutItemAsync(new Document { ["pk"] = "k", ["text"] = "two" }, unchanged, Token);
        await Assert.ThrowsAsync<ConditionalCheckFailedException>(
            () => table.PutItemAsync(new Document { ["pk"] = "k", ["text"] = "three" }, unchanged, Token));
        Assert.Equal("two", (await table.GetItemAsync("k", Token))["text"].AsString());
    }

    [DynamoDBTable("pages")]
    public sealed class Page
    {
        [DynamoDBHashKey("pk")]
        public string Id { get; set; } = "";

        public string Text { get; set; } = "";

        [DynamoDBVersion]
        public int? Version { get; set; }
    }
}
