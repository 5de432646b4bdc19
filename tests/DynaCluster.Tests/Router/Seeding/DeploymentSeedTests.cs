using DynaCluster.Router.Seeding;

namespace DynaCluster.Tests.Router.Seeding;

/// <summary>What the CDK, Amplify and the Serverless plugins write or read.</summary>
public sealed class DeploymentSeedTests : SeedFolder
{
    private const string Simple = "'Type': 'AWS::Serverless::SimpleTable'";

    private const string Manifest = """
        {'artifacts': {'Tree': {'type': 'cdk:tree'},
          'Shop': {'type': 'aws:cloudformation:stack', 'properties': {'templateFile': 'Shop.json'}},
          'Stage': {'type': 'cdk:cloud-assembly', 'properties': {'directoryName': 'stage'}}}}
        """;

    private const string Model = """
        {'Parameters': {'Api': {'Type': 'String'}, 'Mode': {'Default': 'PAY_PER_REQUEST'}},
         'Conditions': {'OnDemand': {'Fn::Equals': [{'Ref': 'Mode'}, 'PAY_PER_REQUEST']}},
         'Resources': {'NoteTable': {'Type': 'Custom::AmplifyDynamoDBTable', 'Properties': {
           'ServiceToken': {'Ref': 'Manager'}, 'tableName': {'Fn::Sub': ['Note-${id}-NONE', {'id': {'Ref': 'Api'}}]},
           'attributeDefinitions': [{'attributeName': 'id', 'attributeType': 'S'}],
           'keySchema': [{'attributeName': 'id', 'keyType': 'HASH'}],
           'billingMode': {'Fn::If': ['OnDemand', 'PAY_PER_REQUEST', {'Ref': 'AWS::NoValue'}]},
           'globalSecondaryIndexes': [{'indexName': 'byId', 'keySchema': [{'attributeName': 'id', 'keyType': 'HASH'}],
             'projection': {'projectionType': 'ALL'},
             'provisionedThroughput': {'Fn::If': ['OnDemand', {'Ref': 'AWS::NoValue'}, {'ReadCapacityUnits': 5}]}}],
           'sseSpecification': {'sseEnabled': false}, 'streamSpecification': {'streamViewType': 'NEW_IMAGE'},
           'timeToLiveSpecification': {'attributeName': 'until', 'enabled': true},
           'deletionProtectionEnabled': false, 'replaceTableUponGsiUpdate': true}}},
         'Outputs': {'Name': {'Value': {'Ref': 'NoteTable'}}}}
        """;

    [Theory]
    [InlineData("{TableName: users}", "users-history")]
    [InlineData("{}", "Users-history")]
    public void A_Ref_to_a_table_is_its_name(string properties, string name) => Assert.Equal(name, Read(("t.yaml", $$"""
        Resources:
          History: { {{Simple}}, Properties: {TableName: !Sub '${Users}-history'} }
          Users: { {{Simple}}, Properties: {{properties}} }
        """))[0].Name);

    [Fact]
    public void A_table_that_is_named_after_itself_is_an_error() => Assert.Contains(
        "depends on itself",
        ErrorOf(("t.yaml", $$"""Resources: {A: { {{Simple}}, Properties: {TableName: !Ref A} } }""")));

    [Fact]
    public void A_directory_of_the_CDK_has_the_tables_of_its_nested_stacks_and_stages()
    {
        SeedTable[] tables = ReadAssembly($$$$$"""
            'Api': {'Type': 'AWS::AppSync::GraphQLApi'},
            'Data': {'Type': 'AWS::CloudFormation::Stack', 'Properties': {
              'TemplateURL': {'Fn::Join': ['', ['https://s3.', {'Ref': 'AWS::URLSuffix'}, '/0a1b.json']]},
              'Parameters': {'Api': {'Fn::GetAtt': ['Api', 'ApiId']}, 'Manager': {'Fn::GetAtt': ['F', 'Arn']}}}},
            'Log': { {{{{{Simple}}}}}, 'Properties': {'TableName': {'Fn::Sub': '${Data.Outputs.Name}-log'}}}
            """);

        Assert.Equal(["Note-local-NONE", "Note-local-NONE-log", "Staged"], tables.Select(static one => one.Name));
        Assert.Equal("byId", Assert.Single(tables[0].Request.GlobalSecondaryIndexes).IndexName);
        Assert.Equal("until", tables[0].Ttl?.AttributeName);
        Assert.True(tables[0].Request.StreamSpecification.StreamEnabled);
        Assert.Empty(Warnings);
    }

    [Theory]
    [InlineData($"'A': {{{Simple}, 'Properties': {{'TableName': 'Staged'}}}}", "defines Staged too")]
    [InlineData("'Data': {'Type': 'AWS::CloudFormation::Stack', 'Properties': {'TemplateURL': 'x'}}", "not expanded")]
    [InlineData("'Copy': {'Type': 'Custom::DynamoDBReplica'}", "the type Custom::DynamoDBReplica")]
    [InlineData(
        "'Data': {'Type': 'AWS::CloudFormation::Stack', 'Metadata': {'aws:asset:path': 'Model.json'}}",
        "--seed-parameters Api=VALUE. The Amplify table NoteTable is not created")]
    public void What_a_stack_has_and_the_seed_skips_is_named(string resources, string warning)
    {
        Assert.Equal("Staged", Assert.Single(ReadAssembly(resources)).Name);
        Assert.Contains(warning, Assert.Single(Warnings));
    }

    [Fact]
    public void Stacks_import_from_each_other_and_keep_their_tables_apart()
    {
        SeedTable[] tables = Read([.. ((IEnumerable<(string Name, string Text)>)
        [
            ("cdk.out", "{}"),
            ("manifest.json", """
                {'artifacts': {'A': {'type': 'aws:cloudformation:stack', 'properties': {'templateFile': 'a.json'}},
                  'B': {'type': 'aws:cloudformation:stack', 'properties': {'templateFile': 'b.json'}}}}
                """),
            ("a.json", $$$$"""
                {'Resources': {'Items': { {{{{Simple}}}} }, 'Log': { {{{{Simple}}}}, 'Properties': {'TableName':
                  {'Fn::Join': ['.', [{'Ref': 'AWS::StackName'}, {'Fn::ImportValue': 'B:Name'}]]} } } } }
                """),
            ("b.json", $$$$"""
                {'Resources': {'Items': { {{{{Simple}}}} } },
                 'Outputs': {'Name': {'Value': {'Ref': 'Items'}, 'Export': {'Name': 'B:Name'} } } }
                """),
        ]).Select(static file => (file.Name, file.Text.Replace('\'', '"')))]);

        Assert.Equal(["Items", "A.B-Items", "B-Items"], tables.Select(static one => one.Name));
        Assert.Empty(Warnings);
    }

    [Fact]
    public void A_Buffer_in_a_serverless_source_is_a_binary_value() => Assert.Contains(
        "{'id':{'S':'e'},'b':{'B':'AQI='}}",
        ItemsOf(ReadService("dynamodb", "true", """
            {table: shop-users, sources: [a.json, b.json, empty.json, .fixtures/buffer.json]}
            """)));

    [Fact]
    public void A_stack_that_includes_itself_is_an_error() => Assert.Contains(
        "nested",
        Assert.Throws<SeedException>(() => ReadAssembly(
            "'Data': {'Type': 'AWS::CloudFormation::Stack', 'Metadata': {'aws:asset:path': 'Shop.json'}}")).Message);

    [Theory]
    [InlineData("dynamodb")]
    [InlineData("serverless-dynamodb")]
    public void The_items_that_a_serverless_file_names_are_loaded_once(string section)
    {
        SeedTable table = ReadService(section, "true", """
            {table: '${self:service}-users', sources: [a.json, empty.json]}, {table: !Ref Users, rawsources: [b.json]}
            """);

        Assert.Equal("{'id':{'S':'a'}}{'id':{'S':'b'}}{'id':{'S':'c'}}", ItemsOf(table));
        Assert.Empty(Warnings);
    }

    [Theory]
    [InlineData("main", "", "does not select the category more")]
    [InlineData("true", "{table: shop-users, sources: [none.json]}", "none.json does not exist")]
    [InlineData("true", "{table: shop-users, sources: [items.js]}", "runs no program")]
    [InlineData("true", "{table: shop-users, sources: [.fixtures/bad.json]}", "No item of")]
    [InlineData("true", "{table: shop-users, source: [a.json]}", "names no file")]
    [InlineData("true", "{table: other, sources: [a.json]}", "defines no table other")]
    [InlineData("true", "{table: '${ssm:/name}', sources: [a.json]}", "ssm:/name has no value")]
    public void Items_that_are_not_loaded_are_named(string start, string source, string warning)
    {
        SeedTable table = ReadService(
            "dynamodb", start, $"{{table: shop-users, sources: [a.json, b.json, empty.json]}}, {source}");
        Assert.Equal(start == "true" ? 3 : 2, table.Rows.Count);
        Assert.Contains(warning, Assert.Single(Warnings));
    }

    private SeedTable ReadService(string section, string start, string sources) => Assert.Single(Read(
        ("serverless.yml", $$"""
            service: shop
            custom:
              {{section}}:
                start: {seed: {{start}} }
                seed:
                  main: {sources: [{{sources}}]}
                  more: {sources: [{table: shop-users, sources: [.fixtures/c.json]}]}
            resources: {Resources: {Users: { {{Simple}}, Properties: {TableName: '${self:service}-users'} } } }
            """),
        ("a.json", """[{"id": "a"}]"""), ("b.json", """[{"id":{"S":"b"}}]"""), ("empty.json", "[]"),
        (".fixtures/buffer.json", """[{"id": "e", "b": {"type": "Buffer", "data": [1, 2]}}]"""),
        (".fixtures/c.json", """{"id": "c"}"""), (".fixtures/bad.json", """[{"id": "d"}, {"id": 1}]""")));

    private SeedTable[] ReadAssembly(string resources) => Read([.. ((IEnumerable<(string Name, string Text)>)
    [
        ("cdk.out", "{}"), ("manifest.json", Manifest), ("tree.json", "{}"), ("Model.json", Model),
        ("Shop.json", $"{{'Resources': {{{resources}}}}}"),
        ("Shop.assets.json", "{'files': {'0a1b': {'source': {'path': 'Model.json'}}}}"),
        ("stage/manifest.json", Manifest.Replace("cdk:cloud-assembly", "none")),
        ("stage/Shop.json", $"{{'Resources': {{'Staged': {{{Simple}}}}}}}"),
    ]).Select(static file => (file.Name, file.Text.Replace('\'', '"')))]);
}
