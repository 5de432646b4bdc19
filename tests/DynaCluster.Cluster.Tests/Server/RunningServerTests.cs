using System.Text.Json;
using Amazon.DynamoDBv2;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Server;

/// <summary>What a running server offers to its operator.</summary>
[Collection<SharedServer>]
public sealed class RunningServerTests(SharedServer shared)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_folder_in_use_is_refused()
    {
        (int exitCode, string output) = await ServerProcess.RunAsync(
            "--data", shared.DataDirectory, "--port", "0", "--grpc-port", "0", "--node-port", "0", "--admin-port", "0");
        Assert.Equal(1, exitCode);
        Assert.Contains(
            $"{shared.DataDirectory} is in use by another dynacluster process", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_admin_door_tells_health_and_metrics()
    {
        using HttpClient http = new() { BaseAddress = new Uri(shared.Server.Admin) };
        Assert.Equal("ok\n", await http.GetStringAsync(new Uri("/healthz", UriKind.Relative), Token));
        Assert.Equal("ok\n", await http.GetStringAsync(new Uri("/readyz", UriKind.Relative), Token));
        Assert.Contains("dynacluster_links_frames_sent_total ",
            await http.GetStringAsync(new Uri("/metrics", UriKind.Relative), Token), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GET", "/healthz")]
    [InlineData("HEAD", "/healthz")]
    [InlineData("GET", "/healthz/?verbose")]
    [InlineData("GET", "/health")]
    [InlineData("GET", "/healthcheck")]
    [InlineData("GET", "/livez")]
    [InlineData("GET", "/ping")]
    public async Task A_liveness_probe_succeeds_on_the_HTTP_port(string method, string path)
    {
        using HttpClient http = new();
        using HttpRequestMessage probe = new(new HttpMethod(method), shared.Server.Endpoint + path);
        using HttpResponseMessage response = await http.SendAsync(probe, Token);
        Assert.Equal(200, (int)response.StatusCode);
    }

    [Fact]
    public async Task The_line_to_copy_makes_a_first_table()
    {
        Assert.SkipUnless(Shell.Has("aws"), "the AWS CLI is not installed");
        string line = FirstTableLine(shared.Server.Output);
        (int exitCode, string output) = await Shell.RunAsync(line);
        Assert.True(exitCode == 0, output);
        using AmazonDynamoDBClient client = Clients.Create(shared.Server.Endpoint);
        await Clients.WaitForActiveAsync(client, "first");
    }

    /// <summary>What the server's output offers to copy.</summary>
    private static string FirstTableLine(string output)
    {
        string line = output.Split('\n').First(static l => l.Contains("\"EventId\":2,", StringComparison.Ordinal));
        return JsonSerializer.Deserialize<JsonElement>(line).GetProperty("State").GetProperty("Command").GetString()!;
    }
}
