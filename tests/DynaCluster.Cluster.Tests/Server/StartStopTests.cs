using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Server;

public sealed class StartStopTests(StartStopTests.UsedFolder used)
    : IClassFixture<StartStopTests.UsedFolder>, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>The server itself ends with another code when a stop takes longer than it may.</summary>
    [Fact(Explicit = true)]
    public async Task SIGTERM_ends_it_cleanly_and_in_time_under_load()
    {
        await using ServerProcess server = await StartAsync();
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        await Clients.CreateTableAsync(client, "things");
        CheckedWriters writers = new("things", writers: 8, keysOfWriter: 10);
        Task writing = writers.WriteAsync(client, CancellationToken.None);
        server.Terminate();
        await server.WaitForExitAsync(Eventually.Patience);
        await writing;
        Assert.Equal(0, server.ExitCode);
        Assert.Contains("Stopped", server.Output, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task A_request_that_has_begun_is_answered_although_the_stop_takes_longer_than_2_seconds()
    {
        await using ServerProcess server = await StartAsync();
        using SlowRequest request = await SlowRequest.BeginAsync(server.Endpoint, Token);
        server.Terminate();
        await Task.Delay(TimeSpan.FromSeconds(2.2), TimeProvider.System, Token);
        Assert.StartsWith("HTTP/1.1 200 ", await request.EndAsync(Token), StringComparison.Ordinal);
        await server.WaitForExitAsync(Eventually.Patience);
        Assert.Equal(0, server.ExitCode);
    }

    [Fact(Explicit = true)]
    public async Task A_request_that_does_not_end_holds_up_no_stop()
    {
        await using ServerProcess server = await StartAsync();
        using SlowRequest request = await SlowRequest.BeginAsync(server.Endpoint, Token);
        server.Terminate();
        await server.WaitForExitAsync(Eventually.Patience);
        Assert.Equal(0, server.ExitCode);
        Assert.Contains("Stopped", server.Output, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task A_second_signal_ends_it_at_once()
    {
        await using ServerProcess server = await StartAsync();
        using SlowRequest request = await SlowRequest.BeginAsync(server.Endpoint, Token);
        server.Terminate();
        await Eventually.IsSoAsync(
            "the server is stopping",
            () => Task.FromResult(server.Output.Contains("Stopping", StringComparison.Ordinal)));
        server.Terminate();
        await server.WaitForExitAsync(Eventually.Patience);
        Assert.DoesNotContain("Stopped", server.Output, StringComparison.Ordinal);
        Assert.Equal(128 + 15, server.ExitCode); // as the signal itself ends a process
    }

    [Fact(Explicit = true)]
    public async Task What_was_written_is_there_after_a_clean_stop()
    {
        Dictionary<string, AttributeValue> key = new() { ["pk"] = new() { S = "a" } };
        await using (ServerProcess server = await StartAsync())
        {
            using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
            await Clients.CreateTableAsync(client, "things");
            await client.PutItemAsync("things", key, Token);
            server.Terminate();
            await server.WaitForExitAsync(Eventually.Patience);
        }

        await using ServerProcess again = await StartAsync();
        using AmazonDynamoDBClient reader = Clients.Create(again.Endpoint);
        Assert.True((await reader.GetItemAsync("things", key, consistentRead: true, Token)).IsItemSet);
    }

    [Theory]
    [InlineData("--port")]
    [InlineData("--admin-port")]
    public async Task A_port_in_use_is_refused(string option)
    {
        using TcpListener other = new(IPAddress.Loopback, 0);
        other.Start();
        string port = ((IPEndPoint)other.LocalEndpoint).Port.ToString(CultureInfo.InvariantCulture);
        (int exitCode, string output) = await RefusedAsync(
            "--data", _folder.Path, option, port, option == "--port" ? "--admin-port" : "--port", "0");
        Assert.Equal(1, exitCode);
        Assert.Contains($"Port {port} on 127.0.0.1 is in use", output, StringComparison.Ordinal);
        Assert.Contains(option, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task All_ports_in_use_are_named_at_once()
    {
        TcpListener[] others = [.. Enumerable.Range(0, 4).Select(static _ => new TcpListener(IPAddress.Loopback, 0))];
        string[] ports = [.. others.Select(static other =>
        {
            other.Start();
            return ((IPEndPoint)other.LocalEndpoint).Port.ToString(CultureInfo.InvariantCulture);
        })];
        (int exitCode, string output) = await RefusedAsync(
            "--data", _folder.Path, "--port", ports[0], "--grpc-port", ports[1], "--node-port", ports[2],
            "--admin-port", ports[3]);
        Array.ForEach(others, static other => other.Dispose());
        Assert.Equal(1, exitCode);
        Assert.All(
            ports, port => Assert.Contains($"Port {port} on 127.0.0.1 is in use", output, StringComparison.Ordinal));
        Assert.Contains("--port N --grpc-port N --node-port N --admin-port N", output, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task Only_the_owner_can_enter_a_new_data_directory()
    {
        string data = Path.Combine(_folder.Path, "data");
        await using ServerProcess server = await ServerProcess.StartAsync(data);
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute,
            new DirectoryInfo(data).UnixFileMode);
    }

    [Fact]
    public async Task A_folder_of_a_newer_format_is_refused()
    {
        File.WriteAllText(Manifest, """{"format":99,"minimumReader":99,"groups":4}""");
        (int exitCode, string output) = await RefusedAsync("--data", _folder.Path);
        Assert.Equal(1, exitCode);
        Assert.Contains("was written by a newer dynacluster", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("garbage")]
    [InlineData("""{"format":1}""")]
    public async Task A_damaged_folder_is_refused(string manifest)
    {
        File.WriteAllText(Manifest, manifest);
        (int exitCode, string output) = await RefusedAsync("--data", _folder.Path);
        Assert.Equal(1, exitCode);
        Assert.Contains("is damaged", output, StringComparison.Ordinal);
    }

    [Theory(Explicit = true)]
    [InlineData("node.id")]
    [InlineData("raftlog/000000.log")]
    [InlineData("groups/1/state/CURRENT")]
    public async Task Damage_inside_the_folder_is_told_without_a_stack_trace(string file)
    {
        await used.CopyAsync(_folder.Path);
        File.WriteAllText(Path.Combine(_folder.Path, file), "garbage");
        (int exitCode, string output) = await RefusedAsync(
            "--data", _folder.Path, "--port", "0", "--admin-port", "0");
        Assert.Equal(1, exitCode);
        Assert.Contains("damaged", output, StringComparison.Ordinal);
        Assert.DoesNotContain("   at DynaCluster", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_folder_of_something_else_is_refused_and_left_alone()
    {
        string file = Path.Combine(_folder.Path, "letters.txt");
        File.WriteAllText(file, "dear");
        (int exitCode, string output) = await RefusedAsync("--data", _folder.Path);
        Assert.Equal(1, exitCode);
        Assert.Contains("was not created by dynacluster", output, StringComparison.Ordinal);
        Assert.Equal("dear", File.ReadAllText(file));
    }

    [Fact]
    public async Task Another_number_of_groups_is_refused()
    {
        await used.CopyAsync(_folder.Path);
        (int exitCode, string output) = await RefusedAsync("--data", _folder.Path, "--groups", "3");
        Assert.Equal(1, exitCode);
        Assert.Contains("began with 2 partition groups, but --groups is 3", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--no-such-option")]
    [InlineData("--port", "70000")]
    [InlineData("--port", "8004", "--grpc-port", "8004")]
    [InlineData("--bind", "0.0.0.0")]
    [InlineData("--admin-bind", "0.0.0.0")]
    [InlineData("--origins", "https://app.example.com,*")]
    [InlineData("--groups", "0")]
    [InlineData("--account", "12")]
    [InlineData("--config", "/no/such/file.json")]
    public async Task Wrong_options_are_refused(params string[] options)
    {
        (int exitCode, string output) = await RefusedAsync([.. options, "--data", _folder.Path]);
        Assert.Equal(2, exitCode);
        Assert.StartsWith("dynacluster: ", output, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(_folder.Path));
    }

    [Fact]
    public async Task Settings_come_from_the_file_and_the_command_line_wins()
    {
        using TemporaryFolder settings = new();
        string file = Path.Combine(settings.Path, "my.json");
        File.WriteAllText(file, """{ "region": "eu-test-1", "groups": 7, /* why not */ "port": 0, }""");
        (int exitCode, string output) = await RefusedAsync("--config", file, "--groups", "3", "--print-config");
        Assert.Equal(0, exitCode);
        Assert.Contains("\"region\": \"eu-test-1\"", output, StringComparison.Ordinal);
        Assert.Contains("\"groups\": 3", output, StringComparison.Ordinal);
        Assert.Contains("\"port\": 0", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_key_in_the_settings_file_is_refused()
    {
        using TemporaryFolder settings = new();
        string file = Path.Combine(settings.Path, "my.json");
        File.WriteAllText(file, """{ "prot": 1 }""");
        (int exitCode, string output) = await RefusedAsync("--config", file);
        Assert.Equal(2, exitCode);
        Assert.Contains("Unknown key \"prot\"", output, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task A_second_process_can_ask_whether_it_is_ready()
    {
        string port;
        await using (ServerProcess server = await StartAsync())
        {
            port = new Uri(server.Admin).Port.ToString(CultureInfo.InvariantCulture);
            Assert.Equal((0, "ok"), await HealthAsync(port));
        }

        (int exitCode, string output) = await HealthAsync(port);
        Assert.Equal(1, exitCode);
        Assert.Contains($"did not respond on port {port}", output, StringComparison.Ordinal);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Manifest => Path.Combine(_folder.Path, "dynacluster.folder");

    private Task<ServerProcess> StartAsync(params string[] options) => ServerProcess.StartAsync(_folder.Path, options);

    private static async Task<(int ExitCode, string Output)> HealthAsync(string port)
    {
        (int exitCode, string output) = await ServerProcess.RunAsync("--health", "--admin-port", port);
        return (exitCode, output.Trim());
    }

    private static Task<(int ExitCode, string Output)> RefusedAsync(params string[] options)
        => ServerProcess.RunAsync(options);

    /// <summary>The data folder of a server with two groups that was stopped.</summary>
    public sealed class UsedFolder : IAsyncLifetime
    {
        private readonly TemporaryFolder _folder = new();

        public async ValueTask InitializeAsync()
        {
            await using ServerProcess server = await ServerProcess.StartAsync(_folder.Path, ["--groups", "2"]);
            server.Terminate();
            await server.WaitForExitAsync(Eventually.Patience);
        }

        public Task CopyAsync(string to) => Shell.MustAsync($"cp -a {_folder.Path}/. {to}");

        public ValueTask DisposeAsync()
        {
            _folder.Dispose();
            return default;
        }
    }
}
