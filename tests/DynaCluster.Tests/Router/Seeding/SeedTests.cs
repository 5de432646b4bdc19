using DynaCluster.Router.Seeding;

namespace DynaCluster.Tests.Router.Seeding;

public sealed class SeedTests : IDisposable
{
    private const string Keys = """
        "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "N"}],
        "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}]
        """;

    /// <summary>Two lines, after which a test adds members and the closing brace.</summary>
    private const string Users = $$"""{"TableName": "users", "BillingMode": "PAY_PER_REQUEST", {{Keys}},""" + "\n";

    private const string Simple = "Resources:\n Users:\n  Type: AWS::Serverless::SimpleTable\n";

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;
    private readonly Dictionary<string, string> _parameters = [];
    private readonly List<string> _warnings = [];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Items_come_from_the_definition_and_from_files_named_after_the_table()
    {
        const string digits = "12345678901234567890123456789012345678";
        SeedTable table = Assert.Single(Read(
            ("z.json", $$"""[{{Users}} "Items": [{"id": {{digits}}}]}]"""), ("users.csv", "id,name\n2,b\n"),
            ("users.items.json", """{"Items": [{"id":{"N":"3"}}]}"""), (".hidden.json", "{")));
        Assert.Equal(
            [$$$"""{"id":{"N":"{{{digits}}}"}}""", """{"id":{"N":"2"},"name":{"S":"b"}}""", """{"id":{"N":"3"}}"""],
            table.Rows.Select(static row => row.Json.ToStringUtf8()));
    }

    [Theory]
    [InlineData("!Ref AWS::NoValue", "Users")]
    [InlineData("!Sub ${AWS::StackName}-${Stage}-${AWS::Region}", "local-test-us-east-1")]
    [InlineData("!Sub ['a-${b}', {b: !Select [1, !Ref Names]}]", "a-two")]
    [InlineData("!Join ['-', !Split ['/', a/b]]", "a-b")]
    [InlineData("!FindInMap [Tables, !Ref Stage, Name]", "mapped")]
    [InlineData("{'Fn::If': [IsLocal, 007, !GetAtt Other.Name]}", "007")]
    public void The_functions_of_a_template_are_evaluated(string expression, string name)
    {
        _parameters["Stage"] = "test";
        Assert.Equal(name, Assert.Single(Read(("t.yaml", $$$"""
            Parameters: {Stage: {Default: prod}, Names: {Type: CommaDelimitedList, Default: 'one, two'}}
            Mappings: {Tables: {test: {Name: mapped} } }
            Conditions: {IsProd: !Equals [!Ref Stage, prod], IsLocal: !Not [!Condition IsProd]}
            {{{Simple}}}  Properties:
               TableName: {{{expression}}}
             Other: {Type: 'AWS::Serverless::SimpleTable', Condition: IsProd}
             Queue: {Type: 'AWS::SQS::Queue', Properties: {QueueName: !ImportValue name}}
            """))).Name);
    }

    [Fact]
    public void The_properties_of_a_template_are_applied_or_named_in_a_warning()
    {
        SeedTable table = Assert.Single(Read(("stack.template", $$"""
            {"Resources": {"Users": {"Type": "AWS::DynamoDB::Table", "Properties": { {{Keys}},
              "SSESpecification": {"KMSMasterKeyId": {"Fn::GetAtt": ["Key", "Arn"]} },
              "ProvisionedThroughput": {"ReadCapacityUnits": "5", "WriteCapacityUnits": 6},
              "StreamSpecification": {"StreamViewType": "KEYS_ONLY"},
              "PointInTimeRecoverySpecification": {"PointInTimeRecoveryEnabled": true},
              "TimeToLiveSpecification": {"AttributeName": "until", "Enabled": "true"} } } } }
            """)));
        Assert.Equal(5, table.Request.ProvisionedThroughput.ReadCapacityUnits);
        Assert.True(table.Request.StreamSpecification.StreamEnabled);
        Assert.Equal("until", table.Ttl?.AttributeName);
        Assert.NotNull(table.Recovery);
        Assert.Matches("stack.template:3:23: SSESpecification is not applied", Assert.Single(_warnings));
    }

    [Fact]
    public void A_global_table_has_the_settings_of_its_local_replica_and_the_tags_that_can_be_evaluated()
    {
        SeedTable table = Assert.Single(Read(("t.yaml", $$"""
            {Resources: {Users: {Type: 'AWS::DynamoDB::GlobalTable', Properties: { {{Keys}}, Replicas: [
              {Region: eu-west-1},
              {Region: !Ref 'AWS::Region', Tags: [{Key: a, Value: !ImportValue x}, {Key: b, Value: 1}]}]} } } }
            """)));
        Assert.Equal("b", Assert.Single(table.Request.Tags).Key);
        Assert.Matches("The tag is not applied.*Only this replica", string.Concat(_warnings));
    }

    [Fact]
    public void A_table_whose_condition_is_false_is_named_in_a_warning()
    {
        Assert.Empty(Read(("t.yaml", Simple + "  Condition: A\nConditions: {A: !Equals [1, 2]}")));
        Assert.Matches("Users is not created, because the condition A is false", _warnings[0]);
    }

    [Fact]
    public void A_Workbench_model_has_indexes_facets_and_plain_values_in_maps()
    {
        SeedTable table = Assert.Single(Read(("model.json", """
            {"ModelName": "m", "DataModel": [{"TableName": "users",
              "KeyAttributes": {"PartitionKey": {"AttributeName": "id", "AttributeType": "S"}},
              "GlobalSecondaryIndexes": [{"IndexName": "by-age", "Projection": {"ProjectionType": "ALL"},
                "KeyAttributes": {"PartitionKey": {"AttributeName": "age", "AttributeType": "N"},
                  "SortKey": {"AttributeName": "id", "AttributeType": "S"}}}],
              "TableData": [{"id": {"S": "a"}}],
              "TableFacets": [{"TableData": [{"id": {"S": "b"}, "m": {"M": {"l": [1, true, {"S": "x"}]}}}]}]}]}
            """)));
        Assert.Equal(["age", "id"], table.Request.GlobalSecondaryIndexes[0].KeySchema.Select(key => key.AttributeName));
        Assert.Equal(
            """{"id":{"S":"b"},"m":{"M":{"l":{"L":[{"N":"1"},{"BOOL":true},{"S":"x"}]}}}}""",
            table.Rows[1].Json.ToStringUtf8());
    }

    [Theory]
    [InlineData("a.json", "", "a.json:1:1: The file is empty")]
    [InlineData("a.json", Users + "  oops}", "a.json:3:3: The JSON is invalid")]
    [InlineData("a.json", Users + "\"Tagz\": []}", "a.json:3:9: The member `Tagz` is unknown")]
    [InlineData("a.json", Users + "\"Tags\": 1}", "a.json:3:9: A list is expected")]
    [InlineData("a.json", Users + "\"TableName\": 1}", "a.json:3:14: The member `TableName` appears twice")]
    [InlineData("a.json", Users + "\"Items\": [{\"id\": 1},\n {\"x\": 1}]}", "a.json:4:2: Missing the key id")]
    [InlineData("a.json", "[" + Users + "}, " + Users + "}]", "a.json:3:4: The table users is also defined at")]
    [InlineData("a.json", "[{\"id\": 1}]", "a.json:1:1: The file defines no table")]
    [InlineData("a.yaml", "a: 1\n b: 2", "a.yaml:.*: The YAML is invalid")]
    [InlineData("a.yaml", "a: &a [*a]", "a.yaml:1:8: Define the anchor")]
    [InlineData("a.yaml", Simple + "  Properties: {TableName: a b}", "a.yaml:4:15: .*tableName")]
    [InlineData("a.yaml", Simple + "  Properties: {TableName: !Ref A}", "a.yaml:4:27: .*--seed-parameters A=")]
    [InlineData("a.yaml", Simple + "  Condition: A\nConditions: {A: !Condition A}", "a.yaml:5:17: .*depends on itself")]
    [InlineData("user.csv", "id\n1", "user.csv: The seed defines no table user")]
    public void An_error_names_the_file_the_position_and_the_cause(string file, string text, string message)
        => Assert.Matches(message, Assert.Throws<SeedException>(() => Read((file, text))).Message);

    [Fact]
    public void A_misspelt_parameter_is_an_error()
    {
        _parameters["Stag"] = "test";
        Assert.Matches("has the parameter Stag", Assert.Throws<SeedException>(() => Read(("a.yml", Simple))).Message);
    }

    [Fact]
    public void Aliases_cannot_expand_without_a_limit()
    {
        string text = "- &a0 x" + string.Concat(Enumerable.Range(0, 60).Select(i => $"\n- &a{i + 1} [*a{i}, *a{i}]"));
        Assert.Matches("aliases expand", Assert.Throws<SeedException>(() => Read(("a.yml", text))).Message);
    }

    private SeedTable[] Read(params (string Name, string Text)[] files)
    {
        Array.ForEach(files, file => File.WriteAllText(Path.Combine(_folder, file.Name), file.Text));
        return [.. Seed.Read([_folder], new SeedSettings(new(), _parameters, _warnings.Add)).Tables.Values];
    }
}
