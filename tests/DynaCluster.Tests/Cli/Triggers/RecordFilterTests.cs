using System.Text.Json;
using DynaCluster.Cli.Triggers;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Tests.Cli.Triggers;

public sealed class RecordFilterTests
{
    private static readonly TableDescription s_table = new()
    {
        KeySchema = { new KeySchemaElement { AttributeName = "pk", KeyType = "HASH" } },
        AttributeDefinitions = { new AttributeDefinition { AttributeName = "pk", AttributeType = "S" } },
        StreamSpecification = new() { StreamEnabled = true, StreamViewType = "NEW_IMAGE" },
    };

    [Fact]
    public void Lambdas_document_gives_alternatives()
    {
        RecordFilter filter = new([
            """{"Filters": [{"Pattern": "{\"eventName\":[\"INSERT\"]}"}, {"Pattern": {"eventName": ["REMOVE"]}}]}"""]);
        Assert.Equal(
            [true, false, true],
            ((string[])["INSERT", "MODIFY", "REMOVE"])
                .Select(name => filter.Matches(JsonElement.Parse($$"""{"eventName": "{{name}}"}"""))));
    }

    [Theory]
    [InlineData("""{"Filters": []}""")]
    [InlineData("""{"Filters": [{"pattern": "{}"}]}""")]
    [InlineData("file:///no/such/file")]
    public void An_invalid_document_is_rejected(string value)
        => Assert.Throws<FormatException>(() => new RecordFilter([value]));

    [Theory]
    [InlineData("{'body':{'eventName':['INSERT']}}", "no such value")]
    [InlineData("{'$or':[{'eventName':['insert']},{'eventName':['MODIFY']}]}", "is always")]
    [InlineData("{'dynamodb':{'NewImage':{'pk':[{'exists':true}]}}}", "must end at an attribute's type")]
    [InlineData("{'dynamodb':{'NewImage':{'on':{'BOOL':['true']}}}}", "true or false")]
    [InlineData("{'dynamodb.OldImage.pk.S':['a']}", "view is NEW_IMAGE")]
    [InlineData("{'dynamodb':{'Keys':{'pk':{'N':['1']}}}}", "no key attribute")]
    public void A_condition_that_cannot_match_is_explained(string pattern, string reason)
        => Assert.Contains(reason, Assert.Single(Impossible(pattern)));

    [Theory]
    [InlineData("{'eventName':[{'anything-but':'REMOVE'}],'dynamodb':{'Keys':{'pk':{'S':[{'prefix':'a'}]}}}}")]
    [InlineData("{'dynamodb':{'NewImage':{'a.b':{'M':{'c':{'L':{'N':['1']}}}}}}}")]
    [InlineData("{'dynamodb':{'OldImage':{'pk':{'S':[{'exists':false}]}}}}")]
    [InlineData("{'userIdentity':{'type':['Service'],'principalId':['dynamodb.amazonaws.com']}}")]
    public void A_condition_that_can_match_gets_no_warning(string pattern) => Assert.Empty(Impossible(pattern));

    private static IEnumerable<string> Impossible(string pattern)
        => new RecordFilter([pattern.Replace('\'', '"')]).FindImpossible(s_table);
}
