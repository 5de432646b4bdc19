using System.Diagnostics;
using System.Text.Json.Nodes;
using DynaCluster.Client;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol.Api;
using DynaCluster.Testing;

namespace DynaCluster.Cluster.Tests.Testing;

/// <summary>A database for tests, as a test of somebody else has it.</summary>
public sealed class EphemeralServerTests : IDisposable
{
    private const string FolderPattern = "dynacluster-ephemeral-*";

    private readonly TemporaryFolder _temporary = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public EphemeralServerTests() => Environment.SetEnvironmentVariable("DYNACLUSTER_SERVER", ServerBinary.Path);

    public void Dispose() => _temporary.Dispose();

    [Fact(Explicit = true)]
    public async Task Two_databases_side_by_side_share_nothing_and_leave_nothing()
    {
        string[] folders;
        await using (TestDatabase one = await TestDatabase.StartAsync(token: Token))
        await using (TestDatabase other = await TestDatabase.StartAsync(["--region", "eu-west-1"], Token))
        {
            await using DynaClient client = new(one.Grpc);
            await client.CreateTableAsync("songs", ("artist", "S"), token: Token);
            await client.PutAsync("songs", new AttributeMap { ["artist"] = "Nina" }, Token);
            Assert.NotNull(await client.GetAsync("songs", new AttributeMap { ["artist"] = "Nina" }, Token));

            await using DynaClient stranger = new(other.Grpc);
            Assert.Empty(await stranger.ListTablesAsync(Token).ToListAsync(Token));
            folders = [FolderOf(one), FolderOf(other)];
            Assert.Distinct(folders);
        }

        Assert.DoesNotContain(folders, Directory.Exists);
    }

    [Fact(Explicit = true)]
    public async Task An_item_expires_within_a_second()
    {
        await using TestDatabase database = await TestDatabase.StartAsync(token: Token);
        await using DynaClient client = new(database.Grpc);
        await client.CreateTableAsync("visits", ("pk", "S"), token: Token);
        await client.UpdateTimeToLiveAsync("visits", "until", enabled: true, Token);
        AttributeMap key = new() { ["pk"] = "a" };
        await client.PutAsync("visits", new AttributeMap { ["pk"] = "a", ["until"] = 1_700_000_000 }, Token);
        await Eventually.IsSoAsync("the item is gone", async () => await client.GetAsync("visits", key, Token) is null);
    }

    [Fact(Explicit = true)]
    public async Task It_ends_with_the_program_that_holds_its_input()
    {
        using Process server = Start(["--ephemeral"], out string endpoint);
        Assert.StartsWith("http://127.0.0.1:", endpoint, StringComparison.Ordinal);
        server.StandardInput.Close();
        await server.WaitForExitAsync(Token).WaitAsync(Eventually.Patience, Token);
        Assert.Equal(0, server.ExitCode);
    }

    [Fact(Explicit = true)]
    public async Task Without_an_input_it_runs_until_a_signal_and_the_next_one_removes_what_a_killed_one_left()
    {
        const string script = "exec \"$0\" --ephemeral </dev/null";
        using Process server = Start(["/bin/sh", "-c", script, ServerBinary.Path], out _);
        string left = Assert.Single(Directory.GetDirectories(_temporary.Path, FolderPattern));
        await Task.Delay(TimeSpan.FromMilliseconds(300), TimeProvider.System, Token);
        Assert.False(server.HasExited);
        server.Kill();
        await server.WaitForExitAsync(Token);
        Assert.True(Directory.Exists(left));

        using Process next = Start(["--ephemeral"], out _);
        Assert.False(Directory.Exists(left));
        next.StandardInput.Close();
        await next.WaitForExitAsync(Token).WaitAsync(Eventually.Patience, Token);
    }

    [Fact]
    public async Task A_server_that_does_not_start_says_why()
    {
        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => TestDatabase.StartAsync(["--data", "mine"], Token));
        Assert.Contains("Remove --data or --ephemeral", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>Other programs on the machine may have such folders too, and delete them at any time.</summary>
    private static string FolderOf(TestDatabase database)
        => Assert.Single(Directory.GetDirectories(Path.GetTempPath(), FolderPattern), folder =>
        {
            try
            {
                return File.ReadLines(Path.Combine(folder, "operator")).Contains($"grpc_endpoint = {database.Grpc}");
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                return false;
            }
        });

    /// <param name="command">Options of the server, or a command that becomes it.</param>
    private Process Start(string[] command, out string endpoint)
    {
        ProcessStartInfo start = ServerBinary.Start(command[0][0] == '/' ? command : [ServerBinary.Path, .. command]);
        start.Environment["TMPDIR"] = _temporary.Path;
        start.RedirectStandardInput = start.RedirectStandardOutput = true;
        Process server = Process.Start(start)!; // it is made anew
        string line = server.StandardOutput.ReadLine() ?? "";
        endpoint = JsonNode.Parse(line)!["endpoint"]!.GetValue<string>();
        return server;
    }
}
