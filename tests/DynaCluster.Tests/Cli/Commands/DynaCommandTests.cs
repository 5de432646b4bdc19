using System.Net;
using System.Net.Sockets;
using DynaCluster.Cli.Commands;
using Spectre.Console;

namespace DynaCluster.Tests.Cli.Commands;

public sealed class DynaCommandTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("--zones must be a whole number from 1 to 99", "lab", "up", "--zones", "0")]
    [InlineData("--port must be", "lab", "up", "--port", "65500")]
    [InlineData("--nodes must be", "lab", "up", "--nodes", "many")]
    [InlineData("--delay must be", "lab", "up", "--regions", "2", "--delay", "long")]
    [InlineData("two regions, for example --regions 2", "lab", "up", "--delay", "9ms")]
    [InlineData("--timeout must be a time from 1s to 3600s", "lab", "up", "--timeout", "2h")]
    [InlineData("Specify a NODE", "lab", "kill")]
    [InlineData("first is not a valid lab node", "lab", "kill", "first")]
    [InlineData("n0 is not a valid lab node", "lab", "start", "n0")]
    [InlineData("--zone", "lab", "add")]
    [InlineData("--zone must consist of", "lab", "add", "--zone", "a b")]
    [InlineData("first is not a valid node", "node", "remove", "first")]
    [InlineData("Add --yes", "node", "remove", "1")]
    [InlineData("x is not a valid node", "node", "replace", "1", "x")]
    [InlineData("--zone must consist of", "node", "add", "--zone", "a b")]
    [InlineData("0x0 is not a valid hash", "group", "split", "1", "--at", "0x0")]
    [InlineData("is not a valid hash", "group", "split", "1", "--at", "0000000000000000")]
    [InlineData("Specify 16 hexadecimal digits", "group", "split", "1", "--at", "8")]
    [InlineData("is not a valid hash", "group", "split", "1", "--at", "10000000000000000")]
    [InlineData("x is not a task id", "task", "wait", "x")]
    [InlineData("a/b is not a valid address", "task", "--endpoint", "a/b")]
    [InlineData("Put the options after `cancel`", "task", "--dir", "a", "cancel", "1", "--dir", "no-such-lab")]
    [InlineData("NODE", "transfer", "1")]
    [InlineData("x is not a group number", "transfer", "x", "1")]
    [InlineData("x is not a group number", "verify", "1", "x")]
    [InlineData("-1", "verify", "-1")]
    [InlineData("--keys must be", "region", "verify", "t", "--region", "r", "--keys", "x")]
    [InlineData("a/b is not a valid address. Use HOST:GRPCPORT", "region", "add", "r", "--endpoints", "a:1,a/b")]
    [InlineData(
        "localhost:x is not a valid address. Use HOST:GRPCPORT, for example 127.0.0.1:8001",
        "status", "--endpoint", "localhost:x")]
    [InlineData("--watch", "status", "--watch", "--check")]
    [InlineData("--watch cannot be combined with --json", "region", "status", "--watch", "--json")]
    [InlineData("The argument after --dir is empty", "status", "--dir", "")]
    [InlineData("--endpoint= is empty", "status", "--endpoint=")]
    [InlineData("`dyna no-such-command` is not a command. Use one of: table, query", "no-such-command")]
    [InlineData("`dyna lab help` is not a command. Use one of: up, down", "lab", "help")]
    [InlineData("`dyna node` requires a command. Use one of: add, confirm, drain, replace, remove", "node")]
    [InlineData("has no time zone", "backup", "restore", "t", "--at", "2030-01-02T12:00:00")]
    [InlineData("--at 600 is not a valid time", "export", "t", "--at", "600")]
    [InlineData("Specify either a backup, or a table with --at", "backup", "restore")]
    [InlineData("Specify either a backup", "backup", "restore", "t", "--cluster", "c", "--all")]
    [InlineData("--all requires --cluster", "backup", "restore", "--all")]
    [InlineData("--all cannot be combined", "backup", "restore", "--cluster", "c", "--all", "--no-wait")]
    [InlineData("--inexact requires --at", "backup", "restore", "b", "--inexact")]
    [InlineData("--days must be a whole number from 1 to 35", "backup", "protect", "t", "--days", "36")]
    [InlineData("--days cannot be combined with --off", "backup", "protect", "t", "--days", "3", "--off")]
    [InlineData("both --every and --keep", "backup", "schedule", "t", "--every", "1d")]
    [InlineData("both --every and --keep", "backup", "schedule", "t")]
    [InlineData("e.g. 6h or 1d", "backup", "schedule", "t", "--every", "6", "--keep", "1")]
    [InlineData("either a BACKUP or --live", "backup", "verify", "b", "--live", "t")]
    [InlineData("--at cannot be combined with --backup", "export", "t", "--at", "1h", "--backup", "b")]
    [InlineData("Specify the TABLE to export", "export", "--at", "1h")]
    [InlineData("MODE must be off, on or strict, not 1", "capacity", "1")]
    [InlineData("MODE applies to the whole cluster", "capacity", "on", "--table", "t")]
    [InlineData("--by must be table, index, operation or region, not day", "usage", "--by", "day")]
    [InlineData("--days must be a whole number from 1 to 400", "usage", "--days", "0")]
    [InlineData("must have the form REGION=PROFILE", "usage", "--region-profile", "eu-west-1")]
    [InlineData("not both", "usage", "--json", "--csv")]
    [InlineData("require a TABLE", "hot-keys", "--hours", "2")]
    [InlineData("not both", "query", "x", "--json", "--csv")]
    [InlineData("`dyna` requires a command. Use one of: table, query")]
    public async Task Wrong_options_are_refused_in_a_sentence(string sentence, params string[] args)
    {
        (int exitCode, string errors) = await RunAsync(args);
        Assert.Equal(CliExitCodes.Usage, exitCode);
        Assert.Contains(sentence, errors, StringComparison.Ordinal);
        Assert.DoesNotContain("System.", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("help")]
    [InlineData("help", "lab", "kill")]
    public async Task Help_is_given(params string[] args) => Assert.Equal(0, (await RunAsync(args)).ExitCode);

    [Theory]
    [InlineData("localhost", "localhost:8001")]
    [InlineData("localhost:9301", "localhost:9301")]
    [InlineData("http://localhost:9301/", "localhost:9301")]
    [InlineData(" 10.0.0.1 ", "10.0.0.1:8001")]
    [InlineData("[::1]", "[::1]:8001")]
    [InlineData("[::1]:9301", "[::1]:9301")]
    [InlineData("::1", null)]
    [InlineData("localhost:", null)]
    [InlineData("localhost:0", null)]
    [InlineData("localhost:65536", null)]
    [InlineData("https://localhost", "localhost:8001")]
    [InlineData("me@host:1", null)]
    [InlineData("", null)]
    public void An_endpoint_is_taken_as_people_write_it(string text, string? endpoint)
        => Assert.Equal(endpoint, Endpoint.Find(text));

    [Fact]
    public async Task An_http_port_is_told_from_the_grpc_port()
    {
        List<TcpClient> callers = [];
        byte[] answer = [.. "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8];
        using TcpListener door = new(IPAddress.Loopback, 0);
        door.Start();
        Task<(int ExitCode, string Errors)> asking = RunAsync(["status", "--endpoint", $"{door.LocalEndpoint}"]);
        while (await Task.WhenAny(asking, door.AcceptTcpClientAsync(Token).AsTask()) is Task<TcpClient> asked)
        {
            callers.Add(await asked);
            await callers[^1].GetStream().WriteAsync(answer, Token); // whatever is asked
        }

        callers.ForEach(static caller => caller.Dispose());
        Assert.Contains($"{door.LocalEndpoint} is an HTTP port", (await asking).Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task All_taken_ports_are_named_and_no_lab_is_made()
    {
        string folder = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        using TcpListener first = new(IPAddress.Loopback, 0);
        first.Start();
        int basePort = ((IPEndPoint)first.LocalEndpoint).Port - 1;
        using TcpListener second = new(IPAddress.Loopback, basePort + 202);
        try
        {
            second.Start();
        }
        catch (SocketException)
        {
            // Somebody else has it: that is as good.
        }

        (int exitCode, string errors) = await RunAsync(
            ["lab", "up", "--dir", folder, "--port", $"{basePort}", "--server", Environment.ProcessPath!]);
        Assert.Equal(CliExitCodes.Failed, exitCode);
        Assert.Contains($"{basePort + 1}", errors, StringComparison.Ordinal);
        Assert.Contains($"{basePort + 202}", errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists(folder));
    }

    [Theory]
    [InlineData("lab", "kill", "1")]
    [InlineData("lab", "down")]
    [InlineData("status")]
    public async Task Without_a_lab_it_is_said_that_there_is_none(params string[] args)
    {
        string folder = Path.Combine(Path.GetTempPath(), "dynacluster-no-such-lab");
        (int exitCode, string errors) = await RunAsync([.. args, "--dir", folder]);
        Assert.Equal(CliExitCodes.Failed, exitCode);
        Assert.Contains("There is no lab in " + folder, errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_server_is_told_with_the_way_to_name_one()
    {
        (int exitCode, string errors) = await RunAsync(["lab", "up", "--server", "/no/such/server"]);
        Assert.Equal(CliExitCodes.Failed, exitCode);
        Assert.Contains("--server PATH", errors, StringComparison.Ordinal);
    }

    private static async Task<(int ExitCode, string Errors)> RunAsync(string[] args)
    {
        using StringWriter errors = new();
        using StringWriter output = new();
        IAnsiConsole console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = AnsiSupport.No,
            Interactive = InteractionSupport.No,
            Out = new AnsiConsoleOutput(output),
        });
        int exitCode = await new DynaCommand(new CliContext(console, errors, TimeProvider.System)).RunAsync(args);
        return (exitCode, errors.ToString());
    }
}
