using System.Text.Json.Nodes;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Router.Requests;
using DynaCluster.Tests.Placement.Catalog;

namespace DynaCluster.Tests.Router.Tables;

/// <summary>SSESpecification and SSEDescription, and the catalog's rules behind them.</summary>
public sealed class EncryptionTests
{
    private const string Own = "arn:aws:kms:us-east-1:000000000000:key/app-1";
    private const string Managed = """{"Enabled":true}""";
    private const string Customer = $$"""{"Enabled":true,"SSEType":"KMS","KMSMasterKeyId":"{{Own}}"}""";
    private const string Owned = """{"Enabled":false}""";

    private readonly RouterHost _host = new(new RouterOptions { KmsKeys = ["arn:aws:kms:*:000000000000:key/app-?"] });

    private EncryptionState? State => _host.Partitions.View.Current.Cluster.Encryption;

    [Fact]
    public async Task Without_a_master_key_on_every_node_the_request_is_rejected_and_names_the_option()
    {
        Assert.Contains("start every node with --master-key", (await CreateAsync(Managed)).Message);
        Assert.Null(Register(1) ?? Register(2, 5));
        Assert.Contains("Start node 1 with --master-key too", (await CreateAsync(Managed)).Message);
        Assert.Null(Register(1, 6));
        Assert.Contains("Start node 2 with the same --master-key as node 1", (await CreateAsync(Managed)).Message);
        Assert.Null(State);
        Assert.Null(Register(1, 5));
        Assert.Equal(1u, State?.Generation);
    }

    [Fact]
    public async Task The_status_is_UPDATING_until_every_node_has_converted()
    {
        Assert.Null(Register(1) ?? Register(2, 5) ?? Register(1, 5));
        Assert.Equal(
            "UPDATING", (string?)(await CreateAsync(Managed)).Json["TableDescription"]!["SSEDescription"]!["Status"]);
        Report(1, 1);
        Assert.Equal("UPDATING", (string?)(await DescribeAsync())!["Status"]);
        Report(2, 1);
        Assert.Equal("ENABLED", (string?)(await DescribeAsync())!["Status"]);
        Report(2, 0); // hazard R44: it has fetched a plain snapshot
        Assert.Equal("UPDATING", (string?)(await DescribeAsync())!["Status"]);
    }

    [Fact]
    public async Task A_plain_cluster_does_not_claim_that_a_table_is_encrypted_by_default()
    {
        await CreateAsync(Owned);
        Assert.Equal(ApiErrors.NothingToUpdate.Message, (await UpdateAsync(Owned)).Message);
    }

    [Fact]
    public async Task UpdateTable_moves_between_all_three_choices_of_key()
    {
        Register(1, 5);
        await CreateAsync(Owned);
        string managed = (string)(await DescribeKeyAsync("alias/aws/dynamodb")).Json["KeyMetadata"]!["Arn"]!;
        Assert.Null(await DescribeAsync());
        Assert.EndsWith("Table is already encrypted by default", (await UpdateAsync(Owned)).Message);
        foreach ((string choice, string? arn) in ((string, string?)[])
            [(Managed, managed), (Customer, Own), (Managed, managed), (Owned, null), (Customer, Own), (Owned, null)])
        {
            Assert.Equal(200, (await UpdateAsync(choice)).Status);
            JsonNode? description = await DescribeAsync();
            Assert.Equal(arn, (string?)description?["KMSMasterKeyArn"]);
            Assert.Equal(arn is null ? null : "KMS", (string?)description?["SSEType"]);
        }
    }

    [Theory]
    [InlineData("""{"Enabled":true,"KMSMasterKeyId":"app-12"}""", "key/app-12 does not exist here")]
    [InlineData("""{"Enabled":true,"KMSMasterKeyId":"alias/mine"}""", "--kms-keys")]
    [InlineData("""{"SSEType":"KMS","KMSMasterKeyId":"app-1"}""", "Set Enabled to true")]
    [InlineData("""{"Enabled":true,"SSEType":"AES256"}""", "SSEType AES256 is not supported")]
    [InlineData("""{"Enabled":true,"SSEType":"rot13"}""", "sSESpecification.sSEType")]
    public async Task An_unknown_key_or_type_creates_nothing(string specification, string message)
    {
        Register(1, 5);
        Assert.Contains(message, (await CreateAsync(specification)).Message);
        Assert.Empty(_host.Partitions.View.Current.Tables);
    }

    [Theory]
    [InlineData("alias/aws/dynamodb", "AWS")]
    [InlineData("arn:aws:kms:us-east-1:000000000000:alias/aws/dynamodb", "AWS")]
    [InlineData("app-1", "CUSTOMER")]
    [InlineData(Own, "CUSTOMER")]
    [InlineData("other", null)]
    public async Task DescribeKey_knows_the_managed_key_and_the_configured_ones(string id, string? manager)
    {
        DoorAnswer answer = await DescribeKeyAsync(id);
        Assert.Equal(manager, (string?)answer.Json["KeyMetadata"]?["KeyManager"]);
        Assert.True(manager is null ? answer.Error == "NotFoundException" : answer.Status == 200, answer.Text);
    }

    [Fact]
    public void HazardR47_No_node_wraps_with_a_key_that_another_one_lacks()
    {
        Assert.Null(Register(1, 5) ?? Register(2, 5));
        Assert.Contains("is encrypted with the master key 0000000000000005", Register(3)?.Message);
        Assert.Contains("is encrypted with the master key 0000000000000005", Register(3, 6)?.Message);
        Assert.Contains("Node 2 does not have the master key 0000000000000006", Register(1, 6, 5)?.Message);
        Assert.Null(Register(1, 5, 6) ?? Register(2, 5, 6) ?? Register(1, 6, 5));
        Assert.NotNull(Register(1, 6));
        Assert.Null(Register(2, 6, 5) ?? Register(1, 6) ?? Register(2, 6));
    }

    [Fact]
    public void Nodes_rebuild_in_turn_and_a_rotation_waits_for_the_previous_one()
    {
        Assert.Null(Register(1) ?? Register(2, 5) ?? Register(1, 5));
        Assert.Equal(
            (true, false), (_host.Partitions.View.Current.MayRebuild(1), _host.Partitions.View.Current.MayRebuild(2)));
        Report(1, 1);
        Assert.True(_host.Partitions.View.Current.MayRebuild(2));
        Assert.Equal(ApiErrors.RotationPending, Change(new() { RotateFrom = 1 }));
        Report(2, 1);
        Assert.Null(Change(new() { RotateFrom = 1 }) ?? Change(new() { RotateFrom = 1 }));
        Assert.Equal(2u, State?.Generation);
    }

    [Fact]
    public async Task HazardR50_A_table_with_a_key_has_no_replica_in_a_plain_region()
    {
        const string replica = """{"TableName":"things","ReplicaUpdates":[{"Create":{"RegionName":"eu-west-1"}}]}""";
        Register(1, 5);
        _host.Partitions.Introduce("eu-west-1");
        await CreateAsync(Managed);
        Assert.Contains("cannot have a replica in eu-west-1", (await _host.CallAsync("UpdateTable", replica)).Message);
        await UpdateAsync(Owned);
        Assert.Equal(200, (await _host.CallAsync("UpdateTable", replica)).Status);
        Assert.Contains("cannot have a replica in eu-west-1", (await UpdateAsync(Managed)).Message);
    }

    private ApiError? Register(byte node, params ulong[] keys)
        => _host.Partitions.Apply(edit => NodeRules.RegisterNode(
        edit,
        new() { Node = new(CatalogBed.Node(node, "a")) { Level = FeatureLevels.Supported, MasterKeys = { keys } } },
        _host.Time.GetUtcNow()).Error);

    private ApiError? Change(EncryptionChange change)
        => _host.Partitions.Apply(edit => EncryptionRules.Apply(edit, change, _host.Time.GetUtcNow()).Error);

    private void Report(ulong node, uint generation)
        => Assert.Null(Change(new() { Report = new() { Node = node, Generation = generation } }));

    private Task<DoorAnswer> CreateAsync(string specification) => _host.CallAsync("CreateTable", $$"""
        {"TableName":"things","BillingMode":"PAY_PER_REQUEST","SSESpecification":{{specification}},
         "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}],
         "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}]}
        """);

    private Task<DoorAnswer> UpdateAsync(string specification)
        => _host.CallAsync("UpdateTable", $$"""{"TableName":"things","SSESpecification":{{specification}} }""");

    private async Task<JsonNode?> DescribeAsync()
        => (await _host.CallAsync("DescribeTable", """{"TableName":"things"}""")).Json["Table"]!["SSEDescription"];

    private Task<DoorAnswer> DescribeKeyAsync(string id) => _host.SendAsync(request =>
    {
        (request.Method, request.ContentType) = ("POST", "application/x-amz-json-1.1");
        request.Headers["X-Amz-Target"] = "TrentService.DescribeKey";
        request.Body = new MemoryStream(System.Text.Encoding.UTF8.GetBytes($$"""{"KeyId":"{{id}}"}"""));
        request.ContentLength = request.Body.Length;
    });
}
