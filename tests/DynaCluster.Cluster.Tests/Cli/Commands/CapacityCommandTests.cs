using System.Text.Json.Nodes;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Cli.Moving;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Cli.Commands;

/// <summary>dyna capacity, usage and hot-keys, and imports into throttled tables, against a real server.</summary>
public sealed class CapacityCommandTests(MovingServer server) : IClassFixture<MovingServer>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task Turning_the_limits_on_names_the_table_that_would_have_been_throttled()
    {
        await CreateAsync("small", units: 1);
        await PutAsync("small", items: 1_000);
        try
        {
            Assert.Matches("small: [0-9.,]+ of 1,000 write units were above", await RunAsync("capacity on"));
            Assert.Matches(@"\nsmall +on +write +1 ", await RunAsync("capacity --table small"));
        }
        finally
        {
            await RunAsync("capacity off");
        }

        Assert.Equal("off", (string?)JsonNode.Parse(await RunAsync("capacity --json"))!["mode"]);
    }

    [Fact(Explicit = true)]
    public async Task Usage_prices_the_units_that_were_consumed()
    {
        await CreateAsync("priced", units: 10);
        await PutAsync("priced", items: 200);
        server.Write("prices.json", """
            {"currency": "EUR", "perMillionReadUnits": 0, "perMillionWriteUnits": 5,
             "perMillionReplicatedWriteUnits": 0, "perMillionStreamReads": 0, "perReadUnitHour": 1,
             "perWriteUnitHour": 1, "perStorageGbMonth": 0, "perBackupGbMonth": 0, "perRecoveryGbMonth": 0}
            """);
        const string command = "usage --table priced --prices prices.json";
        JsonNode total = JsonNode.Parse(await RunAsync($"{command} --json"))!["total"]!;
        Assert.Equal((200, 0.001), ((double)total["writeUnits"]!, (double)total["onDemandCost"]!));
        Assert.Matches(@"\npriced +0\.001000 +[0-9.]+ +on-demand ", await RunAsync(command));
        Assert.Contains("\nrow,us-east-1,,,BatchWriteItem,", await RunAsync($"{command} --by operation --csv"));
    }

    [Fact(Explicit = true)]
    public async Task Usage_by_region_shows_the_other_regions_and_names_one_that_is_down()
    {
        using TemporaryFolder folder = new();
        string[] options = ["--groups", "1", "--disk-reserve", "0", "--region"];
        await using ServerProcess own = await ServerProcess.StartAsync(
            Path.Combine(folder.Path, "own"), [.. options, "us-east-1"]);
        async Task<(int Code, string Output, string Errors)> UsageAsync()
        {
            using DynaProcess dyna = new(folder.Path, ["usage", "--by", "region", "--endpoint", own.Grpc]);
            return await dyna.EndAsync();
        }

        await using (ServerProcess other = await ServerProcess.StartAsync(
            Path.Combine(folder.Path, "other"), [.. options, "eu-west-1"]))
        {
            using AdminClient admin = new(new Uri(own.Grpc).Authority);
            await admin.AddRegionAsync("eu-west-1", [new Uri(other.Grpc).Authority], Token);
            (int Code, string Output, string Errors) both = await UsageAsync();
            Assert.True(both.Code == 0, both.Errors);
            Assert.Matches(@"\nus-east-1 .*\neu-west-1 ", both.Output);
        }

        (int code, string output, string errors) = await UsageAsync();
        Assert.Equal(3, code);
        Assert.Matches(@"\nus-east-1 .*\n\(total\) ", output);
        Assert.Contains("The usage of eu-west-1 is not included.", errors);
    }

    [Fact(Explicit = true)]
    public async Task The_hottest_key_is_listed_without_its_control_characters()
    {
        await CreateAsync("skewed", units: 10);
        await Eventually.IsSoAsync("the key is sampled", async () =>
        {
            await Task.WhenAll(Enumerable.Range(0, 100).Select(
                _ => server.Client.GetItemAsync("skewed", new() { ["pk"] = new("hot\e[2J") }, Token)));
            return JsonNode.Parse(await RunAsync("hot-keys skewed --json"))!["keys"]!.AsArray().Count > 0;
        });
        Assert.Matches("100\\.0 % +[12] +node 1 +skewed +hot\uFFFD\\[2J\n", await RunAsync("hot-keys skewed"));
    }

    [Theory(Explicit = true)]
    [InlineData("capacity --table absent")]
    [InlineData("hot-keys absent")]
    public async Task A_missing_table_is_an_error(string command)
        => Assert.Contains("dyna: There is no table absent.", await server.DynaAsync(command, exitCode: 1));

    [Theory(Explicit = true)]
    [InlineData("refuse-every", "2")]
    [InlineData("throughput", "strict")]
    public async Task An_import_and_an_export_continue_when_the_table_is_throttled(string tag, string value)
    {
        await CreateAsync(tag, units: 1_000, new Tag { Key = $"dynacluster:{tag}", Value = value });
        await ImportAsync(tag, rows: 150);
        Assert.Equal(150, (await RunAsync($"export {tag}")).Count(static one => one == '\n'));
        Assert.NotEqual(
            0, (long)JsonNode.Parse(await RunAsync($"usage --table {tag} --json"))!["total"]!["throttled"]!);
    }

    private async Task<string> RunAsync(string command)
    {
        (int code, string output, string errors) = await server.RunAsync(command);
        Assert.True(code == 0, $"{command}: {code}\n{errors}");
        return output;
    }

    private Task PutAsync(string table, int items) => Task.WhenAll(Enumerable.Range(0, items)
        .Select(static at => new WriteRequest(new PutRequest(new() { ["pk"] = new($"k{at}") }))).Chunk(25)
        .Select(some
            => server.Client.BatchWriteItemAsync(new BatchWriteItemRequest(new() { [table] = [.. some] }), Token)));

    /// <summary>Each row takes 20 write units, so that a busy machine also exceeds the table's rate.</summary>
    private Task<string> ImportAsync(string table, int rows)
    {
        string text = new('x', 20_000);
        server.Write(
            $"{table}.jsonl", Enumerable.Range(0, rows).Select(at => $$"""{"pk":"k{{at}}","v":"{{text}}"}"""));
        return RunAsync($"import {table}.jsonl --table {table}");
    }

    private async Task CreateAsync(string table, long units, params Tag[] tags)
    {
        await server.Client.CreateTableAsync(
            new CreateTableRequest(table, [new("pk", "HASH")], [new("pk", "S")], new(units, units))
            {
                Tags = tags.Length > 0 ? [.. tags] : null,
            },
            Token);
        await Eventually.IsSoAsync(
            "the table is active",
            async () => (await server.Client.DescribeTableAsync(table, Token)).Table.TableStatus == "ACTIVE");
    }
}
