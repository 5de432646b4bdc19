using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Amazon.DynamoDBv2;
using DynaCluster.Cluster.Tests.Cli.Moving;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Server;

/// <summary>A server with DynamoDB Local's flags, and servers that share a machine.</summary>
[Trait("Suite", "local")]
public sealed class LocalModeTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly string _port = $"{FreePorts.Take()}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Endpoint => $"http://127.0.0.1:{_port}";

    public void Dispose() => _folder.Dispose();

    [Fact(Explicit = true)]
    public async Task Tables_are_kept_beside_the_files_of_DynamoDB_Local_which_stay_unchanged()
    {
        string file = Path.Combine(_folder.Path, "shared-local-instance.db");
        await File.WriteAllTextAsync(file, "SQLite", Token);
        using AmazonDynamoDBClient client = Clients.Create(Endpoint);
        await using (ServerProcess first = await StartAsync("-jar", "DynamoDBLocal.jar", "-dbPath", _folder.Path))
        {
            await Clients.CreateTableAsync(client, "things");
            await Eventually.IsSoAsync(
                "the server names the file", () => Task.FromResult(first.Output.Contains("dyna copy --from")));
            Assert.Contains("as with -sharedDb", first.Output);
        }

        await using ServerProcess second = await StartAsync("-sharedDb", "-dbPath", _folder.Path);
        Assert.Equal(["things"], (await client.ListTablesAsync(Token)).TableNames);
        Assert.Equal("SQLite", await File.ReadAllTextAsync(file, Token));
    }

    [Fact(Explicit = true)]
    public async Task A_plain_GET_has_status_400_and_a_browser_gets_the_console()
    {
        await using ServerProcess server = await StartAsync("-inMemory");
        using HttpClient http = new();
        using HttpResponseMessage response = await http.GetAsync(new Uri(Endpoint), Token);
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.True(response.Headers.ConnectionClose);
        http.DefaultRequestHeaders.Add("Accept", "text/html,application/xhtml+xml");
        Assert.Contains("<html", await http.GetStringAsync(new Uri(Endpoint), Token));
        Assert.Equal(0, (await ServerProcess.RunAsync("--health", "-port", _port)).ExitCode);
    }

    public static bool HasIPv6 => NetworkInterface.GetAllNetworkInterfaces().Any(static one
        => one.GetIPProperties().UnicastAddresses.Any(static own => own.Address.Equals(IPAddress.IPv6Loopback)));

    [Fact(Explicit = true)]
    public async Task A_launcher_can_connect_when_it_has_seen_the_start_line_of_DynamoDB_Local()
    {
        await using var server = ServerProcess.Launch(["--inMemory", "--port", _port, "--log-level", "error"]);
        await Eventually.IsSoAsync("the line is printed", () => Task.FromResult(server.Output.Contains(
            $"Initializing DynamoDB Local with the following configuration: Port: {_port}")));
        using HttpClient http = new();
        Assert.Contains("console", await http.GetStringAsync(new Uri($"{Endpoint}/shell/"), Token));
    }

    [Fact(Explicit = true, Skip = "needs the address ::1", SkipUnless = nameof(HasIPv6))]
    public async Task The_port_is_on_the_IPv6_loopback_address_too()
    {
        await using ServerProcess server = await StartAsync("-inMemory");
        using AmazonDynamoDBClient client = Clients.Create($"http://[::1]:{_port}");
        Assert.Empty((await client.ListTablesAsync(Token)).TableNames ?? []);
    }

    [Fact(Explicit = true, Skip = "needs the address ::1", SkipUnless = nameof(HasIPv6))]
    public async Task Another_process_on_the_IPv6_loopback_address_causes_only_a_warning()
    {
        using TcpListener other = new(IPAddress.IPv6Loopback, new Uri(Endpoint).Port);
        other.Start();
        await using ServerProcess server = await StartAsync("-inMemory");
        Assert.Contains("LocalhostTaken", server.Output);
    }

    [Theory(Explicit = true)]
    [InlineData("-dbPath")]
    [InlineData("--data")]
    public async Task A_directory_that_another_server_has_used_is_not_opened(string option)
    {
        await (await StartAsync("--data", _folder.Path)).DisposeAsync();
        await (await ServerProcess.StartAsync(_folder.Path)).DisposeAsync();
        string[] before = Directory.GetFileSystemEntries(_folder.Path);
        (int exitCode, string output) = await ServerProcess.RunAsync("-port", _port, option, _folder.Path);
        Assert.Equal(2, exitCode);
        Assert.Contains("local mode does not open it", output);
        Assert.Equal(before, Directory.GetFileSystemEntries(_folder.Path));
    }

    [Fact(Explicit = true)]
    public async Task The_health_of_a_stopped_server_is_not_that_of_the_one_that_has_its_port()
    {
        (string first, string second) = (Path.Combine(_folder.Path, "a"), Path.Combine(_folder.Path, "b"));
        await using (await ServerProcess.StartAsync(first, ["--admin-port", _port]))
        {
            Assert.Equal(0, (await ServerProcess.RunAsync("--health", "--data", first)).ExitCode);
            Assert.Equal(1, (await ServerProcess.RunAsync("--health", "--data", second)).ExitCode);
        }

        await using ServerProcess other = await ServerProcess.StartAsync(second, ["--admin-port", _port]);
        (int exitCode, string output) = await ServerProcess.RunAsync("--health", "--data", first);
        Assert.Equal(1, exitCode);
        Assert.Contains("Another process has its port", output);
    }

    [Fact(Explicit = true)]
    public async Task The_health_of_an_unused_directory_is_not_that_of_the_server_on_the_default_port()
    {
        string[] bind = ["--admin-bind", "127.0.0.70"];
        string unused = Directory.CreateDirectory(Path.Combine(_folder.Path, "a")).FullName;
        await using ServerProcess other =
            await ServerProcess.StartAsync(Path.Combine(_folder.Path, "b"), [.. bind, "--admin-port", "8003"]);
        (int exitCode, string output) = await ServerProcess.RunAsync(["--health", "--data", unused, .. bind]);
        Assert.Equal(1, exitCode);
        Assert.Contains("Another process has its port 8003", output);
    }

    [Fact(Explicit = true)]
    public async Task A_trigger_continues_after_a_restart_although_the_grpc_port_has_changed()
    {
        async Task DynaAsync(params string[] words)
        {
            using DynaProcess dyna = new(_folder.Path, [.. words, "--endpoint", Endpoint]);
            (int code, _, string errors) = await dyna.EndAsync();
            Assert.True(code == 0, errors);
        }

        async Task PutAndWaitAsync(string key)
        {
            await DynaAsync("query", $"INSERT INTO songs VALUE {{'pk': '{key}'}}");
            await DynaAsync("trigger", "songs", "--wait");
        }

        await using ServerProcess first = await StartAsync("-dbPath", _folder.Path);
        using AmazonDynamoDBClient client = Clients.Create(Endpoint);
        await Clients.CreateTableAsync(client, "songs");
        await client.UpdateTableAsync(
            new()
            {
                TableName = "songs",
                StreamSpecification = new() { StreamEnabled = true, StreamViewType = "KEYS_ONLY" },
            },
            Token);
        using DynaProcess trigger =
            new(_folder.Path, ["trigger", "songs", "--exec", "cat >>seen", "--endpoint", Endpoint]);
        await PutAndWaitAsync("before");
        first.Kill();
        await first.WaitForExitAsync(Eventually.Patience);
        await using ServerProcess second = await StartAsync("-dbPath", _folder.Path);
        await PutAndWaitAsync("after");
        Assert.Contains("after", await File.ReadAllTextAsync(Path.Combine(_folder.Path, "seen"), Token));
    }

    private async Task<ServerProcess> StartAsync(params string[] flags)
    {
        ServerProcess server = ServerProcess.Launch(["-port", _port, .. flags]);
        await Eventually.IsSoAsync(
            "the server listens", () => Task.FromResult(server.HasExited || server.Output.Contains("\"LocalMode\"")));
        Assert.False(server.HasExited, server.Output);
        return server;
    }
}
