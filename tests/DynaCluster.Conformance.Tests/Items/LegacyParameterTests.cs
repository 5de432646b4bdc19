using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;

namespace DynaCluster.Conformance.Tests.Items;

/// <summary>The parameters from before expressions, which object mappers and older libraries still send.</summary>
public sealed class LegacyParameterTests(Target target) : ConformanceTest(target)
{
    [Theory]
    [InlineData("EQ", "b", true)]
    [InlineData("EQ", "c", false)]
    [InlineData("NE", "c", true)]
    [InlineData("LE", "b", true)]
    [InlineData("LT", "b", false)]
    [InlineData("GE", "b", true)]
    [InlineData("GT", "a", true)]
    [InlineData("CONTAINS", "b", true)]
    [InlineData("NOT_CONTAINS", "b", false)]
    [InlineData("BEGINS_WITH", "c", false)]
    [InlineData("IN", "b", true)]
    public async Task Expected_decides_a_write(string comparison, string value, bool holds)
    {
        string table = await CreateTableAsync();
        await PutAsync(table, new() { ["pk"] = new("k"), ["a"] = new("b") });
        PutItemRequest request = new()
        {
            TableName = table,
            Item = new() { ["pk"] = new("k") },
            Expected = new()
            {
                ["a"] = new() { ComparisonOperator = comparison, AttributeValueList = [new AttributeValue(value)] },
            },
        };
        Task write = Client.PutItemAsync(request, Token);
        if (holds)
        {
            await write;
        }
        else
        {
            await Assert.ThrowsAsync<ConditionalCheckFailedException>(() => write);
        }
    }

    [Fact]
    public async Task One_of_several_expectations_is_enough_with_or()
    {
        string table = await CreateTableAsync();
        await PutAsync(table, new() { ["pk"] = new("k"), ["a"] = new("b") });
        DeleteItemRequest request = new()
        {
            TableName = table,
            Key = new() { ["pk"] = new("k") },
            Expected = new()
            {
                ["a"] = new(new AttributeValue("other")),
                ["none"] = new(exists: false),
            },
        };
        await Assert.ThrowsAsync<ConditionalCheckFailedException>(() => Client.DeleteItemAsync(request, Token));
        request.ConditionalOperator = ConditionalOperator.OR;
        await Client.DeleteItemAsync(request, Token);
    }

    [Fact]
    public async Task Attribute_updates_put_add_and_delete()
    {
        string table = await CreateTableAsync();
        await PutAsync(table, new()
        {
            ["pk"] = new("k"),
            ["number"] = new() { N = "1" },
            ["set"] = new() { SS = ["a", "b"] },
            ["list"] = new() { L = [new AttributeValue("a")] },
            ["gone"] = new("x"),
        });
        UpdateItemResponse updated = await Client.UpdateItemAsync(
            new UpdateItemRequest
            {
                TableName = table,
                Key = new() { ["pk"] = new("k") },
                ReturnValues = ReturnValue.ALL_NEW,
                AttributeUpdates = new()
                {
                    ["new"] = new(new AttributeValue("n"), AttributeAction.PUT),
                    ["number"] = new(new AttributeValue { N = "2" }, AttributeAction.ADD),
                    ["set"] = new(new AttributeValue { SS = ["a"] }, AttributeAction.DELETE),
                    ["list"] = new(new AttributeValue { L = [new AttributeValue("b")] }, AttributeAction.ADD),
                    ["gone"] = new() { Action = AttributeAction.DELETE },
                },
            },
            Token);
        Assert.Equal(["list", "new", "number", "pk", "set"], updated.Attributes.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(
            ("n", "3", "b", 2),
            (updated.Attributes["new"].S, updated.Attributes["number"].N, Assert.Single(updated.Attributes["set"].SS),
                updated.Attributes["list"].L.Count));
    }

    [Fact]
    public async Task Key_conditions_filters_and_attributes_to_get_read()
    {
        string table = await CreateTableAsync(sortType: "N");
        for (int n = 1; n <= 4; n++)
        {
            await PutAsync(table, new()
            {
                ["pk"] = new("k"),
                ["sk"] = new() { N = $"{n}" },
                ["even"] = new() { BOOL = n % 2 == 0 },
            });
        }

        Condition even = new()
        {
            ComparisonOperator = ComparisonOperator.EQ,
            AttributeValueList = [new AttributeValue { BOOL = true }],
        };
        QueryResponse found = await Client.QueryAsync(
            new QueryRequest
            {
                TableName = table,
                KeyConditions = new()
                {
                    ["pk"] = new() { ComparisonOperator = "EQ", AttributeValueList = [new AttributeValue("k")] },
                    ["sk"] = new() { ComparisonOperator = "GT", AttributeValueList = [new AttributeValue { N = "2" }] },
                },
                QueryFilter = new() { ["even"] = even },
                AttributesToGet = ["sk"],
            },
            Token);
        Assert.Equal((1, 2), (found.Count, found.ScannedCount));
        Assert.Equal("4", Assert.Single(found.Items)["sk"].N);
        Assert.Single(found.Items[0]);

        ScanResponse scanned = await Client.ScanAsync(
            new ScanRequest { TableName = table, ScanFilter = new() { ["even"] = even } }, Token);
        Assert.Equal(["2", "4"], scanned.Items.Select(item => item["sk"].N));
    }
}
