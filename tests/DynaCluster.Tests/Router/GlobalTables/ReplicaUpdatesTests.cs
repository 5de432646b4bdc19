using System.Text.Json.Nodes;

namespace DynaCluster.Tests.Router.GlobalTables;

/// <summary>Replicas in other regions in UpdateTable and DescribeTable of the HTTP door.</summary>
public sealed class ReplicaUpdatesTests
{
    private const string Warm = """
        "WarmThroughput":{"ReadUnitsPerSecond":12000,"WriteUnitsPerSecond":4000,"Status":"ACTIVE"}
        """;

    private readonly RouterHost _host = new();

    public ReplicaUpdatesTests() => _host.Partitions.Introduce("eu-west-1");

    [Fact]
    public async Task A_replica_is_described_without_this_region()
    {
        await CreateAsync();
        await UpdateAsync(Create("eu-west-1"));
        Assert.Equal(
            "[{\"RegionName\":\"eu-west-1\",\"ReplicaStatus\":\"CREATING\","
            + "\"GlobalTableSettingsReplicationMode\":\"ENABLED_WITH_OVERRIDES\"," + Warm + "}]",
            (await DescribeAsync())["Replicas"]!.ToJsonString()); // described
    }

    [Fact]
    public async Task A_table_with_replicas_is_of_the_current_version()
    {
        await CreateAsync();
        await UpdateAsync(Create("eu-west-1"));
        Assert.Equal("2019.11.21", (string?)(await DescribeAsync())["GlobalTableVersion"]);
    }

    [Theory]
    [InlineData("GlobalTableVersion")]
    [InlineData("Replicas")]
    [InlineData("GlobalTableSettingsReplicationMode")]
    public async Task A_table_of_this_region_alone_says_nothing_of_replicas(string member)
    {
        await CreateAsync();
        Assert.Null((await DescribeAsync())[member]);
    }

    [Fact]
    public async Task A_table_without_a_stream_gets_one_with_its_first_replica()
    {
        await CreateAsync();
        DoorAnswer answer = await UpdateAsync(Create("eu-west-1"));
        Assert.Equal(
            "{\"StreamEnabled\":true,\"StreamViewType\":\"NEW_AND_OLD_IMAGES\"}",
            answer.Json["TableDescription"]!["StreamSpecification"]!.ToJsonString()); // answered
    }

    [Fact]
    public async Task Overrides_of_a_replica_are_described()
    {
        await CreateAsync("\"GlobalSecondaryIndexes\":[{\"IndexName\":\"ind\",\"KeySchema\":[{\"AttributeName\":\"a\","
            + "\"KeyType\":\"HASH\"}],\"Projection\":{\"ProjectionType\":\"ALL\"}}],");
        await UpdateAsync("{\"Create\":{\"RegionName\":\"eu-west-1\",\"OnDemandThroughputOverride\":"
            + "{\"MaxReadRequestUnits\":7},\"TableClassOverride\":\"STANDARD_INFREQUENT_ACCESS\","
            + "\"GlobalSecondaryIndexes\":[{\"IndexName\":\"ind\",\"OnDemandThroughputOverride\":"
            + "{\"MaxReadRequestUnits\":8}}]}}");
        Assert.Equal(
            "{\"RegionName\":\"eu-west-1\",\"ReplicaStatus\":\"CREATING\","
            + "\"OnDemandThroughputOverride\":{\"MaxReadRequestUnits\":7},"
            + "\"GlobalSecondaryIndexes\":[{\"IndexName\":\"ind\","
            + "\"OnDemandThroughputOverride\":{\"MaxReadRequestUnits\":8}}],"
            + "\"ReplicaTableClassSummary\":{\"TableClass\":\"STANDARD_INFREQUENT_ACCESS\"},"
            + "\"GlobalTableSettingsReplicationMode\":\"ENABLED_WITH_OVERRIDES\"," + Warm + "}",
            (await DescribeAsync())["Replicas"]![0]!.ToJsonString()); // described
    }

    [Fact]
    public async Task An_override_of_this_regions_own_replica_is_what_the_table_has()
    {
        await CreateAsync();
        await UpdateAsync(Create("eu-west-1"));
        await UpdateAsync("{\"Update\":{\"RegionName\":\"us-east-1\",\"OnDemandThroughputOverride\":"
            + "{\"MaxReadRequestUnits\":7}}}");
        Assert.Equal("{\"MaxReadRequestUnits\":7}", (await DescribeAsync())["OnDemandThroughput"]?.ToJsonString());
    }

    [Theory]
    [InlineData(
        "", "Value '[]' at 'replicaUpdates' failed to satisfy constraint: Member must have length greater than")]
    [InlineData("{}", "There are no actions specified in the Replica Update Action of the request.")]
    [InlineData(
        "{\"Update\":{\"RegionName\":\"eu-west-1\"}}",
        "There are no actions specified in the Replica Update Action of the request.")]
    [InlineData(
        "{\"Create\":{}}", "Value null at 'replicaUpdates.1.member.create.regionName' failed to satisfy constraint")]
    [InlineData(
        "{\"Create\":{\"RegionName\":\"a\"},\"Delete\":{\"RegionName\":\"b\"}}",
        "Update table operation with more than one type of replica actions not allowed.")]
    [InlineData(
        "{\"Create\":{\"RegionName\":\"a\"}},{\"Delete\":{\"RegionName\":\"b\"}}",
        "Update table operation with more than one type of replica actions not allowed.")]
    [InlineData(
        "{\"Create\":{\"RegionName\":\"a\"}},{\"Create\":{\"RegionName\":\"b\"}}",
        "Update table operation with more than one create or delete replica actions not allowed")]
    [InlineData(
        "{\"Create\":{\"RegionName\":\"us-east-1\"}}",
        "Cannot add or delete the local region through ReplicaUpdates. Use CreateTable, DeleteTable, or UpdateTable")]
    [InlineData(
        "{\"Delete\":{\"RegionName\":\"eu-west-1\"}}",
        "Replica specified in the Replica Update or Replica Delete action of the request was not found.")]
    [InlineData(
        "{\"Create\":{\"RegionName\":\"mars\"}}",
        "Region mars is not supported. The latest version of global tables are only supported in the following "
        + "regions: [eu-west-1].")]
    [InlineData("{\"Create\":{\"RegionName\":\"mars\"}}", "dyna region add mars --endpoints")]
    [InlineData(
        "{\"Create\":{\"RegionName\":\"eu-west-1\",\"KMSMasterKeyId\":\"key\"}}", "key/key does not exist here")]
    [InlineData(
        "{\"Create\":{\"RegionName\":\"eu-west-1\",\"ProvisionedThroughputOverride\":{\"ReadCapacityUnits\":5}}}",
        "Neither ReadCapacityUnits nor WriteCapacityUnits can be specified when BillingMode is PAY_PER_REQUEST")]
    public async Task A_wrong_update_is_refused(string updates, string message)
    {
        await CreateAsync();
        DoorAnswer answer = await UpdateAsync(updates);
        Assert.Equal("ValidationException", answer.Error);
        Assert.Contains(message, answer.Message);
    }

    [Fact]
    public async Task The_same_replica_twice_in_one_request_is_one()
    {
        await CreateAsync();
        Assert.Equal(200, (await UpdateAsync(Create("eu-west-1") + "," + Create("eu-west-1"))).Status);
    }

    [Theory]
    [InlineData("\"DeletionProtectionEnabled\":true")]
    [InlineData("\"TableClass\":\"STANDARD\"")]
    [InlineData("\"StreamSpecification\":{\"StreamEnabled\":true,\"StreamViewType\":\"NEW_IMAGE\"}")]
    public async Task Replicas_are_the_only_change_of_their_request(string other)
    {
        await CreateAsync();
        DoorAnswer answer = await _host.CallAsync(
            "UpdateTable", $"{{\"TableName\":\"tab\",{other},\"ReplicaUpdates\":[{Create("eu-west-1")}]}}");
        Assert.Contains("Replica modification must be the only operation in the request", answer.Message);
    }

    [Theory]
    [InlineData("\"MultiRegionConsistency\":\"STRONG\"", "Unsupported replica count")]
    [InlineData("\"MultiRegionConsistency\":\"WEAK\"", "enum value set: [EVENTUAL, STRONG]")]
    [InlineData(
        "\"GlobalTableWitnessUpdates\":[{\"Create\":{\"RegionName\":\"x\"}}]",
        "MultiRegionConsistency must be set as STRONG")]
    public async Task An_incomplete_request_for_strong_consistency_is_rejected(string member, string message)
    {
        await CreateAsync();
        DoorAnswer answer = await _host.CallAsync(
            "UpdateTable", $"{{\"TableName\":\"tab\",{member},\"ReplicaUpdates\":[{Create("eu-west-1")}]}}");
        Assert.Contains(message, answer.Message);
    }

    [Fact]
    public async Task Eventual_consistency_is_what_there_is()
    {
        await CreateAsync();
        DoorAnswer answer = await _host.CallAsync(
            "UpdateTable",
            $"{{\"TableName\":\"tab\",\"MultiRegionConsistency\":\"EVENTUAL\",\"ReplicaUpdates\":"
            + $"[{Create("eu-west-1")}]}}");
        Assert.Equal(200, answer.Status);
    }

    [Fact]
    public async Task The_stream_of_a_replica_is_not_disabled()
    {
        await CreateAsync();
        await UpdateAsync(Create("eu-west-1"));
        DoorAnswer answer = await _host.CallAsync(
            "UpdateTable", "{\"TableName\":\"tab\",\"StreamSpecification\":{\"StreamEnabled\":false}}");
        Assert.Equal(
            "One or more parameter values were invalid: Disabling Stream is not allowed for a Global Table replica.",
            answer.Message);
    }

    [Fact]
    public async Task A_table_from_which_a_replica_is_copied_is_not_deleted()
    {
        await CreateAsync();
        await UpdateAsync(Create("eu-west-1"));
        DoorAnswer answer = await _host.CallAsync("DeleteTable", "{\"TableName\":\"tab\"}");
        Assert.Contains("it has acted as a source region for new replica(s)", answer.Message);
    }

    private static string Create(string region) => $"{{\"Create\":{{\"RegionName\":\"{region}\"}}}}";

    private async Task CreateAsync(string members = "")
    {
        string definitions = members.Length > 0 ? ",{\"AttributeName\":\"a\",\"AttributeType\":\"S\"}" : "";
        DoorAnswer answer = await _host.CallAsync(
            "CreateTable",
            $"{{\"TableName\":\"tab\",{members}\"AttributeDefinitions\":[{{\"AttributeName\":\"pk\",\"AttributeType\":"
            + $"\"S\"}}{definitions}],\"KeySchema\":[{{\"AttributeName\":\"pk\",\"KeyType\":\"HASH\"}}],"
            + "\"BillingMode\":\"PAY_PER_REQUEST\"}");
        Assert.Equal(200, answer.Status);
    }

    private Task<DoorAnswer> UpdateAsync(string updates)
        => _host.CallAsync("UpdateTable", $"{{\"TableName\":\"tab\",\"ReplicaUpdates\":[{updates}]}}");

    private async Task<JsonNode> DescribeAsync()
        => (await _host.CallAsync("DescribeTable", "{\"TableName\":\"tab\"}")).Json["Table"]!; // made by the test
}
