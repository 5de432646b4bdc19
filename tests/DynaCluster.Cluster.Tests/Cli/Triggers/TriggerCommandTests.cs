using System.Text.Json;
using DynaCluster.Client;
using DynaCluster.Cluster.Tests.Cli.Moving;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Server.Security;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Cli.Triggers;

[Trait("Suite", "triggers")]
[Collection<SharedServer>]
public sealed class TriggerCommandTests(SharedServer server) : IAsyncLifetime
{
    private readonly TriggerSetup _setup = new(server.Client, new Uri(server.Server.Grpc).Authority);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => await _setup.CreateTableAsync();

    public ValueTask DisposeAsync()
    {
        _setup.Dispose();
        return default;
    }

    [Fact(Explicit = true)]
    public async Task A_start_at_latest_survives_a_kill_before_the_first_checkpoint()
    {
        await PutAsync([.. Enumerable.Range(1, 37)]);
        string[] options = ["--exec", "cat", "--starting-position", "LATEST"];
        DynaProcess first = _setup.Start(options);
        await first.WaitForAsync("Delivering");
        first.Send(Signals.Kill);
        await first.EndAsync();
        await PutAsync(38, 39);
        await _setup.EndStreamAsync();
        Assert.Equal(["38 39"], BatchesOf((await _setup.RunAsync(0, options)).Output));
    }

    [Fact(Explicit = true)]
    public async Task A_start_at_a_timestamp_skips_the_records_of_earlier_seconds()
    {
        await PutAsync([.. Enumerable.Range(1, 37)]);
        long next = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 1;
        await Eventually.IsSoAsync(
            "the next second has begun",
            () => Task.FromResult(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() >= next));
        await PutAsync(38, 39);
        await _setup.EndStreamAsync();
        string[] options =
            ["--exec", "cat", "--starting-position", "AT_TIMESTAMP", "--starting-position-timestamp", $"{next}"];
        Assert.Equal(["38 39"], BatchesOf((await _setup.RunAsync(0, options)).Output));
        options[^1] = "1h";
        DynaProcess early = _setup.Start(options);
        await early.WaitForAsync("has no changes from before");
        await early.EndAsync();
    }

    [Fact(Explicit = true)]
    public async Task A_window_fills_batches_with_the_records_that_match_a_filter()
    {
        DynaProcess trigger = _setup.Start(
            "--exec", "cat", "--batch-size", "3", "--batch-window", "300", "--filter", """{"eventName":["INSERT"]}""",
            "--filter", """{"dynamodb":{"NewImage":{"version":{"N":["3","4","5"]}}}}""", "--metrics-file", "metrics");
        await PutAsync(1, 2);
        await trigger.WaitForAsync("filtered 1");
        await PutAsync(3, 4, 5, 6);
        await _setup.EndStreamAsync();
        Assert.Equal(["1 3 4", "5"], BatchesOf((await trigger.EndAsync()).Output));
        Assert.Matches("dyna_trigger_filtered_records_total{.*} 2\n", File.ReadAllText(_setup.PathOf("metrics")));
    }

    [Theory(Explicit = true)]
    [InlineData("--dead-letter-table")]
    [InlineData("--dead-letter-file")]
    public async Task Dead_letters_larger_than_an_item_are_kept_until_a_replay_delivers_them(string store)
    {
        string text = "$(touch run)" + string.Concat(Enumerable.Repeat("€😀\"", 48_000));
        await _setup.PutAsync("a", 1, text);
        await _setup.PutAsync("a", 2, text);
        await _setup.EndStreamAsync();
        await _setup.RunAsync(0, store, "letters", "--exec", "exit 1", "--max-retries", "0");
        string[] replay = [store, "letters", "--replay", "--exec"];
        Assert.Equal(["1"], BatchesOf((await _setup.RunAsync(1, [.. replay, "cat; exit 1"])).Output));
        string output = (await _setup.RunAsync(0, [.. replay, "cat"])).Output;
        Assert.Equal(["1", "2"], BatchesOf(output));
        Assert.Equal([text, text], BatchesOf(output, "text", "S"));
        Assert.Empty((await _setup.RunAsync(0, [.. replay, "cat"])).Output);
        Assert.False(File.Exists(_setup.PathOf("run")));
    }

    [Fact(Explicit = true)]
    public async Task A_command_that_exceeds_the_timeout_is_killed_with_its_children()
    {
        await PutAsync(1);
        await _setup.EndStreamAsync();
        (_, string errors) = await _setup.RunAsync(
            0, "--exec", "sleep 100 >&- 2>&- & echo $! >pid; wait", "--timeout", "1", "--max-retries", "0");
        Assert.Contains("RetryAttemptsExhausted: timed out after 1 s", errors, StringComparison.Ordinal);
        Assert.Null(Signals.StartOf(int.Parse(File.ReadAllText(_setup.PathOf("pid")), provider: null)));
    }

    [Fact(Explicit = true)]
    public async Task A_stop_lets_the_invocation_finish_and_stores_its_checkpoint()
    {
        await PutAsync(1);
        DynaProcess first = _setup.Start("--exec", "kill $PPID; sleep 1; cat", "--batch-window", "200ms");
        (int code, string output, _) = await first.EndAsync();
        Assert.Equal((0, "1"), (code, Assert.Single(BatchesOf(output))));
        await PutAsync(2);
        await _setup.EndStreamAsync();
        Assert.Contains("--take-over", (await _setup.RunAsync(1, "--exec", "cat")).Errors);
        Assert.Equal(["2"], BatchesOf((await _setup.RunAsync(0, "--exec", "cat", "--take-over")).Output));
    }

    [Fact(Explicit = true)]
    public async Task A_partial_response_moves_the_checkpoint_to_the_failed_record()
    {
        await PutAsync(1, 2, 3);
        await _setup.EndStreamAsync();
        const string FailLast = """sed -E 's/.*"SequenceNumber":("[0-9]+").*/{"batchItemFailures":"""
            + """[{"itemIdentifier":\1}]}/'""";
        DynaProcess first = _setup.Start("--exec", FailLast, "--report-batch-item-failures");
        await first.WaitForAsync("The handler failed");
        first.Send(Signals.Terminate);
        await first.EndAsync();
        Assert.Equal(["3"], BatchesOf((await _setup.RunAsync(0, "--exec", "cat", "--take-over")).Output));
    }

    [Fact(Explicit = true)]
    public async Task Another_filter_needs_its_own_name_or_stops_the_running_process()
    {
        string[] filtered = ["--exec", "cat", "--filter", """{"eventName": ["INSERT"]}"""];
        DynaProcess first = _setup.Start("--exec", "cat");
        await first.WaitForAsync("Delivering");
        Assert.Contains("its own --name", (await _setup.RunAsync(1, filtered)).Errors);

        _setup.Start([.. filtered, "--take-over"]);

        (int code, _, string errors) = await first.EndAsync();
        Assert.Equal((1, true), (code, errors.Contains("has taken over", StringComparison.Ordinal)));
    }

    [Fact(Explicit = true)]
    public async Task A_stopped_trigger_finishes_the_stream_of_a_table_that_was_created_again()
    {
        DynaProcess first = _setup.Start("--exec", "cat");
        await first.WaitForAsync("Delivering");
        first.Send(Signals.Terminate);
        await first.EndAsync();
        await PutAsync(1);
        await server.Client.DeleteTableAsync(_setup.Table, Token);
        await Eventually.IsSoAsync(
            "the name is free", async () => await Record.ExceptionAsync(_setup.CreateTableAsync) is null);
        await PutAsync(2);
        await _setup.EndStreamAsync();

        Assert.Equal(["1", "2"], BatchesOf((await _setup.RunAsync(0, "--exec", "cat")).Output));
    }

    [Fact(Explicit = true)]
    public async Task A_second_process_takes_its_share_without_repeating_a_record()
    {
        await using NodeHandler handler = new();
        string[] options = ["--url", await handler.Url, "--lease-duration", "10"];
        await _setup.Start(options).WaitForAsync("Delivering");
        DynaProcess second = _setup.Start(options);
        int written = 0;
        await Eventually.IsSoAsync("the second process has two shards", async () =>
        {
            await Task.WhenAll(Enumerable.Range(0, 16).Select(item => _setup.PutAsync($"{item}", ++written)));
            return second.Errors.Contains("shards 2", StringComparison.Ordinal);
        });
        await _setup.WaitAsync("every change arrives", () => handler.Received.Distinct().Count() == written);
        Assert.Equal(written, handler.Received.Count);
    }

    [Fact(Explicit = true)]
    public async Task A_shard_that_expired_unread_is_reported_and_its_lease_is_deleted()
    {
        string arn = (await server.Client.DescribeTableAsync(_setup.Table, Token)).LatestStreamArn;
        await server.Client.CreateTableAsync(_setup.Table + "-trigger", ("stream", "S"), ("shard", "S"), Token);
        await server.Client.PutAsync(
            _setup.Table + "-trigger",
            new() { ["stream"] = arn, ["shard"] = "old", ["owner"] = "-", ["counter"] = 9, ["position"] = "1" },
            Token);
        await _setup.EndStreamAsync();
        Assert.Matches("Records of old expired", (await _setup.RunAsync(0, "--exec", "cat")).Errors);
        Assert.DoesNotContain(await _setup.ScanAsync("-trigger"), static lease => lease["shard"].S == "old");
    }

    [Fact(Explicit = true)]
    public async Task A_name_that_belongs_to_another_table_ends_the_command()
        => Assert.Matches("another --name", (await _setup.RunAsync(1, "--exec", "cat", "--name", _setup.Table)).Errors);

    [Fact(Explicit = true)]
    public async Task A_trigger_works_with_an_access_key_and_TLS()
    {
        using SecureSite site = new();
        await using ServerProcess secure = await site.StartAsync();
        string grpc = new Uri(secure.Grpc).Authority;
        await using DynaClient client = new(new DynaClientOptions { Endpoints = [grpc], Security = site.Security });
        using TriggerSetup setup = new(client, grpc) { Variables = [$"AWS_SHARED_CREDENTIALS_FILE={site.At("key")}"] };
        await setup.CreateTableAsync();
        await setup.PutAsync("a", 1);
        await setup.EndStreamAsync();
        (string output, _) = await setup.RunAsync(0, "--exec", "cat", "--ca", site.Security.AuthorityFile!);
        Assert.Equal(["1"], BatchesOf(output));
    }

    private static string[] BatchesOf(string output, string attribute = "version", string type = "N") =>
    [
        .. output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => string.Join(
            ' ',
            JsonElement.Parse(line).GetProperty("Records").EnumerateArray().Select(record
                => record.GetProperty("dynamodb").GetProperty("NewImage").GetProperty(attribute).GetProperty(type)))),
    ];

    private async Task PutAsync(params int[] versions)
    {
        foreach (int version in versions)
        {
            await _setup.PutAsync("a", version);
        }
    }
}
