using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;

namespace DynaCluster.Conformance.Tests.Tags;

public sealed class TagTests(Target target) : ConformanceTest(target)
{
    [Fact]
    public async Task Tags_are_made_with_the_table_replaced_and_taken_away()
    {
        string table = await CreateTableAsync(new CreateTableRequest
        {
            AttributeDefinitions = [new("pk", "S")],
            KeySchema = [new("pk", KeyType.HASH)],
            BillingMode = BillingMode.PAY_PER_REQUEST,
            Tags = [new Tag { Key = "stage", Value = "test" }, new Tag { Key = "empty", Value = "" }],
        });
        string arn = (await Client.DescribeTableAsync(table, Token)).Table.TableArn;
        Assert.Equal(["empty=", "stage=test"], await TagsAsync(arn));

        await Client.TagResourceAsync(
            new TagResourceRequest
            {
                ResourceArn = arn,
                Tags = [new Tag { Key = "stage", Value = "live" }, new Tag { Key = "team", Value = "ä" }],
            },
            Token);
        Assert.Equal(["empty=", "stage=live", "team=ä"], await TagsAsync(arn));

        await Client.UntagResourceAsync(
            new UntagResourceRequest { ResourceArn = arn, TagKeys = ["empty", "never"] }, Token);
        Assert.Equal(["stage=live", "team=ä"], await TagsAsync(arn));
    }

    [Fact]
    public async Task A_table_has_fifty_tags_at_most()
    {
        string table = await CreateTableAsync();
        string arn = (await Client.DescribeTableAsync(table, Token)).Table.TableArn;
        List<Tag> tags = [.. Enumerable.Range(0, 51).Select(n => new Tag { Key = $"k{n}", Value = "" })];
        await FailsValidationAsync(
            () => Client.TagResourceAsync(new TagResourceRequest { ResourceArn = arn, Tags = tags }, Token));
        Assert.Empty(await TagsAsync(arn));
    }

    [Fact]
    public async Task What_is_no_table_cannot_be_tagged()
    {
        TagResourceRequest request = new()
        {
            ResourceArn = "nothing",
            Tags = [new Tag { Key = "a", Value = "b" }],
        };
        await FailsValidationAsync(() => Client.TagResourceAsync(request, Token));
    }

    private async Task<string[]> TagsAsync(string arn)
    {
        ListTagsOfResourceResponse answer = await Client.ListTagsOfResourceAsync(
            new ListTagsOfResourceRequest { ResourceArn = arn }, Token);
        return [.. (answer.Tags ?? []).Select(tag => $"{tag.Key}={tag.Value}").Order(StringComparer.Ordinal)];
    }
}
