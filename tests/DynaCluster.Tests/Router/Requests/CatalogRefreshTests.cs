using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Grpc;
using DynaCluster.Router.Http;
using DynaCluster.Routing;

namespace DynaCluster.Tests.Router.Requests;

/// <summary>What the doors do about a table that their copy of the catalog does not have.</summary>
public sealed class CatalogRefreshTests
{
    private const string Named = """{"TableName": "late"}""";
    private const string Insert = """{"Statement": "INSERT INTO late VALUE {'pk': 'a'}"}""";

    private readonly RouterHost _host = new();

    public static TheoryData<string, string> OfTheTable => new()
    {
        { "DescribeTable", Named },
        { "DescribeContinuousBackups", Named },
        { "PutItem", """{"TableName": "late", "Item": {"pk": {"S": "a"}}}""" },
        { "BatchGetItem", """{"RequestItems": {"late": {"Keys": [{"pk": {"S": "a"}}]}}}""" },
        { "TransactGetItems", """{"TransactItems": [{"Get": {"TableName": "late", "Key": {"pk": {"S": "a"}}}}]}""" },
        { "ExecuteStatement", Insert },
        { "BatchExecuteStatement", $$"""{"Statements": [{{Insert}}]}""" },
        { "ExecuteTransaction", $$"""{"TransactStatements": [{{Insert}}]}""" },
    };

    [Theory]
    [MemberData(nameof(OfTheTable))]
    public async Task Hazard26_A_table_that_another_node_has_just_made_is_found_across_a_change_of_leaders(
        string operation, string request)
    {
        _host.Partitions.LeaderlessRefreshes = 3;
        _host.Partitions.OnRefresh = Create;
        DoorAnswer answer = await CallWhileTimePassesAsync(operation, request);
        Assert.DoesNotContain("NotFound", answer.Text, StringComparison.Ordinal);
        Assert.Equal(200, answer.Status);
    }

    [Theory]
    [MemberData(nameof(OfTheTable))]
    [InlineData("DescribeGlobalTable", """{"GlobalTableName": "late"}""")]
    [InlineData("DescribeImport", """{"ImportArn": "arn:aws:dynamodb:us-east-1:000000000000:table/late/import/1"}""")]
    public async Task Hazard26_Without_a_leader_of_the_catalog_nothing_is_said_to_be_missing(
        string operation, string request)
    {
        _host.Partitions.LeaderlessRefreshes = int.MaxValue;
        DoorAnswer answer = await CallWhileTimePassesAsync(operation, request);
        Assert.Equal((503, ApiErrors.CatalogUnconfirmed.Message), (answer.Status, answer.Message));
    }

    [Theory]
    [InlineData("Scan", """{"TableName": "late", "IndexName": "later"}""")]
    [InlineData("ExecuteStatement", """{"Statement": "SELECT * FROM late.later"}""")]
    public async Task Hazard26_An_index_is_missing_only_when_the_catalog_says_so(string operation, string request)
    {
        Create();
        Assert.Equal("ValidationException", (await _host.CallAsync(operation, request)).Error);
        _host.Partitions.LeaderlessRefreshes = int.MaxValue;
        Assert.Equal(503, (await CallWhileTimePassesAsync(operation, request)).Status);
    }

    [Fact]
    public async Task The_gRPC_door_finds_it_too()
    {
        _host.Partitions.OnRefresh = Create;
        ItemsService door = new(_host.Context, OperationTable.Of(_host.Context));
        DescribeTableResponse found = await door.DescribeTable(
            new DescribeTableRequest { TableName = "late" }, BareCall.Create());
        Assert.Equal("late", found.Table.TableName);
    }

    [Theory]
    [InlineData(300, 200)]
    [InlineData(1500, 400)]
    public async Task A_request_waits_briefly_for_a_replica_that_another_region_may_report_as_active(int ms, int status)
    {
        void SetStatus(TableStatus value) => _host.Partitions.Edit(edit =>
        {
            TableDefinition table = edit.FindTable("late")!;
            (table.Status, table.Global) = (value, value == TableStatus.Creating ? new GlobalTable() : null);
            edit.Store(table);
        });

        Create();
        SetStatus(TableStatus.Creating);
        using ITimer exchange = _host.Time.CreateTimer(
            _ => SetStatus(TableStatus.Active), null, TimeSpan.FromMilliseconds(ms), Timeout.InfiniteTimeSpan);
        DoorAnswer answer =
            await CallWhileTimePassesAsync("PutItem", """{"TableName": "late", "Item": {"pk": {"S": "a"}}}""");
        Assert.Equal(status, answer.Status);
    }

    [Fact]
    public async Task A_table_that_nobody_made_is_missing()
        => Assert.Equal(400, (await _host.CallAsync("DescribeTable", Named)).Status);

    [Fact]
    public async Task A_table_that_is_known_is_not_asked_for()
    {
        Create();
        int asked = 0;
        _host.Partitions.OnRefresh = () => asked++;
        await _host.CallAsync("DescribeTable", Named);
        Assert.Equal(0, asked);
    }

    /// <summary>One flow runs the request and the clock, so a slow machine cannot use up the router's patience.
    /// </summary>
    private async Task<DoorAnswer> CallWhileTimePassesAsync(string operation, string request)
    {
        TaskScheduler flow = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;
        return await await Task.Factory.StartNew(
            async () =>
            {
                Task<DoorAnswer> call = _host.CallAsync(operation, request);
                while (!call.IsCompleted)
                {
                    _host.Time.Advance(TimeSpan.FromMilliseconds(1));
                    await Task.Yield();
                }

                return await call;
            },
            TestContext.Current.CancellationToken, TaskCreationOptions.None, flow);
    }

    private void Create() => _ = _host.Partitions.AskAsync(
        new CatalogRequest
        {
            CreateTable = new CreateTableChange
            {
                Draft = new TableDefinition
                {
                    Name = "late",
                    PartitionKey = new KeyAttribute { Name = "pk", Type = KeyType.String },
                    BillingMode = BillingMode.PayPerRequest,
                },
            },
        },
        CancellationToken.None).AsTask();
}
