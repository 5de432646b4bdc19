using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;

namespace DynaCluster.Conformance.Tests.GlobalTables;

/// <summary>What one region can show of global tables: descriptions without replicas, and what is refused.</summary>
public sealed class GlobalTableTests(Target target) : ConformanceTest(target)
{
    private const string Withdrawn = "DynamoDB global tables version 2017.11.29 is not supported.";

    private string _table = "";

    public override async ValueTask InitializeAsync() => _table = await CreateTableAsync();

    [Fact]
    public async Task A_table_of_one_region_says_nothing_of_replicas()
    {
        TableDescription table = (await Client.DescribeTableAsync(_table, Token)).Table;
        Assert.Equal((null, true), (table.GlobalTableVersion, table.Replicas is null or { Count: 0 }));
    }

    [Fact]
    public async Task The_tables_own_region_is_no_replica_to_add()
        => await RefusedAsync("Cannot add or delete the local region", Create("us-east-1"));

    [Fact]
    public async Task A_region_that_does_not_exist_gets_no_replica()
        => await RefusedAsync("Region us-fake-1 is not supported.", Create("us-fake-1"));

    [Fact]
    public async Task A_replica_that_is_not_there_is_not_deleted() => await RefusedAsync(
        "Replica specified in the Replica Update or Replica Delete action of the request was not found.",
        new ReplicationGroupUpdate { Delete = new DeleteReplicationGroupMemberAction { RegionName = "eu-west-1" } });

    [Fact]
    public async Task Two_replicas_are_not_added_at_once() => await RefusedAsync(
        "more than one create or delete replica actions not allowed", Create("eu-west-1"), Create("eu-west-2"));

    [Fact]
    public async Task An_update_of_a_replica_says_what_to_change() => await RefusedAsync(
        "There are no actions specified in the Replica Update Action of the request.",
        new ReplicationGroupUpdate { Update = new UpdateReplicationGroupMemberAction { RegionName = "eu-west-1" } });

    [Fact]
    public async Task Replicas_are_the_only_change_of_their_request()
    {
        AmazonDynamoDBException e = await FailsValidationAsync(() => Client.UpdateTableAsync(
            new UpdateTableRequest
            {
                TableName = _table,
                DeletionProtectionEnabled = false,
                ReplicaUpdates = [Create("eu-west-1")],
            },
            Token));
        Assert.Contains("Replica modification must be the only operation in the request", e.Message);
    }

    [Fact]
    public async Task Tables_of_the_older_version_are_not_made()
    {
        AmazonDynamoDBException e = await FailsValidationAsync(() => Client.CreateGlobalTableAsync(
            new CreateGlobalTableRequest
            {
                GlobalTableName = _table,
                ReplicationGroup = [new Replica { RegionName = "us-east-1" }, new Replica { RegionName = "eu-west-1" }],
            },
            Token));
        Assert.Contains(Withdrawn, e.Message);
    }

    [Fact]
    public async Task A_table_of_one_region_is_no_global_table()
        => await FailsAsync("GlobalTableNotFoundException", () => Client.DescribeGlobalTableAsync(
            new DescribeGlobalTableRequest { GlobalTableName = _table }, Token));

    private static ReplicationGroupUpdate Create(string region)
        => new() { Create = new CreateReplicationGroupMemberAction { RegionName = region } };

    private async Task RefusedAsync(string message, params ReplicationGroupUpdate[] updates)
    {
        AmazonDynamoDBException e = await FailsValidationAsync(() => Client.UpdateTableAsync(
            new UpdateTableRequest { TableName = _table, ReplicaUpdates = [.. updates] }, Token));
        Assert.Contains(message, e.Message);
    }
}
