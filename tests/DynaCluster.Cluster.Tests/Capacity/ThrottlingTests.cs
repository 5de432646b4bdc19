using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;
using Google.Protobuf;
using static DynaCluster.Cluster.Tests.Capacity.CapacityTable;
using DynaClient = DynaCluster.Client.DynaClient;
using DynaClientOptions = DynaCluster.Client.DynaClientOptions;
using GrpcThrottlingException = DynaCluster.Client.Errors.ThrottlingException;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>The exception, reason and resource of each limit, and the tags that turn limits on.</summary>
[Collection<SharedServer>]
public sealed class ThrottlingTests(SharedServer shared)
{
    private const string Provisioned = nameof(ProvisionedThroughputExceededException);
    private const string Throttling = nameof(ThrottlingException);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Endpoint => shared.Server.Endpoint;

    [Fact]
    public async Task HazardK07_No_limit_is_enforced_by_default()
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        for (int i = 0; i < 2; i++)
        {
            Assert.Null(await ThrottlingOfAsync(table.PutAsync("large", LargeBytes)));
            Assert.Null(await ThrottlingOfAsync(table.GetAsync("large")));
        }
    }

    [Theory]
    [InlineData(false, Provisioned, "TableWriteProvisionedThroughputExceeded")]
    [InlineData(true, Throttling, "TableWriteMaxOnDemandThroughputExceeded")]
    public async Task A_table_without_write_capacity_throttles_only_writes(bool isOnDemand, string error, string reason)
    {
        using CapacityTable table = await CreateAsync(Endpoint, isOnDemand);
        await table.ExhaustWritesAsync();
        (string, string, string) expected = (error, reason, table.Arn);
        Assert.Equal(expected, await ThrottlingOfAsync(table.PutAsync("a")));
        Assert.Equal(expected, await ThrottlingOfAsync(table.Sdk.UpdateItemAsync(table.Name, Key("a"), null, Token)));
        Assert.Equal(expected, await ThrottlingOfAsync(table.Sdk.DeleteItemAsync(table.Name, Key("large"), Token)));
        Assert.Null((await table.GetAsync("a")).Item);
    }

    [Theory]
    [InlineData(false, Provisioned, "TableReadProvisionedThroughputExceeded")]
    [InlineData(true, Throttling, "TableReadMaxOnDemandThroughputExceeded")]
    public async Task A_table_without_read_capacity_throttles_only_its_own_reads(
        bool isOnDemand, string error, string reason)
    {
        using CapacityTable table = await CreateAsync(Endpoint, isOnDemand);
        await table.ExhaustReadsAsync();
        (string, string, string) expected = (error, reason, table.Arn);
        Assert.Equal(expected, await ThrottlingOfAsync(table.GetAsync("a")));
        Assert.Equal(expected, await ThrottlingOfAsync(table.Sdk.QueryAsync(table.Query("a"), Token)));
        Assert.Equal(expected, await ThrottlingOfAsync(table.Sdk.ScanAsync(new ScanRequest(table.Name), Token)));
        Assert.Null(await ThrottlingOfAsync(table.Sdk.QueryAsync(table.Query("all", Gsi), Token)));
        Assert.Null(await ThrottlingOfAsync(table.PutAsync("a")));
    }

    [Theory]
    [InlineData(false, Provisioned, "IndexWriteProvisionedThroughputExceeded")]
    [InlineData(true, Throttling, "IndexWriteMaxOnDemandThroughputExceeded")]
    public async Task HazardK06_An_index_without_capacity_throttles_only_the_writes_that_change_it(
        bool isOnDemand, string error, string reason)
    {
        using CapacityTable table = await CreateAsync(Endpoint, isOnDemand, LimitIndex);
        await table.ExhaustWritesAsync(isIndexed: true);
        (string, string, string) expected = (error, reason, table.IndexArn);
        Assert.Equal(expected, await ThrottlingOfAsync(table.PutAsync("a", isIndexed: true)));
        Assert.Equal(expected, await ThrottlingOfAsync(table.Sdk.DeleteItemAsync(table.Name, Key("large"), Token)));
        Assert.Null((await table.GetAsync("a")).Item);
        Assert.Null(await ThrottlingOfAsync(table.PutAsync("a")));
    }

    [Theory]
    [InlineData(false, Provisioned, "IndexReadProvisionedThroughputExceeded")]
    [InlineData(true, Throttling, "IndexReadMaxOnDemandThroughputExceeded")]
    public async Task An_index_without_read_capacity_throttles_only_its_own_reads(
        bool isOnDemand, string error, string reason)
    {
        using CapacityTable table = await CreateAsync(Endpoint, isOnDemand, LimitIndex);
        QueryRequest query = table.Query("all", Gsi);
        query.Select = Select.COUNT;
        await table.PutAsync("a", LargeBytes, isIndexed: true);
        await table.PutAsync("b", LargeBytes, isIndexed: true);
        await Eventually.IsSoAsync(
            "the index has both items", async () => (await table.Sdk.QueryAsync(query, Token)).Count == 2);
        await table.EnforceAsync();
        await table.Sdk.QueryAsync(query, Token);

        (string, string, string) expected = (error, reason, table.IndexArn);
        Assert.Equal(expected, await ThrottlingOfAsync(table.Sdk.QueryAsync(query, Token)));
        Assert.Equal(expected, await ThrottlingOfAsync(
            table.Sdk.ScanAsync(new ScanRequest(table.Name) { IndexName = Gsi }, Token)));
        Assert.Null(await ThrottlingOfAsync(table.GetAsync("c")));
    }

    [Theory(Explicit = true)]
    [InlineData(false, true, Provisioned, "TableWriteKeyRangeThroughputExceeded")]
    [InlineData(false, false, Provisioned, "TableReadKeyRangeThroughputExceeded")]
    [InlineData(true, true, Throttling, "TableWriteKeyRangeThroughputExceeded")]
    [InlineData(true, false, Throttling, "TableReadKeyRangeThroughputExceeded")]
    public async Task Strict_mode_throttles_a_hot_key(bool isOnDemand, bool isWrite, string error, string reason)
    {
        using CapacityTable table = await CreateAsync(Endpoint, isOnDemand, LimitIndex);
        await table.PutAsync("hot", LargeBytes);
        await table.EnforceAsync("strict");
        Task CallAsync() => isWrite
            ? table.PutAsync("hot", LargeBytes)
            : table.Sdk.GetItemAsync(new(table.Name, Key("hot"), true) { ProjectionExpression = "pk" }, Token);

        // A key range owes at most one second, so requests must arrive together.
        (string, string, string)?[] outcomes = [];
        await Eventually.IsSoAsync("the key is throttled", async () => (outcomes = await Task.WhenAll(
            Enumerable.Range(0, isWrite ? 4 : 40).Select(_ => ThrottlingOfAsync(CallAsync())))).Any(o => o.HasValue));
        Assert.Equal((error, reason, table.Arn), Assert.Single(outcomes.Where(static o => o.HasValue).Distinct()));
    }

    [Fact]
    public async Task Strict_mode_reports_the_quota_for_a_table_with_more_than_40000_units()
    {
        using CapacityTable table = await CreateAsync(Endpoint, true, static request =>
        {
            request.OnDemandThroughput = null;
            request.WarmThroughput = new() { ReadUnitsPerSecond = 50_000, WriteUnitsPerSecond = 50_000 };
        });
        await table.EnforceAsync("strict");
        await table.TagAsync(RefuseTag, "1"); // gives the error of the table's limit without the load
        const string error = nameof(RequestLimitExceededException);
        Assert.Equal(
            (error, "TableWriteAccountLimitExceeded", table.Arn), await ThrottlingOfAsync(table.PutAsync("a")));
        Assert.Equal((error, "TableReadAccountLimitExceeded", table.Arn), await ThrottlingOfAsync(table.GetAsync("a")));
    }

    [Theory]
    [InlineData(false, Provisioned, "TableWriteProvisionedThroughputExceeded")]
    [InlineData(true, Throttling, "TableWriteKeyRangeThroughputExceeded")]
    public async Task A_tag_throttles_every_third_request_until_it_is_removed(
        bool isOnDemand, string error, string reason)
    {
        using CapacityTable table = await CreateAsync(Endpoint, isOnDemand, static request =>
        {
            LimitIndex(request);
            request.Tags = [new() { Key = RefuseTag, Value = "3" }];
        });
        for (int i = 1; i <= 9; i++)
        {
            await (i == 7 ? table.UntagAsync(RefuseTag) : Task.CompletedTask);
            Assert.Equal(i is 3 or 6 ? (error, reason, table.Arn) : null, await ThrottlingOfAsync(table.PutAsync("a")));
        }
    }

    [Fact]
    public async Task Removing_the_tag_of_the_mode_ends_the_throttling()
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        await table.ExhaustWritesAsync();
        await table.UntagAsync(ModeTag);
        Assert.Null(await ThrottlingOfAsync(table.PutAsync("a")));
    }

    [Fact]
    public async Task More_units_pay_off_a_debt_sooner()
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        await table.ExhaustWritesAsync();
        await table.ProvisionAsync(1, 10_000);
        await Eventually.IsSoAsync("a write passes", async () => await ThrottlingOfAsync(table.PutAsync("a")) is null);
    }

    [Fact]
    public async Task An_invalid_value_of_a_tag_is_rejected_with_the_name_of_the_tag()
    {
        using CapacityTable table = await CreateAsync(Endpoint), other = new(Endpoint, table.Name + "-other");
        foreach ((string key, string value) in (IEnumerable<(string, string)>)
        [
            (ModeTag, ""), (ModeTag, "ON"), (ModeTag, "1"), (RefuseTag, ""), (RefuseTag, "0"), (RefuseTag, "-1"),
            (RefuseTag, "1.5"), (RefuseTag, " 3"), (RefuseTag, "99999999999"),
        ])
        {
            CreateTableRequest request = other.Define();
            request.Tags = [new() { Key = key, Value = value }];
            Assert.Contains(key, await FailsAsync("ValidationException", table.TagAsync(key, value)));
            Assert.Contains(key, await FailsAsync("ValidationException", other.CreateAsync(request)));
        }
    }

    [Fact]
    public async Task HazardK13_A_throttled_request_costs_nothing_and_a_failed_condition_is_charged()
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        using CapacityOperator admin = new(shared.Server.Grpc);
        await FailsAsync("ConditionalCheckFailedException", table.Sdk.PutItemAsync(
            new(table.Name, Item("a")) { ConditionExpression = "attribute_exists(pk)" }, Token));
        await table.TagAsync(RefuseTag, "1");
        Assert.NotNull(await ThrottlingOfAsync(table.PutAsync("a", 10_000)));
        Protocol.UsageRow usage = Assert.Single(await admin.UsageAsync(table.Name));
        Assert.Equal((2, 1, 1.0), (usage.Requests, usage.Throttled, usage.WriteUnits));
    }

    [Fact]
    public async Task The_gRPC_client_reports_the_reason_and_the_resource()
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        await using DynaClient client = CreateImpatientClient();
        await table.ExhaustWritesAsync();
        GrpcThrottlingException e = await Assert.ThrowsAsync<GrpcThrottlingException>(
            () => client.PutAsync(table.Name, new() { ["pk"] = "a", ["sk"] = 1 }, Token));
        Assert.Equal(
            (Provisioned, "TableWriteProvisionedThroughputExceeded", table.Arn), (e.Name, e.Reason, e.Resource));
    }

    [Fact]
    public async Task HazardK17_Load_is_charged_and_admitted()
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        using CapacityOperator admin = new(shared.Server.Grpc);
        await using DynaClient client = CreateImpatientClient();
        await table.EnforceAsync();
        string json = $$$"""{"pk":{"S":"a"},"sk":{"N":"1"},"pad":{"S":"{{{new string('x', 299 * 1024)}}}"}}""";
        Protocol.LoadRequest load =
            new()
            {
                TableName = table.Name,
                Rows = { new Protocol.LoadRow { Json = ByteString.CopyFromUtf8(json) } }
            };
        Assert.Empty((await client.LoadAsync(load, Token)).Refused);

        await Assert.ThrowsAsync<GrpcThrottlingException>(() => client.LoadAsync(load, Token));
        Assert.Equal(300, Assert.Single(await admin.UsageAsync(table.Name)).WriteUnits);
    }

    [Fact]
    public async Task HazardK20_A_new_table_of_the_same_name_has_no_debt()
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        await table.ExhaustWritesAsync();
        Assert.NotNull(await ThrottlingOfAsync(table.PutAsync("a")));
        await table.DeleteAsync();
        await table.CreateAsync(table.Define());
        await table.EnforceAsync();
        Assert.Null(await ThrottlingOfAsync(table.PutAsync("a")));
    }

    private DynaClient CreateImpatientClient()
        => new(new DynaClientOptions { Endpoints = [new Uri(shared.Server.Grpc).Authority], RetriesMax = 0 });
}
