using System.Text.Json.Nodes;

namespace DynaCluster.Tests.Router.PartiQl;

/// <summary>Writes to one item in a BatchExecuteStatement wait for each other. Other writes do not.</summary>
public sealed class BatchOrderTests
{
    private readonly RouterHost _host = new();

    [Theory]
    [InlineData("DELETE FROM one WHERE pk = 'a' AND sk = 1", 1)]
    [InlineData("UPDATE one SET n = 2 WHERE sk = 1.0 AND n = 1 AND pk = 'a'", 1)]
    [InlineData("INSERT INTO one VALUE {'sk': 1, 'pk': 'a'}", 1)]
    [InlineData("DELETE FROM one WHERE pk = 'a' AND sk = 2", 2)]
    [InlineData("DELETE FROM one WHERE pk = 'b' AND sk = 1", 2)]
    [InlineData("DELETE FROM two WHERE pk = 'a' AND sk = 1", 2)]
    public async Task A_write_waits_only_for_an_earlier_write_to_its_item(string second, int sentAtOnce)
    {
        await CreateAsync("one");
        await CreateAsync("two");
        TaskCompletionSource released = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int sent = 0;
        _host.Partitions.HoldWrite = () =>
        {
            sent++;
            return released.Task;
        };

        Task<string?[]> batch = RunAsync("INSERT INTO one VALUE {'pk': 'a', 'sk': 1, 'n': 1}", second);
        Assert.Equal(sentAtOnce, sent);
        released.SetResult();
        Assert.Equal(new string?[2], await batch);
        Assert.Equal(2, sent);
    }

    [Fact]
    public async Task Statements_with_invalid_keys_fail_alone_and_responses_keep_their_positions()
    {
        const string valid = "DELETE FROM one WHERE pk = 'a' AND sk = 1";
        const string invalid = "ValidationError";
        await CreateAsync("one");
        string?[] expected = [null, null, invalid, invalid, invalid, invalid, invalid, null];
        Assert.Equal(expected, await RunAsync(
            valid,
            valid,
            "DELETE FROM one WHERE pk = '' AND sk = 1",
            $"DELETE FROM one WHERE pk = '{new string('x', 3000)}' AND sk = 1",
            "DELETE FROM one WHERE pk = 'a' AND sk = 'text'",
            "INSERT INTO one VALUE {'pk': 'a'}",
            "INSERT INTO one VALUE {'pk': [1], 'sk': 1}",
            valid));
    }

    /// <returns>The error code of each statement.</returns>
    private async Task<string?[]> RunAsync(params string[] statements)
    {
        string list = string.Join(',', statements.Select(static one => $$"""{"Statement":"{{one}}"}"""));
        DoorAnswer answer = await _host.CallAsync("BatchExecuteStatement", $$"""{"Statements":[{{list}}]}""");
        Assert.Equal(200, answer.Status);
        JsonArray responses = Assert.IsType<JsonArray>(JsonNode.Parse(answer.Text)?["Responses"]);
        return [.. responses.Select(static one => (string?)one?["Error"]?["Code"])];
    }

    private Task<DoorAnswer> CreateAsync(string table) => _host.CallAsync("CreateTable", $$"""
        {"TableName":"{{table}}","BillingMode":"PAY_PER_REQUEST",
         "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"},{"AttributeName":"sk","KeyType":"RANGE"}],
         "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"},{"AttributeName":"sk","AttributeType":"N"}]}
        """);
}
