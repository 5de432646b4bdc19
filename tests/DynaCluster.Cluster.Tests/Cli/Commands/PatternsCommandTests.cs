using System.Text.Json.Nodes;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Capacity;
using DynaCluster.Cluster.Tests.Cli.Moving;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Cli.Commands;

/// <summary>dyna patterns against real servers.</summary>
public sealed class PatternsCommandTests(MovingServer server) : IClassFixture<MovingServer>
{
    private const string Odd = "it's \"$(x)\"\u001b[2J";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task A_check_fails_only_on_the_chosen_findings_and_passes_only_if_it_has_seen_requests()
    {
        using CapacityTable table = await CapacityTable.CreateAsync(server.Endpoint);
        await server.DynaAsync("patterns --reset");
        Assert.Contains("No requests", await server.DynaAsync("patterns --check", exitCode: 3));
        await Assert.ThrowsAsync<AmazonDynamoDBException>(
            () => server.Client.ScanAsync(new ScanRequest(table.Name) { FilterExpression = "+" }, Token));
        Assert.Contains("all requests were invalid", await server.DynaAsync("patterns --check", exitCode: 3));

        await FillAsync(server.Client, table.Name);
        await ScanAsync(server.Client, table.Name, times: 10);
        await server.DynaAsync("patterns --check hot-key,small-update");
        await server.DynaAsync("patterns --check hot-key repeated-scan", exitCode: 6);
        string output = await server.DynaAsync("patterns --check", exitCode: 6);
        Assert.Contains("10 Scans read 200 items and returned 10 (5 %)", output);
        Assert.Contains("filter: \"it's \"\"$(x)\"\"\uFFFD[2J\" = ?", output);

        // The advice names the index that now exists.
        JsonNode request = JsonNode.Parse(output.Split("--cli-input-json '")[1].Split("'\n")[0])!;
        Assert.Equal(Odd, (string?)request["AttributeDefinitions"]![0]!["AttributeName"]);
        using HttpClient http = new();
        using StringContent body = new(request.ToJsonString(), null, "application/x-amz-json-1.0");
        body.Headers.Add("X-Amz-Target", "DynamoDB_20120810.UpdateTable");
        (await http.PostAsync(server.Endpoint, body, Token)).EnsureSuccessStatusCode();
        Assert.Contains("Query the index by-it_s_", await server.DynaAsync("patterns"));
    }

    [Theory(Explicit = true)]
    [InlineData("patterns --check scans", 2, "Choose from repeated-scan,")]
    [InlineData("patterns --reset --table orders", 2, "--reset applies to all tables")]
    [InlineData("patterns --reset --check", 2, "--reset applies to all tables")]
    [InlineData("patterns --table absent", 1, "There is no table absent")]
    public async Task Bad_input_gets_a_clear_error(string command, int code, string error)
        => Assert.Contains(error, await server.DynaAsync(command, code));

    [Fact(Explicit = true)]
    public async Task The_counts_of_all_nodes_are_added_and_a_missing_or_restarted_node_makes_a_check_incomplete()
    {
        await using ServerTrio trio = await ServerTrio.StartAsync(Token);
        using TemporaryFolder folder = new();
        async Task<string> RunAsync(int expected, params string[] options)
        {
            using DynaProcess dyna = new(folder.Path, ["patterns", .. options, "--endpoint", trio.Endpoint(0)]);
            (int code, string output, string errors) = await dyna.EndAsync();
            Assert.True(code == expected, $"{code}: {output}{errors}");
            return output + errors;
        }

        using CapacityTable table = await CapacityTable.CreateAsync(trio.Endpoint(0));
        await Clients.WaitForActiveAsync(trio.Nodes, table.Name);
        for (int node = 0; node < ServerTrio.Count; node++)
        {
            using CapacityTable same = new(trio.Endpoint(node), table.Name);
            await FillAsync(same.Sdk, table.Name);
            await ScanAsync(same.Sdk, table.Name, times: 4);
        }

        Assert.Contains("12 Scans read 240 items", await RunAsync(6, "--check"));
        await trio.Nodes.KillAsync(2);
        Assert.Matches("node . is unreachable", await RunAsync(3, "--check"));
        Assert.Contains("not cleared everywhere", await RunAsync(1, "--reset"));

        trio.Nodes.Start(2);
        await trio.WaitUntilWholeAsync(Token);
        await ScanAsync(table.Sdk, table.Name, times: 1);
        Assert.Matches("node . is missing the requests from before a restart", await RunAsync(3, "--check"));
        await RunAsync(0, "--reset");
        await ScanAsync(table.Sdk, table.Name, times: 1);
        Assert.Contains("No findings", await RunAsync(0, "--check"));
    }

    [Theory(Explicit = true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task A_check_is_incomplete_from_a_restart_of_the_only_node_until_a_reset(bool resets, bool crashes)
    {
        using TemporaryFolder folder = new();
        async Task<int> RunAsync(ServerProcess node, string option)
        {
            using CapacityTable table = await CapacityTable.CreateAsync(node.Endpoint);
            await ScanAsync(table.Sdk, table.Name, times: 1);
            using DynaProcess dyna = new(folder.Path, ["patterns", option, "--endpoint", node.Grpc]);
            return (await dyna.EndAsync()).Code;
        }

        Task<ServerProcess> StartAsync()
            => ServerProcess.StartAsync(Path.Combine(folder.Path, "data"), ["--groups", "1", "--disk-reserve", "0"]);
        await using (ServerProcess first = await StartAsync())
        {
            Assert.Equal(0, await RunAsync(first, resets ? "--reset" : "--check"));
            (crashes ? (Action)first.Kill : first.Terminate)();
            await first.WaitForExitAsync(TimeSpan.FromMinutes(1));
        }

        await using ServerProcess second = await StartAsync();
        Assert.Equal(3, await RunAsync(second, "--check"));
        Assert.Equal((0, 0), (await RunAsync(second, "--reset"), await RunAsync(second, "--check")));
    }

    [Fact(Explicit = true)]
    public async Task A_node_with_patterns_off_counts_nothing_and_says_so()
    {
        using TemporaryFolder folder = new();
        await using ServerProcess off = await ServerProcess.StartAsync(
            Path.Combine(folder.Path, "off"), ["--groups", "1", "--disk-reserve", "0", "--patterns", "off"]);
        using CapacityTable table = await CapacityTable.CreateAsync(off.Endpoint);
        await FillAsync(table.Sdk, table.Name);
        using DynaProcess dyna = new(folder.Path, ["patterns", "--check", "--endpoint", off.Grpc]);
        (int code, string output, _) = await dyna.EndAsync();
        Assert.Equal(3, code);
        Assert.Contains("node 1 is not counting requests", output);
        using HttpClient http = new();
        Assert.Matches("\ndynacluster_patterns({.*})? 0", await http.GetStringAsync(off.Admin + "/metrics", Token));
    }

    private static async Task FillAsync(IAmazonDynamoDB client, string table)
    {
        for (int at = 0; at < 20; at++)
        {
            await client.PutItemAsync(table, new(CapacityTable.Key($"k{at}")) { [Odd] = new($"v{at}") }, Token);
        }
    }

    private static async Task ScanAsync(IAmazonDynamoDB client, string table, int times)
    {
        for (int scan = 0; scan < times; scan++)
        {
            await client.ScanAsync(
                new ScanRequest(table)
                {
                    ConsistentRead = true,
                    FilterExpression = "#a = :v",
                    ExpressionAttributeNames = new() { ["#a"] = Odd },
                    ExpressionAttributeValues = new() { [":v"] = new($"v{scan}") },
                },
                Token);
        }
    }
}
