using DynaCluster.Router.Seeding;

namespace DynaCluster.Tests.Router.Seeding;

public sealed class SeedTests : SeedFolder
{
    private const string Keys = """
        "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "N"}],
        "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}]
        """;

    /// <summary>Two lines, after which a test adds members and the closing brace.</summary>
    private const string Users = $$"""{"TableName": "users", "BillingMode": "PAY_PER_REQUEST", {{Keys}},""" + "\n";

    private const string Simple = "Resources:\n Users:\n  Type: AWS::Serverless::SimpleTable\n";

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
        Parameters["Stage"] = "test";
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

    [Theory]
    [InlineData("!ImportValue shared-name", "shared-name")]
    [InlineData("!GetAtt Stack.Outputs.Name", "Stack.Outputs.Name")]
    [InlineData("{'Fn::GetAtt': [Stack, Name]}", "Stack.Name")]
    [InlineData("!Sub '{{resolve:ssm:/${AWS::StackName}/name}}'", "ssm:/local/name")]
    public void A_parameter_supplies_what_only_AWS_could_resolve(string expression, string parameter)
    {
        (string, string) file = ("t.yaml", $"{Simple}  Properties:\n   TableName: {expression}");
        Assert.Contains($"--seed-parameters {parameter}=VALUE", ErrorOf(file));
        Parameters[parameter] = "users";
        Assert.Equal("users", Assert.Single(Read(file)).Name);
    }

    [Fact]
    public void A_template_may_have_the_oldest_key_schema_and_the_newest_replica_settings()
    {
        SeedTable[] tables = Read(("t.yaml", $$"""
            Resources:
              Old: {Type: 'AWS::DynamoDB::Table', Properties: {BillingMode: PAY_PER_REQUEST, KeySchema: {
                HashKeyElement: {AttributeName: a, AttributeType: S},
                RangeKeyElement: {AttributeName: b, AttributeType: N} } } }
              New: {Type: 'AWS::DynamoDB::GlobalTable', Properties: { {{Keys.ReplaceLineEndings(" ")}},
                GlobalTableSourceArn: a, Replicas: [{Region: us-east-1, GlobalTableSettingsReplicationMode: b}]} }
            """));
        Assert.Equal(["HASH", "RANGE"], tables[0].Request.KeySchema.Select(static key => key.KeyType));
        Assert.Equal((2, 2), (tables.Length, Warnings.Count));
    }

    [Theory]
    [InlineData(".5", "{'N':'0.5'}")]
    [InlineData("+3.", "{'N':'3'}")]
    [InlineData("0x1F", "{'N':'31'}")]
    [InlineData("-1e3", "{'N':'-1e3'}")]
    [InlineData("!!int '007'", "{'N':'7'}")]
    [InlineData("007", "{'S':'007'}")]
    [InlineData("!!str 1", "{'S':'1'}")]
    [InlineData("1.2.3", "{'S':'1.2.3'}")]
    [InlineData("!!bool 'True'", "{'BOOL':true}")]
    [InlineData("!!binary aGk=", "{'B':'aGk='}")]
    [InlineData("{$BS: [!!binary aGk=]}", "{'BS':['aGk=']}")]
    public void A_YAML_value_keeps_its_type(string yaml, string typed) => Assert.Equal(
        $"{{'id':{{'N':'1'}},'v':{typed}}}",
        ItemsOf(Assert.Single(Read(("t.yaml", $"{Users} Items: [{{id: 1, v: {yaml} }}]}}")))));

    [Theory]
    [InlineData("users.csv", "Id,city\n1,Oslo")]
    [InlineData("users.csv", "1,Oslo\n2,Bern")]
    [InlineData("users.csv", "Title\nid,city\n1,Oslo")]
    [InlineData("users.csv", "id, city\n1,Oslo")]
    [InlineData("users.csv", "id,city\n1")]
    [InlineData("users.csv", "id,\n1,Oslo")]
    [InlineData("users.csv", "id;city\n1.000;Oslo")]
    [InlineData("users.csv", "id,city\n\"1,5\",Oslo")]
    [InlineData("users.csv", "i\0d\0")]
    [InlineData("users.jsonl", "{\"Id\": 1}")]
    [InlineData("users.items.json", "{\"a\": [{\"id\": 1}], \"b\": [{\"id\": 2}]}")]
    public void An_error_in_items_advises_no_option_of_dyna_import(string file, string text)
        => Assert.DoesNotMatch("--|dyna import", ErrorOf(("t.json", Users + "}"), (file, text)));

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
        Assert.Matches("stack.template:3:23: SSESpecification is not applied", Assert.Single(Warnings));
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
        Assert.Matches("The tag is not applied.*Only this replica", string.Concat(Warnings));
    }

    [Fact]
    public void A_table_whose_condition_is_false_is_named_in_a_warning()
    {
        Assert.Empty(Read(("t.yaml", Simple + "  Condition: A\nConditions: {A: !Equals [1, 2]}")));
        Assert.Matches("Users is not created, because the condition A is false", Warnings[0]);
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
    [InlineData("a.yaml", "a: 1\nb:\n\tc: 2", "a.yaml:3:1: .*with a tab")]
    [InlineData("a.yaml", "a: 1\n\n\tc: 2", "a.yaml:3:1: .*with a tab")]
    [InlineData("a.yaml", "a: !!int x", "a.yaml:1:4: The value is not a finite number")]
    [InlineData("a.yaml", "a: &a [*a]", "a.yaml:1:8: Define the anchor")]
    [InlineData("a.yaml", Simple + "  Properties: {TableName: a b}", "a.yaml:4:15: .*tableName")]
    [InlineData("a.yaml", Simple + "  Properties: {TableName: !Ref A}", "a.yaml:4:27: .*--seed-parameters A=")]
    [InlineData("a.yaml", Simple + "  Condition: A\nConditions: {A: !Condition A}", "a.yaml:5:17: .*depends on itself")]
    [InlineData("user.csv", "id\n1", "user.csv: The seed defines no table user")]
    public void An_error_names_the_file_the_position_and_the_cause(string file, string text, string message)
        => Assert.Matches(message, ErrorOf((file, text)));

    [Fact]
    public void A_misspelt_parameter_is_an_error()
    {
        Parameters["Stag"] = "test";
        Assert.Matches("has the parameter Stag", ErrorOf(("a.yml", Simple)));
    }

    [Fact]
    public void Aliases_cannot_expand_without_a_limit()
    {
        string text = "- &a0 x" + string.Concat(Enumerable.Range(0, 60).Select(i => $"\n- &a{i + 1} [*a{i}, *a{i}]"));
        Assert.Matches("aliases expand", ErrorOf(("a.yml", text)));
    }
}
