using DynaCluster.Router.Seeding;

namespace DynaCluster.Tests.Router.Seeding;

/// <summary>The files that people keep for DynamoDB Local.</summary>
public sealed class SavedFileSeedTests : SeedFolder
{
    private const string Batch = """
        {"users": [{"PutRequest": {"Item": {"id": {"S": "u"}}}}],
         "orders": [{"PutRequest": {"Item": {"id": {"S": "o"}}}}]}
        """;

    [Theory]
    [InlineData(0, "PAY_PER_REQUEST")]
    [InlineData(5, "PROVISIONED")]
    public void A_description_gives_its_table_without_the_state(int units, string mode)
    {
        SeedTable table = Assert.Single(Read(("users.json", Description("users", units))));
        Assert.Equal(mode, table.Request.BillingMode);
        Assert.Equal(
            units, Assert.Single(table.Request.GlobalSecondaryIndexes).ProvisionedThroughput?.ReadCapacityUnits ?? 0);
        Assert.Equal("KEYS_ONLY", table.Request.StreamSpecification.StreamViewType);
    }

    [Theory]
    [InlineData("a.json", Batch)]
    [InlineData("users.items.json", Batch)]
    [InlineData("a.json", $$"""{"ReturnConsumedCapacity": "NONE", "RequestItems": {{Batch}} }""")]
    public void Batch_items_go_into_the_tables_that_the_file_names(string file, string text) => Assert.Equal(
        ["{'id': {'S': 'u'}}", "{'id': {'S': 'o'}}"],
        Read(("z.json", $"[{Description("users")}, {Description("orders")}]"), (file, text)).Select(ItemsOf));

    [Fact]
    public void A_batch_for_an_undefined_table_is_an_error()
        => Assert.Contains("defines no table orders", ErrorOf(("z.json", Description("users")), ("a.json", Batch)));

    [Fact]
    public void A_batch_for_one_other_table_goes_into_the_table_of_its_file_name_with_a_warning()
    {
        const string Other = """{"users-prod": [{"PutRequest": {"Item": {"id": {"S": "u"}}}}]}""";
        Assert.Single(Assert.Single(Read(("z.json", Description("users")), ("users.items.json", Other))).Rows);
        Assert.Contains("its items go into users", Assert.Single(Warnings));
    }

    [Fact]
    public void A_dump_gives_all_its_tables_and_pages()
    {
        SeedTable[] tables = Read(
            ("empty/schema.json", Description("empty")), ("users/schema.json", Description("users")),
            ("users/data/0001.json", """{"Items": [{"id":{"S":"a"}}], "LastEvaluatedKey": {"id": {"S": "a"}}}"""),
            ("users/data/0002.json", """{"Items": [{"id":{"S":"b"}}], "Count": 1}"""));
        Assert.Equal(["", "{'id':{'S':'a'}}{'id':{'S':'b'}}"], tables.Select(ItemsOf));
        Assert.Empty(Warnings);
    }

    private static string Description(string name, int units = 0) => $$"""
        {"Table": {"TableName": "{{name}}", "TableStatus": "ACTIVE", "CreationDateTime": 1.7e9, "ItemCount": 3,
          "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}],
          "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
          "ProvisionedThroughput":
            {"NumberOfDecreasesToday": 0, "ReadCapacityUnits": {{units}}, "WriteCapacityUnits": {{units}} },
          "StreamSpecification": {"StreamEnabled": true, "StreamViewType": "KEYS_ONLY"}, "LatestStreamArn": "a",
          "GlobalSecondaryIndexes": [{"IndexName": "again", "IndexStatus": "ACTIVE", "IndexSizeBytes": 0,
            "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}], "Projection": {"ProjectionType": "ALL"},
            "ProvisionedThroughput":
              {"NumberOfDecreasesToday": 0, "ReadCapacityUnits": {{units}}, "WriteCapacityUnits": {{units}} } }]} }
        """;
}
