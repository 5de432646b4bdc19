using System.Globalization;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;

namespace DynaCluster.Conformance.Tests.Transactions;

/// <summary>Transactions on items with one partition key, which are in one partition group, and on items with many.
/// </summary>
public sealed class TransactionTests(Target target) : ConformanceTest(target)
{
    [Fact]
    public async Task HazardT13_writes_to_two_new_tables_happen_together()
    {
        string orders = await CreateTableAsync("S", "N");
        string stock = await CreateTableAsync("S", "S");
        await PutAsync(stock, Item("a", new AttributeValue("pen"), 5));
        await WriteAsync(
            Put(orders, Item("a", N(1), 1)),
            new TransactWriteItem
            {
                Update = new Update
                {
                    TableName = stock,
                    Key = Key("a", new AttributeValue("pen")),
                    UpdateExpression = "SET n = n - :one",
                    ConditionExpression = "n > :none",
                    ExpressionAttributeValues = new() { [":one"] = N(1), [":none"] = N(0) },
                },
            });
        Assert.Equal("1", (await GetAsync(orders, Key("a", N(1))))!["n"].N);
        Assert.Equal("4", (await GetAsync(stock, Key("a", new AttributeValue("pen"))))!["n"].N);
        Assert.Equal(1, (await Client.DescribeTableAsync(orders, Token)).Table.ItemCount);
        Assert.Equal(1, (await Client.DescribeTableAsync(stock, Token)).Table.ItemCount);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task One_condition_that_fails_leaves_everything_as_it_was(bool isSpread)
    {
        string table = await CreateTableAsync("S", "N");
        await PutAsync(table, Item(Of(1, isSpread), N(1), 1));
        TransactionCanceledException e = await Assert.ThrowsAsync<TransactionCanceledException>(() => WriteAsync(
            Put(table, Item(Of(2, isSpread), N(2), 2)),
            new TransactWriteItem
            {
                ConditionCheck = new ConditionCheck
                {
                    TableName = table,
                    Key = Key(Of(1, isSpread), N(1)),
                    ConditionExpression = "n = :two",
                    ExpressionAttributeValues = new() { [":two"] = N(2) },
                    ReturnValuesOnConditionCheckFailure = ReturnValuesOnConditionCheckFailure.ALL_OLD,
                },
            },
            new TransactWriteItem { Delete = new Delete { TableName = table, Key = Key(Of(3, isSpread), N(3)) } }));
        Assert.Equal(["None", "ConditionalCheckFailed", "None"], e.CancellationReasons.Select(one => one.Code));
        Assert.Equal("1", e.CancellationReasons[1].Item["n"].N);
        Assert.Contains("[None, ConditionalCheckFailed, None]", e.Message, StringComparison.Ordinal);
        Assert.Null(await GetAsync(table, Key(Of(2, isSpread), N(2))));
    }

    [Fact]
    public async Task A_cancellation_has_every_reason_however_large_the_old_items_are()
    {
        string table = await CreateTableAsync("S", "N");
        List<TransactWriteItem> checks = [];
        for (int number = 0; number < 12; number++)
        {
            await PutAsync(table, new(Key("a", N(number))) { ["text"] = new(new string('x', 390_000)) });
            checks.Add(new TransactWriteItem
            {
                ConditionCheck = new ConditionCheck
                {
                    TableName = table,
                    Key = Key("a", N(number)),
                    ConditionExpression = "attribute_exists(absent)",
                    ReturnValuesOnConditionCheckFailure = ReturnValuesOnConditionCheckFailure.ALL_OLD,
                },
            });
        }

        TransactionCanceledException e =
            await Assert.ThrowsAsync<TransactionCanceledException>(() => WriteAsync([.. checks]));
        Assert.Equal(Enumerable.Repeat("ConditionalCheckFailed", 12), e.CancellationReasons.Select(one => one.Code));
        Assert.All(e.CancellationReasons, one => Assert.Equal(390_000, one.Item["text"].S.Length));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_token_does_its_work_once(bool isSpread)
    {
        string table = await CreateTableAsync("S", "N");
        TransactWriteItemsRequest request = new()
        {
            ClientRequestToken = table["conformance-".Length..], // nobody else has it
            TransactItems = [Add(table, 1, 1, isSpread), Add(table, 2, 1, isSpread)],
            ReturnConsumedCapacity = ReturnConsumedCapacity.TOTAL,
        };
        ConsumedCapacity first = Assert.Single((await Client.TransactWriteItemsAsync(request, Token)).ConsumedCapacity);
        ConsumedCapacity again = Assert.Single((await Client.TransactWriteItemsAsync(request, Token)).ConsumedCapacity);
        Assert.Equal((4, 4, null), (first.CapacityUnits, first.WriteCapacityUnits, first.ReadCapacityUnits));
        Assert.Equal((4, null, 4), (again.CapacityUnits, again.WriteCapacityUnits, again.ReadCapacityUnits));
        Assert.Equal("1", (await GetAsync(table, Key(Of(2, isSpread), N(2))))!["n"].N);
        foreach (int other in (int[])[2, 3, 4, 5])
        {
            request.TransactItems = [Add(table, other, 5, isSpread)];
            await Assert.ThrowsAsync<IdempotentParameterMismatchException>(
                () => Client.TransactWriteItemsAsync(request, Token));
        }
    }

    [Fact]
    public async Task HazardT07_a_repetition_may_have_its_attributes_in_another_order()
    {
        string table = await CreateTableAsync("S", "N");
        Dictionary<string, AttributeValue> item = Item("a", N(1), 1);
        TransactWriteItemsRequest request = new()
        {
            ClientRequestToken = table["conformance-".Length..], // nobody else has it
            TransactItems = [Put(table, item)],
        };
        await Client.TransactWriteItemsAsync(request, Token);
        request.TransactItems = [Put(table, new(item.Reverse()))];
        await Client.TransactWriteItemsAsync(request, Token);
        Assert.NotEqual(item.Keys.First(), request.TransactItems[0].Put.Item.Keys.First());
    }

    /// <summary>Money moves between accounts while their sum is read.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reads_see_all_of_a_transaction_or_nothing(bool isSpread)
    {
        const int accounts = 5;
        string table = await CreateTableAsync("S", "N");
        await WriteAsync([.. Enumerable.Range(0, accounts).Select(i => Put(table, Item(Of(i, isSpread), N(i), 100)))]);
        Task[] moving = [.. Enumerable.Range(0, 4).Select(async seed =>
        {
            Random random = new(seed);
            for (int i = 0; i < 100; i++)
            {
                int from = random.Next(accounts);
                int to = (from + random.Next(1, accounts)) % accounts;
                await InTimeAsync(() => Client.TransactWriteItemsAsync(
                    new() { TransactItems = [Add(table, from, -7, isSpread), Add(table, to, 7, isSpread)] }, Token));
            }
        })];
        Task moved = Task.WhenAll(moving);
        TransactGetItemsRequest all = new()
        {
            TransactItems = [.. Enumerable.Range(0, accounts).Select(i => new TransactGetItem
            {
                Get = new Get { TableName = table, Key = Key(Of(i, isSpread), N(i)) },
            })],
        };
        do
        {
            TransactGetItemsResponse answer = await InTimeAsync(() => Client.TransactGetItemsAsync(all, Token));
            Assert.Equal(
                100 * accounts,
                answer.Responses.Sum(one => int.Parse(one.Item["n"].N, CultureInfo.InvariantCulture)));
        }
        while (!moved.IsCompleted);
        await moved;
    }

    [Fact]
    public async Task Local_indexes_and_the_size_of_their_collection_count_every_write()
    {
        string table = await CreateTableAsync(new CreateTableRequest
        {
            AttributeDefinitions = [new("pk", "S"), new("sk", "N"), new("n", "N")],
            KeySchema = [new("pk", KeyType.HASH), new("sk", KeyType.RANGE)],
            LocalSecondaryIndexes =
            [
                new()
                {
                    IndexName = "byN",
                    KeySchema = [new("pk", KeyType.HASH), new("n", KeyType.RANGE)],
                    Projection = new() { ProjectionType = ProjectionType.ALL },
                },
            ],
            BillingMode = BillingMode.PAY_PER_REQUEST,
        });
        await WriteAsync([.. Enumerable.Range(1, 3).Select(i => Put(table, Item("a", N(i), 10 - i)))]);
        await WriteAsync(
            Add(table, 1, -5),
            new TransactWriteItem { Delete = new Delete { TableName = table, Key = Key("a", N(2)) } });
        QueryResponse found = await Client.QueryAsync(
            new QueryRequest
            {
                TableName = table,
                IndexName = "byN",
                KeyConditionExpression = "pk = :a",
                ExpressionAttributeValues = new() { [":a"] = new("a") },
            },
            Token);
        Assert.Equal(["4", "7"], found.Items.Select(item => item["n"].N));
        TableDescription described = (await Client.DescribeTableAsync(table, Token)).Table;
        Assert.Equal((2, 2), (described.ItemCount, described.LocalSecondaryIndexes[0].ItemCount));
    }

    [Fact]
    public async Task Faults_of_the_whole_request_change_nothing()
    {
        string table = await CreateTableAsync("S", "N");
        TransactWriteItem put = Put(table, Item("a", N(1), 1));
        AmazonDynamoDBException twice = await FailsValidationAsync(() => WriteAsync(put, put));
        Assert.Equal("Transaction request cannot include multiple operations on one item", twice.Message);
        await FailsValidationAsync(() => WriteAsync(put, new TransactWriteItem()));
        await FailsAsync("ResourceNotFoundException", () => WriteAsync(put, Put("no-such-table", Item("a", N(1), 1))));
        TransactionCanceledException key = await Assert.ThrowsAsync<TransactionCanceledException>(
            () => WriteAsync(put, Put(table, Item("a", new AttributeValue("text"), 1))));
        Assert.Equal(["None", "ValidationError"], key.CancellationReasons.Select(one => one.Code));
        Assert.Null(await GetAsync(table, Key("a", N(1))));
    }

    /// <summary>Again and again while other transactions are in the way, as callers do.</summary>
    private static async Task<T> InTimeAsync<T>(Func<Task<T>> transact)
    {
        while (true)
        {
            try
            {
                return await transact();
            }
            catch (TransactionCanceledException e)
                when (e.CancellationReasons.TrueForAll(static one => one.Code is "None" or "TransactionConflict"))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Token);
            }
        }
    }

    private static AttributeValue N(int number) => new() { N = number.ToString(CultureInfo.InvariantCulture) };

    private static Dictionary<string, AttributeValue> Key(string partition, AttributeValue sort)
        => new() { ["pk"] = new(partition), ["sk"] = sort };

    private static Dictionary<string, AttributeValue> Item(string partition, AttributeValue sort, int n)
        => new() { ["pk"] = new(partition), ["sk"] = sort, ["n"] = N(n) };

    private static TransactWriteItem Put(string table, Dictionary<string, AttributeValue> item)
        => new() { Put = new Put { TableName = table, Item = item } };

    /// <summary>A partition key; many of them are spread over all groups.</summary>
    private static string Of(int number, bool isSpread) => isSpread ? $"a{number}" : "a";

    private static TransactWriteItem Add(string table, int sort, int n, bool isSpread = false) => new()
    {
        Update = new Update
        {
            TableName = table,
            Key = Key(Of(sort, isSpread), N(sort)),
            UpdateExpression = "ADD n :n",
            ExpressionAttributeValues = new() { [":n"] = N(n) },
        },
    };

    private Task WriteAsync(params List<TransactWriteItem> items)
        => Client.TransactWriteItemsAsync(new TransactWriteItemsRequest { TransactItems = items }, Token);
}
