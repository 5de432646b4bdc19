namespace DynaCluster.Tests.Router.Seeding;

public sealed class ServerlessSeedTests : SeedFolder
{
    private const string Head = """
        service: shop
        provider: {name: aws, stage: '${sls:stage}', environment: {SECRET: '${ssm:/secret}'}}
        params: {default: {prefix: all}, test: {prefix: own}}
        custom:
          table: ${self:service}-${opt:stage, self:provider.stage}
          names: {dev: first, test: second}
          included: ${file(config/names.yml)}
          loop: ${self:custom.loop}

        """;

    private const string Table = """
        Resources:
          Queue: {Type: 'AWS::SQS::Queue', Properties: {QueueName: '${cf:other.Name}'}}
          Orders:
            Type: AWS::DynamoDB::Table
            Properties:
              BillingMode: PAY_PER_REQUEST
              AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
              KeySchema: [{AttributeName: id, KeyType: HASH}]
              SSESpecification: {KMSMasterKeyId: '${ssm:/key}'}
              TableName:
        """;

    [Theory]
    [InlineData("${self:custom.table}", "shop-dev", "shop-test")]
    [InlineData("${self:custom.names.${sls:stage}}", "first", "second")]
    [InlineData("${param:prefix}-${aws:region}", "all-us-east-1", "own-us-east-1")]
    [InlineData("${env:MISSING, env:SET}", "from-env", "from-env")]
    [InlineData("${self:custom.none, 'a-${opt:stage, \"none\"}'}", "a-none", "a-test")]
    [InlineData("${self:custom.included.table}", "file-dev", "file-test")]
    [InlineData("${file(./config/names.yml):table}", "file-dev", "file-test")]
    [InlineData("!Sub ${AWS::StackName}-${self:provider.region}", "shop-dev-us-east-1", "shop-test-us-east-1")]
    public void Variables_are_resolved_for_the_stage(string expression, string byDefault, string inTest)
    {
        Variables["SET"] = "from-env";
        Assert.Equal(byDefault, Assert.Single(Read(FilesWith(expression))).Name);
        Parameters["stage"] = "test";
        Assert.Equal(inTest, Assert.Single(Read(FilesWith(expression))).Name);
    }

    [Theory]
    [InlineData("${env:TABLE}", "TABLE")]
    [InlineData("${ssm:/${sls:stage}/table}", "ssm:/dev/table")]
    [InlineData("${file(names.js):table}", "file(names.js):table")]
    public void The_error_names_the_parameter_that_supplies_a_value(string expression, string parameter)
    {
        Assert.Contains($"serverless.yml:19:20: {parameter} has no value", ErrorOf(FilesWith(expression)));
        Parameters[parameter] = "orders";
        Assert.Equal("orders", Assert.Single(Read(FilesWith(expression))).Name);
    }

    [Theory]
    [InlineData("${self:custom.loop}", "depends on itself")]
    [InlineData("${self:custom.table", "no closing brace")]
    [InlineData("a-${self:custom.names}", "is not a text")]
    public void A_wrong_variable_is_an_error(string expression, string message)
        => Assert.Contains(message, ErrorOf(FilesWith(expression)));

    [Fact]
    public void Resources_may_be_a_list_of_files_of_which_a_program_is_named_in_a_warning()
    {
        Assert.Equal("shop", Assert.Single(Read(
            ("serverless.yml", Head + "resources:\n- ${file(config/table.yml)}\n- ${file(more.js)}"),
            ("config/table.yml", Table + " ${self:service}"))).Name);
        Assert.Contains(Warnings, static warning => warning.Contains("file(more.js)", StringComparison.Ordinal));
    }

    private static (string, string)[] FilesWith(string name) =>
    [
        ("serverless.yml", $"{Head}resources:\n  {Table.ReplaceLineEndings("\n  ")} {name}"),
        ("config/names.yml", "table: file-${sls:stage}"),
    ];
}
