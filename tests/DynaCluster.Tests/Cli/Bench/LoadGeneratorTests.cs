using System.Text.Json.Nodes;
using DynaCluster.Cli;
using DynaCluster.Cli.Bench;

namespace DynaCluster.Tests.Cli.Bench;

/// <summary>The assertions hold however slow the machine is: they count requests, or bound latency from below.
/// </summary>
public sealed class LoadGeneratorTests
{
    private static readonly LoadStep s_gets =
        new(new LoadMix((LoadOperation.Get, 1)), Rate: 1000, TimeSpan.FromMilliseconds(100))
        {
            Connections = 4,
            Grace = TimeSpan.FromMinutes(5),
        };

    private readonly MockEndpoint _endpoint = new();
    private readonly LoadTable _table;

    public LoadGeneratorTests() => _table = new LoadTable(_endpoint.Target, new TableLayout("load", Items: 60));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_scheduled_operation_is_sent_once()
    {
        StepResult result = await _table.RunAsync(s_gets, null, Token);
        Assert.Equal((100, 100, true), (_endpoint.Requests.Count, result.Succeeded, result.IsClean));
    }

    [Fact]
    public async Task No_operation_is_sent_before_its_time()
    {
        double earliest = double.MaxValue;
        await _table.RunAsync(
            s_gets with { Connections = 1, Observer = (_, _, latency) => earliest = Math.Min(earliest, latency) },
            null, Token);
        Assert.InRange(earliest, 0, s_gets.Grace.TotalSeconds);
    }

    [Fact]
    public async Task A_stall_counts_against_every_operation_that_it_delays()
    {
        StallFirstRequest(milliseconds: 300);
        StepResult result = await _table.RunAsync(s_gets with { Connections = 1 }, null, Token);
        Assert.Equal(100, result.Succeeded);
        Assert.True(result.Latency.At(0.01) >= 200, $"{result.Latency.At(0.01)} ms");
    }

    [Fact]
    public async Task Operations_that_were_never_sent_count_with_their_wait()
    {
        StallFirstRequest(milliseconds: 300);
        StepResult result = await _table.RunAsync(
            s_gets with { Rate = 1e9, Connections = 1, Grace = TimeSpan.Zero }, null, Token);
        Assert.Equal((100_000_000, false), (result.Sent + result.Unsent, result.IsClean));
        Assert.Equal(100_000_000, result.Latency.Count);
        Assert.True(result.Latency.P99 >= 90, $"{result.Latency.P99} ms");
    }

    [Theory]
    [InlineData("ThrottlingException", 400, 100, 0)]
    [InlineData("ProvisionedThroughputExceededException", 400, 100, 0)]
    [InlineData("InternalServerError", 500, 0, 100)]
    public async Task Failures_are_counted_and_not_retried(string type, int status, long throttled, long errors)
    {
        _endpoint.Respond = _ => MockEndpoint.Error(type, status: status);
        StepResult result = await _table.RunAsync(s_gets, null, Token);
        Assert.Equal((throttled, errors, 100), (result.Throttled, result.Errors, _endpoint.Requests.Count));
        Assert.Equal((new CallFailure(status, type, "m"), 100), Assert.Single(result.Failures));
    }

    [Fact]
    public async Task A_get_that_finds_no_item_is_an_error()
    {
        _endpoint.Respond = static _ => MockEndpoint.Response(200, "{}");
        Assert.Equal(100, (await _table.RunAsync(s_gets, null, Token)).Errors);
    }

    [Fact]
    public async Task A_closed_connection_costs_one_operation()
    {
        _endpoint.Respond = _ => _endpoint.Requests.Count == 10 ? "" : null;
        StepResult result = await _table.RunAsync(s_gets with { Connections = 1 }, null, Token);
        Assert.Equal((99, 1), (result.Succeeded, result.Errors));
    }

    [Fact]
    public async Task The_endpoints_get_equal_shares()
    {
        LoadTarget both = _endpoint.Target with { Endpoints = [new("http://127.0.0.1:1"), new("http://127.0.0.1:2")] };
        await new LoadTable(both, _table.Layout).RunAsync(s_gets with { Connections = 41 }, null, Token);
        Assert.Equal(
            [50, 50], _endpoint.Requests.CountBy(static one => one.Headers["host"]).Select(static one => one.Value));
    }

    [Fact]
    public async Task While_the_server_stalls_the_schedule_continues_on_all_connections()
    {
        using CountdownEvent inFlight = new(40);
        int calls = 0;
        _endpoint.Respond = _ => Interlocked.Increment(ref calls) > 40 || inFlight.Signal()
            || inFlight.Wait(TimeSpan.FromSeconds(8), Token) ? null : "";
        Assert.True((await _table.RunAsync(s_gets with { Connections = 40 }, null, Token)).IsClean);
    }

    [Fact]
    public async Task A_read_modify_write_updates_the_item_that_it_read()
    {
        await _table.RunAsync(
            s_gets with { Mix = new LoadMix((LoadOperation.ReadModifyWrite, 1)), Connections = 1 }, null, Token);
        Assert.Equal(200, _endpoint.Requests.Count);
        Assert.All(_endpoint.Requests.Chunk(2), static pair => Assert.Equal(
            ("GetItem", "UpdateItem", $"{JsonNode.Parse(pair[0].Body)!["Key"]}"),
            (pair[0].Operation, pair[1].Operation, $"{JsonNode.Parse(pair[1].Body)!["Key"]}")));
    }

    [Fact]
    public async Task Inserts_of_all_steps_have_new_keys()
    {
        LoadStep inserts = s_gets with { Mix = new LoadMix((LoadOperation.Insert, 1)) };
        await Task.WhenAll(_table.RunAsync(inserts, null, Token), _table.RunAsync(inserts, null, Token));
        Assert.Equal(
            KeysFrom(60, 200), _endpoint.Requests.Select(static one => KeyOf(JsonNode.Parse(one.Body)!)).Order());
    }

    [Fact]
    public async Task A_step_can_be_ended_early()
    {
        using CancellationTokenSource over = new();
        StepResult result = await _table.RunAsync(
            s_gets with { Duration = TimeSpan.FromDays(1), Until = over.Token, Observer = (_, _, _) => over.Cancel() },
            null, Token);
        Assert.True(result.IsClean);
    }

    [Fact]
    public async Task A_fill_writes_each_item_once_through_throttling_and_unprocessed_items()
    {
        (List<string> written, int calls) = ([], 0);
        _endpoint.Respond = request =>
        {
            lock (written)
            {
                if (++calls % 3 == 0)
                {
                    return MockEndpoint.Error("ThrottlingException");
                }

                JsonArray puts = JsonNode.Parse(request.Body)!["RequestItems"]!["load"]!.AsArray();
                written.AddRange(puts.Take(10).Select(static put => KeyOf(put!["PutRequest"]!)));
                string left = string.Join(',', puts.Skip(10).Select(static put => put!.ToJsonString()));
                return MockEndpoint.Response(
                    200, $$"""{"UnprocessedItems":{{{(left.Length > 0 ? $"\"load\":[{left}]" : "")}}} }""");
            }
        };
        await _table.FillAsync(null, Token);
        Assert.Equal(KeysFrom(0, 60), written.Order());
    }

    [Fact]
    public async Task A_rejected_batch_ends_the_fill_with_the_reason()
    {
        _endpoint.Respond = static _ => MockEndpoint.Error("AccessDeniedException", "No writes");
        CliException failure = await Assert.ThrowsAsync<CliException>(() => _table.FillAsync(null, Token));
        Assert.Contains("AccessDeniedException: No writes.", failure.Message);
    }

    private static string KeyOf(JsonNode put) => put["Item"]!["pk"]!["S"]!.ToString();

    private static IEnumerable<string> KeysFrom(int first, int count)
        => Enumerable.Range(first, count).Select(static key => $"user{key:D12}");

    private void StallFirstRequest(int milliseconds) => _endpoint.Respond = _ =>
    {
        Thread.Sleep(_endpoint.Requests.Count == 1 ? milliseconds : 0);
        return null;
    };
}
