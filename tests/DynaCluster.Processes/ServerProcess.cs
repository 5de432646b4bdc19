using System.Text.Json;
using DynaCluster.Model.Flows;

namespace DynaCluster.Processes;

/// <summary>A real server process, watched: its output is kept, and disposing it kills it.</summary>
public sealed class ServerProcess : IAsyncDisposable
{
    private static readonly TimeSpan s_startDurationMax = TimeSpan.FromMinutes(3); // beside many builds it takes one

    private readonly WatchedProcess _process;
    private readonly TaskCompletionSource<(string Endpoint, string Grpc, string Admin)> _listening =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private (string Endpoint, string Grpc, string Admin) _addresses;

    private ServerProcess(string[] command) => _process = new WatchedProcess(ServerBinary.Start(command), OnLine);

    /// <summary>E.g. http://127.0.0.1:41234, once started.</summary>
    public string Endpoint { get; private set; } = "";

    /// <summary>Of the gRPC door.</summary>
    public string Grpc { get; private set; } = "";

    public string Admin { get; private set; } = "";

    /// <summary>Everything that it wrote to both outputs.</summary>
    public string Output => _process.Output;

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    public int ExitCode => _process.ExitCode;

    /// <summary>Starts it on free ports, but for those that the options name, and waits until it listens.</summary>
    /// <param name="prefix">A command that becomes the server, e.g. env with its variables.</param>
    /// <param name="binary">Another build's executable; null: this one's.</param>
    public static async Task<ServerProcess> StartAsync(
        string data, IEnumerable<string>? options = null, IReadOnlyList<string>? prefix = null, string? binary = null)
    {
        string[] own = [.. options ?? []];
        string[] ports = ["--port", "--grpc-port", "--node-port", "--admin-port"];
        string[] all = ["--data", data, .. ports.Except(own).SelectMany(p => new[] { p, "0" }), .. own];
        ServerProcess server = Launch(all, prefix, binary);
        await Task.WhenAny(server._listening.Task, server._process.Exited)
            .EndsWithinAsync(s_startDurationMax, TimeProvider.System);
        if (!server._listening.Task.IsCompleted)
        {
            string output = server.Output;
            string phase =
                server.HasExited ? $"ended with {server.ExitCode}" : $"did not listen in {s_startDurationMax}";
            await server.DisposeAsync();
            throw new InvalidOperationException($"The server {phase}:{Environment.NewLine}{output}");
        }

        (server.Endpoint, server.Grpc, server.Admin) = await server._listening.Task;
        return server;
    }

    /// <summary>Runs it until it ends by itself, for starts that are refused.</summary>
    public static async Task<(int ExitCode, string Output)> RunAsync(params string[] options)
    {
        await using ServerProcess server = Launch(options);
        await server.WaitForExitAsync(s_startDurationMax);
        return (server.ExitCode, server.Output);
    }

    /// <summary>Starts it without waiting for anything.</summary>
    public static ServerProcess Launch(
        IEnumerable<string> options, IReadOnlyList<string>? prefix = null, string? binary = null)
        => new([.. prefix ?? [], binary ?? ServerBinary.Path, .. options]);

    public void Terminate() => _process.Send(Signals.Terminate);

    public void Pause() => _process.Send(Signals.Stop);

    public void Continue() => _process.Send(Signals.Continue);

    /// <summary>kill -9: the process gets no chance to do anything.</summary>
    public void Kill() => _process.Send(Signals.Kill);

    /// <exception cref="TimeoutException">It still runs after the time.</exception>
    public Task WaitForExitAsync(TimeSpan atMost) => _process.WaitForExitAsync(atMost);

    public ValueTask DisposeAsync() => _process.DisposeAsync();

    private void OnLine(string line)
    {
        // Older versions log no event names, and other categories use the same ids.
        if (!line.Contains("\"Category\":\"DynaCluster.Server\"", StringComparison.Ordinal))
        {
            return;
        }

        if (line.Contains("\"EventId\":1,", StringComparison.Ordinal))
        {
            JsonElement state = JsonSerializer.Deserialize<JsonElement>(line).GetProperty("State");
            _addresses = (state.GetProperty(nameof(Endpoint)).GetString() ?? "",
                state.GetProperty(nameof(Grpc)).GetString() ?? "",
                state.GetProperty(nameof(Admin)).GetString() ?? "");
        }
        else if (line.Contains("\"EventId\":2,", StringComparison.Ordinal))
        {
            _listening.TrySetResult(_addresses); // the line to copy is the last one that a start prints
        }
    }
}
