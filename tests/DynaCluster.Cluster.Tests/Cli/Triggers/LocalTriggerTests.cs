using System.Text.Json;
using DynaCluster.Client;
using DynaCluster.Cluster.Tests.Cli.Moving;
using DynaCluster.Processes;
using DynaCluster.Testing;

namespace DynaCluster.Cluster.Tests.Cli.Triggers;

/// <summary>Triggers as an application's tests use them: with a Lambda handler, a wait and resets.</summary>
[Trait("Suite", "triggers")]
public sealed class LocalTriggerTests : IAsyncLifetime
{
    private const string Table = """
        {"TableName": "users", "BillingMode": "PAY_PER_REQUEST",
         "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}],
         "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
         "StreamSpecification": {"StreamEnabled": true, "StreamViewType": "NEW_IMAGE"}}
        """;

    private readonly TemporaryFolder _folder = new();
    private TestDatabase _database = null!; // set before each test
    private DynaClient _client = null!; // likewise

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Seen => File.ReadAllText(At("seen"));

    public async ValueTask InitializeAsync()
    {
        Environment.SetEnvironmentVariable("DYNACLUSTER_SERVER", ServerBinary.Path);
        await File.WriteAllTextAsync(At("users.json"), Table);
        await File.WriteAllTextAsync(At("seen"), "");
        _database = await TestDatabase.StartAsync(["--seed", At("users.json")], Token);
        _client = new DynaClient(_database.Grpc);
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _database.DisposeAsync();
        _folder.Dispose();
    }

    [Theory(Explicit = true)]
    [InlineData("index.mjs", """
        import { appendFileSync } from 'node:fs'
        let calls = 0
        export const handler = async (event, context) => {
          process.stdout.write('unfinished ')
          if (++calls === 1) throw new Error('first call')
          appendFileSync('seen', `${context.functionName} ${process.env.AWS_ENDPOINT_URL_DYNAMODB}`)
        }
        """)]
    [InlineData("index.js", """
        let calls = 0
        exports.handler = (event, context, callback) => setImmediate(() => {
          if (++calls === 1) return callback(new Error('first call'))
          name = `${context.functionName} ${process.env.AWS_ENDPOINT_URL_DYNAMODB}`
          setTimeout(() => require('fs').appendFileSync('seen', name), 1500) // work that outlasts the callback
          callback(null)
        })
        """)]
    [InlineData("index.py", """
        import os
        calls = []
        def handler(event, context):
            print("unfinished", end=" ")
            calls.append(event["Records"])
            if len(calls) == 1:
                raise ValueError("first call")
            with open("seen", "a") as seen:
                seen.write(f"{context.function_name} {os.environ['AWS_ENDPOINT_URL_DYNAMODB']}")
        """)]
    public async Task A_handler_keeps_its_state_after_an_error_and_knows_the_server(string file, string source)
    {
        await File.WriteAllTextAsync(At(file), source, Token);
        using DynaProcess trigger = Start("trigger users --handler index.handler");
        await PutAndWaitAsync("a");
        Assert.Equal($"users-trigger {_database.Endpoint}", Seen);
        Assert.Matches("The handler failed .*first call", trigger.Errors);
    }

    [Theory(Explicit = true)]
    [InlineData("(event) => respond(event)")]
    [InlineData("(...all) => respond(all[0])")]
    [InlineData("(event, context) => Object.assign(new (class Response {})(), respond(event))")]
    [InlineData("(event) => { setInterval(() => {}, 1000); return respond(event) }")]
    [InlineData("(event, ...rest) => void setTimeout(() => rest[1](null, respond(event)), 1500)")]
    [InlineData("(event, context) => event.Records.map(() => setTimeout(() => context.succeed(respond(event)), 50))")]
    [InlineData("(event, ...rest) => { setTimeout(() => rest[1](null, respond(event)), 50); return null }")]
    [InlineData("(event, context, done = () => {}) => { setTimeout(() => done(null, respond(event)), 50); return {} }")]
    [InlineData("(event, context) => { setTimeout(() => context.succeed(respond(event)), 50); return 'started' }")]
    [InlineData("function (event) { setTimeout(() => arguments[2](null, respond(event)), 50); return null }")]
    [InlineData("(event) => ({ then: (resolve) => resolve(respond(event)) })")]
    [InlineData("(event, context, callback) => setTimeout(() => callback(null, respond(event)), 50)")]
    [InlineData("(...all) => setTimeout(() => all[2](null, respond(all[0])), 50) && true")]
    [InlineData("(event, context) => setTimeout(() => context.succeed(respond(event)), 50)")]
    [InlineData("awslambda.streamifyResponse(async (event, out) => out.end(JSON.stringify(respond(event))))")]
    public Task A_record_that_a_Node_handler_reports_as_failed_is_delivered_again(string handler)
        => DeliverTwiceAsync("index.js", $$"""
            let calls = 0
            function respond({ Records: [{ dynamodb }] }) {
              require('fs').appendFileSync('seen', 'x')
              return { batchItemFailures: ++calls === 1 ? [{ itemIdentifier: dynamodb.SequenceNumber }] : [] }
            }
            exports.handler = {{handler}}
            """);

    [Theory(Explicit = true)]
    [InlineData("{'batchItemFailures': [{'itemIdentifier': one} for one in failed], 'n': decimal.Decimal('1.5')}")]
    [InlineData("json.dumps({'batchItemFailures': [{'itemIdentifier': one} for one in failed]}, indent=1).encode()")]
    [InlineData("Response(tuple(Failure(one.encode()) for one in failed))")]
    public Task A_record_that_a_Python_handler_reports_as_failed_is_delivered_again(string result)
        => DeliverTwiceAsync("index.py", $"""
            import collections, decimal, json, os
            Response = collections.namedtuple("Response", "batchItemFailures")
            Failure = collections.namedtuple("Failure", "itemIdentifier")
            def handler(event, context):
                failed = [] if os.path.getsize("seen") else [event["Records"][0]["dynamodb"]["SequenceNumber"]]
                with open("seen", "a") as seen:
                    seen.write("x")
                return {result}
            """);

    [Fact(Explicit = true)]
    public async Task Failures_that_are_ignored_without_the_option_get_a_warning()
    {
        await File.WriteAllTextAsync(At("index.js"), """
            exports.handler = async ({ Records: [{ dynamodb }] }) =>
              ({ batchItemFailures: [{ itemIdentifier: dynamodb.SequenceNumber }] })
            """, Token);
        using DynaProcess trigger = Start("trigger users --handler index.handler");
        await PutAndWaitAsync("a");
        Assert.Contains("add --report-batch-item-failures", trigger.Errors);
    }

    [Fact(Explicit = true)]
    public async Task A_replay_keeps_a_dead_letter_whose_failure_is_listed_without_the_option()
    {
        await File.WriteAllTextAsync(At("index.js"), """
            exports.listing = async ({ Records: [{ dynamodb }] }) =>
              ({ batchItemFailures: [{ itemIdentifier: dynamodb.SequenceNumber }] })
            exports.handler = async ({ Records }) => require('fs').appendFileSync('seen', Records[0].dynamodb.Keys.id.S)
            """, Token);
        using (Start("trigger users --exec false --max-retries 0 --dead-letter-file letters"))
        {
            await PutAndWaitAsync("a");
        }

        const string Replay = "trigger users --dead-letter-file letters --replay --handler index.";
        Assert.Contains("listed in batchItemFailures", await RunAsync(Replay + "listing", 1));
        await RunAsync(Replay + "handler", 0);
        Assert.Equal("a", Seen);
    }

    [Fact(Explicit = true)]
    public async Task The_retention_of_a_stream_is_shown_and_set()
    {
        Assert.Contains("is 24 hours.", await RunAsync("stream retention users", 0));
        Assert.Contains("is 72 hours.", await RunAsync("stream retention users --hours 72", 0));
        Assert.Contains("former period applies for", await RunAsync("stream retention users --hours 48", 0));
        Assert.Contains("is 48 hours.", await RunAsync("stream retention users", 0));
    }

    [Theory(Explicit = true)]
    [InlineData("exports.other = () => {}", "exports no function handler")]
    [InlineData("process.exit(7)", "exit code 7")]
    public async Task A_handler_that_cannot_be_loaded_ends_the_command(string source, string message)
    {
        await File.WriteAllTextAsync(At("index.js"), source, Token);
        Assert.Matches($"Cannot start .*{message}", await RunAsync("trigger users --handler index.handler", 1));
    }

    [Theory(Explicit = true)]
    [InlineData(false, "INSERT a,INSERT b,INSERT c,")]
    [InlineData(true, "INSERT a,REMOVE a,INSERT b,REMOVE b,INSERT c,")]
    public async Task A_trigger_survives_resets_and_repeats_nothing(bool keepTables, string expected)
    {
        await File.WriteAllTextAsync(At("index.js"), """
            exports.handler = async ({ Records }) => Records.forEach(
              (record) => require('fs').appendFileSync('seen', `${record.eventName} ${record.dynamodb.Keys.id.S},`))
            """, Token);
        using DynaProcess trigger = Start("trigger users --handler index.handler --starting-position LATEST");
        await trigger.WaitForAsync("Delivering");
        await PutAndWaitAsync("a");
        foreach (string id in (string[])["b", "c"])
        {
            await _database.ResetAsync(keepTables, Token);
            await PutAndWaitAsync(id);
        }

        Assert.Equal(expected, Seen);
    }

    [Fact(Explicit = true)]
    public async Task A_wait_fails_while_the_handler_does()
    {
        using DynaProcess trigger = Start("trigger users --exec false");
        await _client.PutAsync("users", new() { ["id"] = "a" }, Token);
        await trigger.WaitForAsync("The handler failed");
        Assert.Contains("has not delivered all changes", await RunAsync("trigger users --wait --timeout 1", 1));
    }

    [Fact(Explicit = true)]
    public async Task The_usage_has_only_the_requests_of_the_application_and_a_monthly_cost()
    {
        using DynaProcess trigger = Start("trigger users --exec true --max-retries 1");
        await PutAndWaitAsync("a");
        await File.WriteAllTextAsync(At("prices.json"), """
            {"currency": "USD", "perMillionReadUnits": 1, "perMillionWriteUnits": 1e6, "perMillionStreamReads": 1,
             "perMillionReplicatedWriteUnits": 1, "perReadUnitHour": 1, "perWriteUnitHour": 1,
             "perStorageGbMonth": 0, "perBackupGbMonth": 0, "perRecoveryGbMonth": 0}
            """, Token);
        JsonElement usage = JsonElement.Parse(await RunAsync("usage --json --prices prices.json", 0));
        Assert.Equal(1, Assert.Single(usage.GetProperty("rows").EnumerateArray()).GetProperty("requests").GetInt32());
        Assert.Equal(
            730 / usage.GetProperty("hours").GetDouble(),
            usage.GetProperty("monthly").GetProperty("onDemandCost").GetDouble(), precision: 3);
    }

    [Fact(Explicit = true)]
    public async Task The_command_that_enables_a_stream_names_this_server()
    {
        await _client.CreateTableAsync("plain", ("id", "S"), token: Token);
        Assert.Contains($"--endpoint-url {_database.Endpoint}\n", await RunAsync("trigger plain --exec true", 1));
    }

    private async Task DeliverTwiceAsync(string file, string source)
    {
        await File.WriteAllTextAsync(At(file), source, Token);
        using DynaProcess trigger = Start("trigger users --handler index.handler --report-batch-item-failures");
        await PutAndWaitAsync("a");
        Assert.Equal("xx", Seen);
    }

    private string At(string file) => Path.Combine(_folder.Path, file);

    private DynaProcess Start(string line) => new(_folder.Path, [.. line.Split(' '), "--endpoint", _database.Endpoint]);

    private async Task<string> RunAsync(string line, int exitCode)
    {
        using DynaProcess dyna = Start(line);
        (int code, string output, string errors) = await dyna.EndAsync();
        Assert.True(code == exitCode, $"Exit code {code}: {errors}");
        return code == 0 ? output : errors;
    }

    private async Task PutAndWaitAsync(string id)
    {
        await _client.PutAsync("users", new() { ["id"] = id }, Token);
        await RunAsync("trigger users --wait --timeout 120", 0);
    }
}
