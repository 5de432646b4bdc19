using System.Diagnostics;
using System.Net;
using Amazon.DynamoDBv2;
using DynaCluster.Client;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol.Api;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Cluster.Tests.Telemetry;

public sealed class TraceTests
{
    private const string Caller = "53995c3f42cd8ad8";
    private const string Put = """{"TableName":"things","Item":{"pk":{"S":"secret-key"},"v":{"S":"secret-value"}}}""";
    private const string BadPut = """{"TableName":"things","Item":{"pk":{"S":"a"},"v":{"N":"secret-number"}}}""";
    private const string Get = """{"TableName":"things","Key":{"pk":{"S":"secret-key"}}}""";
    private const string Stages = "(apply(), log sync(), sequencer())";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task A_write_is_followed_from_its_caller_to_the_log_of_another_node_without_its_data()
    {
        await using OtlpCollector collector = new("grpc");
        await collector.StartAsync();
        await using ServerTrio trio = await ServerTrio.StartAsync(
            Token, groups: 1, refine: place => place with { Environment = collector.Variables });
        using AmazonDynamoDBClient client = trio.CreateClient();
        await Clients.CreateTableAsync(client, "things");
        using HttpClient http = new();
        string trace = ActivityTraceId.CreateRandom().ToString();
        http.DefaultRequestHeaders.Add("traceparent", $"00-{trace}-{Caller}-01");
        for (int node = 0; node < ServerTrio.Count; node++)
        {
            await Eventually.IsSoAsync("the node takes a write", async ()
                => await PostAsync(http, trio.Endpoint(node), "PutItem", Put) == HttpStatusCode.OK);
        }

        await PostAsync(http, trio.Endpoint(0), "PutItem", BadPut);
        await ShowsAsync(collector, $"group write(forwarded{Stages})");
        await ShowsAsync(collector, "PutItem()");
        Assert.Contains(collector.Spans, static span => span.Tags.Contains(new("error.type", "ValidationException")));
        Assert.Contains(collector.Spans, static span => span.Tags.Contains(new("aws.dynamodb.table_names", "things")));
        Assert.Contains(collector.Spans, static span => span.Tags.ContainsKey("dynacluster.group"));
        await Eventually.IsSoAsync("an exemplar names the trace", () => Task.FromResult(
            collector.Metrics.Any(one => one.Name == MetricList.Requests.Name && one.Exemplars.Contains(trace))));
        Assert.False(collector.Holds("secret"));
    }

    [Fact(Explicit = true)]
    public async Task Callers_of_both_doors_decide_on_sampling_and_of_the_rest_few_are_kept()
    {
        await using OtlpCollector collector = new("http/protobuf");
        await collector.StartAsync();
        using TemporaryFolder folder = new();
        await using ServerProcess server = await StartAsync(
            folder, [.. collector.Variables.Select(static one => $"{one.Key}={one.Value}"),
                "OTEL_METRICS_EXPORTER=none", "OTEL_SERVICE_NAME=renamed"]);
        await using DynaClient client = new(new Uri(server.Grpc).Authority);
        await client.CreateTableAsync("things", ("pk", "S"), token: Token);
        using (Activity own = new Activity("application") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start())
        {
            await client.PutItemAsync(new() { TableName = "things", Item = new AttributeMap { ["pk"] = "a" } }, Token);
            await Eventually.IsSoAsync("the call is in the application's trace", () => Task.FromResult(
                collector.Spans.Any(span => span.Name == "PutItem" && span.Trace == own.TraceId.ToString())));
        }

        using HttpClient http = new();
        http.DefaultRequestHeaders.Add(
            "X-Amzn-Trace-Id", $"Root=1-5759e988-bd862e3fe1be46a994272793;Parent={Caller};Sampled=1");
        await PostAsync(http, server.Endpoint, "PutItem", Put);
        http.DefaultRequestHeaders.Clear();
        for (int i = 0; i < 500; i++)
        {
            await PostAsync(http, server.Endpoint, "GetItem", Get); // on the same connection
        }

        await ShowsAsync(collector, $"PutItem(group write{Stages})");
        await StopAsync(server);
        Assert.InRange(collector.Spans.Count(static span => span.Name == "GetItem"), 0, 12);
        Assert.True(collector.Holds("renamed"));
        Assert.Empty(collector.Metrics);
    }

    [Theory(Explicit = true)]
    [InlineData("http://127.0.0.1", "ExportFailed")]
    [InlineData("localhost", "ExportRefused")]
    public async Task A_collector_that_is_not_there_is_told_of_and_holds_up_nothing(string host, string told)
    {
        using TemporaryFolder folder = new();
        await using ServerProcess server = await StartAsync(
            folder, $"OTEL_EXPORTER_OTLP_ENDPOINT={host}:{FreePorts.Take()}", "OTEL_TRACES_SAMPLER=always_on",
            "OTEL_BSP_SCHEDULE_DELAY=100");
        using HttpClient http = new();
        Assert.Equal(HttpStatusCode.OK, await PostAsync(http, server.Endpoint, "ListTables", "{}"));
        await Eventually.IsSoAsync($"the log has {told}", () => Task.FromResult(server.Output.Contains(told)));
        await StopAsync(server);
    }

    [Theory(Explicit = true)]
    [InlineData("TIMEOUT=0", false)]
    [InlineData("HEADERS=Authorization: Bearer secret", true)]
    [InlineData("CERTIFICATE=/no/such/file.crt", true)]
    public async Task No_exporter_variable_stops_the_start(string variable, bool isRejected)
    {
        using TemporaryFolder folder = new();
        await using ServerProcess server = await StartAsync(
            folder, $"OTEL_EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:{FreePorts.Take()}",
            "OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf", "OTEL_EXPORTER_OTLP_" + variable);
        await StopAsync(server);
        Assert.Equal(isRejected, server.Output.Contains("ExportMisconfigured"));
        Assert.DoesNotContain("secret", server.Output);
    }

    private static Task<ServerProcess> StartAsync(TemporaryFolder folder, params string[] variables)
        => ServerProcess.StartAsync(folder.Path, ["--disk-reserve", "0"], ["env", .. variables]);

    private static async Task StopAsync(ServerProcess server)
    {
        server.Terminate();
        await server.WaitForExitAsync(Eventually.Patience);
        Assert.Equal(0, server.ExitCode);
    }

    private static Task ShowsAsync(OtlpCollector collector, string part)
    {
        string Below(string parent) => string.Join(", ", collector.Spans.Where(span => span.Parent == parent)
            .Select(span => $"{span.Name}({Below(span.Id)})").Order(StringComparer.Ordinal));
        return Eventually.IsSoAsync(
            $"the trace has {part}", () => Task.FromResult(Below(Caller).Contains(part) ? null : Below(Caller)));
    }

    private static async Task<HttpStatusCode> PostAsync(HttpClient http, string door, string operation, string body)
    {
        using StringContent content = new(body, null, "application/x-amz-json-1.0");
        content.Headers.Add("X-Amz-Target", "DynamoDB_20120810." + operation);
        using HttpResponseMessage answer = await http.PostAsync(door, content, Token);
        return answer.StatusCode;
    }
}
