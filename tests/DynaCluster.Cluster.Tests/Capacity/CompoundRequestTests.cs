using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;
using static DynaCluster.Cluster.Tests.Capacity.CapacityTable;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>The throttling of batches, transactions and PartiQL statements.</summary>
[Collection<SharedServer>]
public sealed class CompoundRequestTests(SharedServer shared)
{
    private const string Provisioned = nameof(ProvisionedThroughputExceededException);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Endpoint => shared.Server.Endpoint;

    [Fact]
    public async Task A_batch_returns_the_writes_to_a_throttled_table_as_unprocessed()
    {
        using CapacityTable table = await CreateAsync(Endpoint), free = await CreateAsync(Endpoint);
        await table.ExhaustWritesAsync();
        BatchWriteItemResponse response = await table.Sdk.BatchWriteItemAsync(
            new BatchWriteItemRequest(new() { [table.Name] = Puts(2), [free.Name] = Puts(2) }), Token);
        Assert.Equal([(table.Name, 2)], response.UnprocessedItems.Select(static one => (one.Key, one.Value.Count)));
        Assert.Null((await table.GetAsync("k1")).Item);
        Assert.NotNull((await free.GetAsync("k1")).Item);
    }

    [Fact]
    public async Task A_batch_stops_at_the_item_that_uses_up_the_capacity()
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        await table.EnforceAsync();
        BatchWriteItemResponse response = await table.Sdk.BatchWriteItemAsync(
            new BatchWriteItemRequest(new() { [table.Name] = Puts(3, LargeBytes) }), Token);
        Assert.Equal(["k2", "k3"], response.UnprocessedItems[table.Name].Select(one => one.PutRequest.Item["pk"].S));
    }

    [Fact]
    public async Task The_tag_counts_each_item_of_a_batch()
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        await table.TagAsync(RefuseTag, "3");
        BatchWriteItemResponse written =
            await table.Sdk.BatchWriteItemAsync(new BatchWriteItemRequest(new() { [table.Name] = Puts(6) }), Token);
        BatchGetItemResponse read = await table.Sdk.BatchGetItemAsync(Gets(table, 6), Token);
        Assert.Equal(["k3", "k6"], written.UnprocessedItems[table.Name].Select(one => one.PutRequest.Item["pk"].S));
        Assert.Equal(["k3", "k6"], read.UnprocessedKeys[table.Name].Keys.Select(static key => key["pk"].S));
        Assert.Equal(4, read.Responses[table.Name].Count);
    }

    [Fact]
    public async Task A_batch_fails_if_all_its_items_are_throttled()
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        await table.ExhaustReadsAsync();
        await table.ExhaustWritesAsync();
        Assert.Equal(
            (Provisioned, "TableWriteProvisionedThroughputExceeded", table.Arn),
            await ThrottlingOfAsync(
                table.Sdk.BatchWriteItemAsync(new BatchWriteItemRequest(new() { [table.Name] = Puts(3) }), Token)));
        Assert.Equal(
            (Provisioned, "TableReadProvisionedThroughputExceeded", table.Arn),
            await ThrottlingOfAsync(table.Sdk.BatchGetItemAsync(Gets(table, 3), Token)));
    }

    [Theory]
    [InlineData(false, "ProvisionedThroughputExceeded")]
    [InlineData(true, "ThrottlingError")]
    public async Task A_throttled_transaction_is_cancelled_with_the_reason_at_its_action(bool isOnDemand, string code)
    {
        using CapacityTable table = await CreateAsync(Endpoint, isOnDemand), free = await CreateAsync(Endpoint);
        await table.ExhaustReadsAsync();
        await table.ExhaustWritesAsync();
        Assert.Equal(["None", code, "None"], await CodesOfAsync(table.Sdk.TransactWriteItemsAsync(
            new() { TransactItems = [free.PutAction("a"), table.PutAction("b"), free.PutAction("c")] }, Token)));
        Assert.Equal(["None", code], await CodesOfAsync(table.Sdk.TransactGetItemsAsync(
            new() { TransactItems = [GetAction(free), GetAction(table)] }, Token)));
        Assert.Empty((await free.Sdk.ScanAsync(new ScanRequest(free.Name) { ConsistentRead = true }, Token)).Items);
    }

    [Fact]
    public async Task An_index_without_capacity_cancels_a_transaction_at_the_action_that_changes_it()
    {
        using CapacityTable table = await CreateAsync(Endpoint, refine: LimitIndex);
        await table.ExhaustWritesAsync(isIndexed: true);
        Assert.Equal(["None", "ProvisionedThroughputExceeded"], await CodesOfAsync(table.Sdk.TransactWriteItemsAsync(
            new() { TransactItems = [table.PutAction("a"), table.PutAction("b", isIndexed: true)] }, Token)));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(20, false)] // so many partition keys are in several groups
    [InlineData(1, true)]
    [InlineData(20, true)]
    public async Task HazardK15_A_throttled_retry_of_a_committed_transaction_succeeds(int partitions, bool isOfIndex)
    {
        using CapacityTable table = await CreateAsync(Endpoint, refine: isOfIndex ? LimitIndex : null);
        List<TransactWriteItem> actions =
            [.. Enumerable.Range(0, 20).Select(i => table.PutAction($"k{i % partitions}", i, isIndexed: true))];
        TransactWriteItemsRequest committed = new() { TransactItems = actions, ClientRequestToken = table.Name };
        await table.Sdk.TransactWriteItemsAsync(committed, Token);
        await table.ExhaustWritesAsync(isOfIndex);

        await table.Sdk.TransactWriteItemsAsync(committed, Token);

        Assert.Contains("ProvisionedThroughputExceeded", await CodesOfAsync(
            table.Sdk.TransactWriteItemsAsync(new() { TransactItems = [table.PutAction("new", 1, true)] }, Token)));
    }

    [Fact]
    public async Task HazardK15_A_throttled_retry_of_a_committed_PartiQL_transaction_succeeds()
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        ExecuteTransactionRequest request = new()
        {
            ClientRequestToken = table.Name,
            TransactStatements =
                [.. Enumerable.Range(0, 20).Select(i => new ParameterizedStatement { Statement = Insert(table, i) })],
        };
        await table.Sdk.ExecuteTransactionAsync(request, Token);
        await table.TagAsync(RefuseTag, "1");

        await table.Sdk.ExecuteTransactionAsync(request, Token);

        request.ClientRequestToken += "-new";
        Assert.Equal(
            ["ProvisionedThroughputExceeded"],
            (await CodesOfAsync(table.Sdk.ExecuteTransactionAsync(request, Token))).Distinct());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    public async Task A_throttled_transaction_can_be_retried_with_its_token(int partitions)
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        TransactWriteItemsRequest request = new()
        {
            ClientRequestToken = table.Name,
            TransactItems = [.. Enumerable.Range(0, 20).Select(i => table.PutAction($"k{i % partitions}", i))],
        };
        await table.TagAsync(RefuseTag, "1");
        await CodesOfAsync(table.Sdk.TransactWriteItemsAsync(request, Token));
        await table.UntagAsync(RefuseTag);

        await table.Sdk.TransactWriteItemsAsync(request, Token);

        Assert.Equal(
            20, (await table.Sdk.ScanAsync(new ScanRequest(table.Name) { ConsistentRead = true }, Token)).Count);
    }

    [Fact]
    public async Task A_cancelled_transaction_is_charged_unless_it_was_throttled()
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        using CapacityOperator admin = new(shared.Server.Grpc);
        List<TransactWriteItem> actions = [table.PutAction("a"), table.PutAction("b"), table.PutAction("c")];
        actions[1].Put.ConditionExpression = "attribute_exists(pk)";
        await CodesOfAsync(table.Sdk.TransactWriteItemsAsync(new() { TransactItems = actions }, Token));
        await table.TagAsync(RefuseTag, "1");
        await CodesOfAsync(table.Sdk.TransactWriteItemsAsync(new() { TransactItems = actions }, Token));
        Assert.Equal(6, Assert.Single(await admin.UsageAsync(table.Name)).WriteUnits);
    }

    [Theory]
    [InlineData("SELECT * FROM $T WHERE pk IN ['k1', 'k2', 'k3', 'k4']", "Read")]
    [InlineData("SELECT * FROM $T WHERE pk = 'k1' AND sk = 1", "Read")]
    [InlineData("SELECT * FROM $T", "Read")]
    [InlineData("UPDATE $T SET v = 1 WHERE pk = 'k1' AND sk = 1", "Write")]
    [InlineData("DELETE FROM $T WHERE pk = 'k1' AND sk = 1", "Write")]
    public async Task A_statement_is_admitted_once(string statement, string kind)
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        await table.Sdk.BatchWriteItemAsync(new BatchWriteItemRequest(new() { [table.Name] = Puts(4) }), Token);
        await table.TagAsync(RefuseTag, "2");
        ExecuteStatementRequest request = new() { Statement = statement.Replace("$T", $"\"{table.Name}\"") };
        for (int round = 0; round < 2; round++)
        {
            Assert.Null((await table.Sdk.ExecuteStatementAsync(request, Token)).NextToken);
            Assert.Equal(
                (Provisioned, $"Table{kind}ProvisionedThroughputExceeded", table.Arn),
                await ThrottlingOfAsync(table.Sdk.ExecuteStatementAsync(request, Token)));
        }
    }

    [Fact]
    public async Task A_SELECT_ends_its_page_when_the_capacity_is_used_up_and_continues_from_there()
    {
        using CapacityTable table = await CreateAsync(Endpoint);
        await table.Sdk.BatchWriteItemAsync(
            new BatchWriteItemRequest(new() { [table.Name] = Puts(3, LargeBytes) }), Token);
        await table.EnforceAsync();
        ExecuteStatementRequest request = new()
        {
            Statement = $"SELECT pk FROM \"{table.Name}\" WHERE pk IN ['k1', 'k2', 'k3']",
            ConsistentRead = true,
        };

        ExecuteStatementResponse first = await table.Sdk.ExecuteStatementAsync(request, Token);

        Assert.Single(first.Items);
        request.NextToken = first.NextToken;
        Assert.NotNull(await ThrottlingOfAsync(table.Sdk.ExecuteStatementAsync(request, Token)));
        await table.UntagAsync(ModeTag);
        ExecuteStatementResponse rest = await table.Sdk.ExecuteStatementAsync(request, Token);
        Assert.Equal(["k1", "k2", "k3"], first.Items.Concat(rest.Items).Select(static item => item["pk"].S).Order());
    }

    [Theory]
    [InlineData(false, "ProvisionedThroughputExceeded")]
    [InlineData(true, "ThrottlingError")]
    public async Task A_batch_of_statements_reports_throttling_at_the_statement(bool isOnDemand, string code)
    {
        using CapacityTable table = await CreateAsync(Endpoint, isOnDemand), free = await CreateAsync(Endpoint);
        await table.ExhaustWritesAsync();
        BatchExecuteStatementResponse response = await table.Sdk.BatchExecuteStatementAsync(
            new() { Statements = [new() { Statement = Insert(free, 1) }, new() { Statement = Insert(table, 1) }] },
            Token);
        Assert.Equal([null, code], response.Responses.Select(static one => one.Error?.Code.Value));
    }

    private static string Insert(CapacityTable table, int key)
        => $"INSERT INTO \"{table.Name}\" VALUE {{'pk': 'k{key}', 'sk': 1}}";

    private static List<WriteRequest> Puts(int count, int bytes = 0)
        => [.. Enumerable.Range(1, count).Select(i => new WriteRequest(new PutRequest(Item($"k{i}", 1, bytes))))];

    private static BatchGetItemRequest Gets(CapacityTable table, int count) => new(new()
    {
        [table.Name] =
            new() { ConsistentRead = true, Keys = [.. Enumerable.Range(1, count).Select(i => Key($"k{i}"))] },
    });

    private static TransactGetItem GetAction(CapacityTable table)
        => new() { Get = new() { TableName = table.Name, Key = Key("a") } };

    private static async Task<IEnumerable<string>> CodesOfAsync(Task transaction)
        => (await Assert.ThrowsAsync<TransactionCanceledException>(() => transaction)).CancellationReasons
            .Select(static reason => reason.Code);
}
