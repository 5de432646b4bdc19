using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using static DynaCluster.Conformance.Tests.TestItems;

namespace DynaCluster.Conformance.Tests.PartiQl;

/// <summary>Statements that write: alone, in batches and in transactions.</summary>
public sealed class StatementWriteTests(Target target) : ConformanceTest(target)
{
    [Fact]
    public async Task An_insert_is_no_put()
    {
        string table = await CreateTableAsync();
        await RunAsync($"INSERT INTO \"{table}\" VALUE {{'pk': ?, 'n': 1, 'l': [true, null, 'it''s']}}", S("a"));
        await FailsAsync("DuplicateItemException", () => RunAsync($"INSERT INTO \"{table}\" VALUE {{'pk': 'a'}}"));
        Assert.Equal("{l: [true, null, 'it's'], n: 1, pk: 'a'}", Text((await GetAsync(table, Key("a")))!));
    }

    [Theory]
    [InlineData("UPDATE {0} SET n = n + 1 SET l = list_append(l, [3]) REMOVE x WHERE pk = 'a' AND n = 1")]
    [InlineData("FROM {0} WHERE pk = 'a' AND n = 1 SET n = n + 1, l = list_append(l, [3]) REMOVE x")]
    public async Task An_update_changes_an_item_that_is_there(string statement)
    {
        string table = await CreateTableAsync();
        string own = string.Format(System.Globalization.CultureInfo.InvariantCulture, statement, $"\"{table}\"");
        await FailsAsync("ConditionalCheckFailedException", () => RunAsync(own));
        await PutAsync(table, Item(
            ("pk", S("a")), ("n", N(1)), ("l", L(N(2))), ("x", S("old"))));
        Assert.Equal(
            "{l: [2, 3], n: 2, pk: 'a'}", Text(Assert.Single(await RunAsync(own + " RETURNING ALL NEW *"))));
        await FailsAsync("ConditionalCheckFailedException", () => RunAsync(own));
    }

    [Fact]
    public async Task Members_are_added_to_sets_and_taken_away()
    {
        string table = await CreateTableAsync();
        await PutAsync(table, Item(("pk", S("a")), ("s", SS("x", "y"))));
        await RunAsync(
            $"UPDATE \"{table}\" SET s = set_delete(s, <<'x'>>) SET n = SET_ADD(n, ?) WHERE pk = 'a'",
            NS("1", "2"));
        Assert.Equal("{n: NS(1, 2), pk: 'a', s: SS(y)}", Text((await GetAsync(table, Key("a")))!));
    }

    [Fact]
    public async Task A_delete_of_nothing_is_done_and_one_with_a_false_condition_is_not()
    {
        string table = await CreateTableAsync();
        Assert.Empty(await RunAsync($"DELETE FROM \"{table}\" WHERE pk = 'a' AND n = 1 RETURNING ALL OLD *"));
        await PutAsync(table, Item(("pk", S("a")), ("n", N(2))));
        await FailsAsync(
            "ConditionalCheckFailedException", () => RunAsync($"DELETE FROM \"{table}\" WHERE pk = 'a' AND n = 1"));
        Assert.Single(await RunAsync($"DELETE FROM \"{table}\" WHERE pk = 'a' AND n = 2 RETURNING ALL OLD *"));
    }

    [Fact]
    public async Task Each_statement_of_a_batch_has_its_own_outcome()
    {
        string table = await CreateTableAsync();
        await PutAsync(table, Item(("pk", S("a")), ("n", N(1))));
        BatchExecuteStatementResponse answer = await Client.BatchExecuteStatementAsync(
            new BatchExecuteStatementRequest
            {
                Statements =
                [
                    new() { Statement = $"INSERT INTO \"{table}\" VALUE {{'pk': 'a'}}" },
                    new() { Statement = $"INSERT INTO \"{table}\" VALUE {{'pk': 'b'}}" },
                    new() { Statement = $"UPDAT \"{table}\"" },
                    new() { Statement = $"UPDATE \"{table}\" SET n = ? WHERE pk = 'a'", Parameters = [N("x")] },
                    new() { Statement = $"DELETE FROM \"{table}\" WHERE pk = 'a' RETURNING ALL OLD *" },
                ],
            },
            Token);
        Assert.Equal(
            ["DuplicateItem", null, "ValidationError", "ValidationError", null],
            answer.Responses.Select(static one => one.Error?.Code.Value));
        Assert.Equal("1", answer.Responses[4].Item["n"].N);
        Assert.NotNull(await GetAsync(table, Key("b")));
    }

    [Fact]
    public async Task A_batch_sums_what_its_statements_took_of_different_indexes()
    {
        CreateTableRequest request = new()
        {
            AttributeDefinitions = [new("pk", "S"), new("a", "S"), new("b", "S")],
            KeySchema = [new("pk", KeyType.HASH)],
            BillingMode = BillingMode.PAY_PER_REQUEST,
            GlobalSecondaryIndexes = [.. ((string[])["a", "b"]).Select(static name => new GlobalSecondaryIndex
            {
                IndexName = "by-" + name,
                KeySchema = [new(name, KeyType.HASH)],
                Projection = new Projection { ProjectionType = ProjectionType.KEYS_ONLY },
            })],
        };
        string table = await CreateTableAsync(request);
        BatchExecuteStatementResponse answer = await Client.BatchExecuteStatementAsync(
            new BatchExecuteStatementRequest
            {
                Statements =
                [
                    new() { Statement = $"INSERT INTO \"{table}\" VALUE {{'pk': '1'}}" },
                    new() { Statement = $"INSERT INTO \"{table}\" VALUE {{'pk': '2', 'a': 'x'}}" },
                    new() { Statement = $"INSERT INTO \"{table}\" VALUE {{'pk': '3', 'a': 'x', 'b': 'x'}}" },
                ],
                ReturnConsumedCapacity = ReturnConsumedCapacity.INDEXES,
            },
            Token);
        ConsumedCapacity sum = Assert.Single(answer.ConsumedCapacity);
        Assert.Equal(
            (6, 3, 2, 1),
            (sum.CapacityUnits, sum.Table.CapacityUnits, sum.GlobalSecondaryIndexes["by-a"].CapacityUnits,
                sum.GlobalSecondaryIndexes["by-b"].CapacityUnits));
    }

    [Fact]
    public async Task A_transaction_does_all_or_nothing()
    {
        string table = await CreateTableAsync();
        await PutAsync(table, Item(("pk", S("a")), ("n", N(1))));
        ExecuteTransactionRequest request = new()
        {
            TransactStatements =
            [
                new() { Statement = $"EXISTS(SELECT * FROM \"{table}\" WHERE pk = 'a' AND n = 1)" },
                new() { Statement = $"INSERT INTO \"{table}\" VALUE {{'pk': 'b'}}" },
            ],
        };
        Assert.Empty((await Client.ExecuteTransactionAsync(request, Token)).Responses);
        TransactionCanceledException failure = await Assert.ThrowsAsync<TransactionCanceledException>(
            () => Client.ExecuteTransactionAsync(request, Token));
        Assert.Equal(["None", "DuplicateItem"], failure.CancellationReasons.Select(static one => one.Code));
        ExecuteTransactionResponse read = await Client.ExecuteTransactionAsync(
            new ExecuteTransactionRequest
            {
                TransactStatements =
                [
                    new() { Statement = $"SELECT n FROM \"{table}\" WHERE pk = 'a'" },
                    new() { Statement = $"SELECT * FROM \"{table}\" WHERE pk = 'b'" },
                ],
            },
            Token);
        Assert.Equal(["{n: 1}", "{pk: 'b'}"], read.Responses.Select(static one => Text(one.Item)));
    }

    private async Task<List<Dictionary<string, AttributeValue>>> RunAsync(
        string statement, params AttributeValue[] parameters)
        => (await Client.ExecuteStatementAsync(
            new ExecuteStatementRequest
            {
                Statement = statement,
                Parameters = parameters.Length == 0 ? null : [.. parameters],
            },
            Token)).Items;
}
