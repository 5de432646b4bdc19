using DynaCluster.Processes;

namespace DynaCluster.Chaos.Lifetime;

/// <summary>One node of a region, through all of its restarts.</summary>
internal sealed class Member(NodeSetup setup, Site site) : IAsyncDisposable
{
    private static readonly TimeSpan s_stopPatience = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();

    public NodeSetup Setup => setup;

    /// <summary>Null while the run has stopped the node.</summary>
    public NodeProcess? Process { get; private set; }

    public void Start(string server, IEnumerable<string> options)
    {
        Process = NodeProcess.Start(setup with { Server = server }, options);
        site.Folder.NoteProcess(Process.Id);
    }

    /// <param name="signal">Of <see cref="Signals"/>.</param>
    public async Task StopAsync(int signal)
    {
        if (TakeProcess() is { } process)
        {
            using (process)
            {
                ViolationException.ThrowIfAny(ExitOf(process));
                process.Send(signal);
                ViolationException.ThrowIfAny(
                    !await process.WaitForExitAsync(s_stopPatience) ? $"{setup.Name} ignores the signal {signal}."
                    : signal == Signals.Terminate && process.ExitCode != 0
                    ? $"{setup.Name} stops with the exit code {process.ExitCode}."
                    : null);
            }
        }
    }

    /// <summary>Null unless the node has exited although the run did not stop it. Thread-safe.</summary>
    public string? FindExit()
    {
        lock (_gate)
        {
            return Process is { } process ? ExitOf(process) : null;
        }
    }

    public Task UntilReadyAsync() => site.UntilReadyAsync(
        new Uri($"http://{setup.Host}:{setup.AdminPort}/readyz"), () => $"{setup.Name} is not ready.");

    /// <summary>How often the node has logged an event.</summary>
    public int CountOf(string logEvent)
        => File.ReadLines(setup.Log).Count(line => line.Contains($"\"{logEvent}\"", StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        using NodeProcess? process = TakeProcess();
        process?.Send(Signals.Kill);
        await (process?.WaitForExitAsync(s_stopPatience) ?? Task.CompletedTask);
    }

    /// <summary>From then on, the process is expected to exit.</summary>
    private NodeProcess? TakeProcess()
    {
        lock (_gate)
        {
            NodeProcess? process = Process;
            Process = null;
            return process;
        }
    }

    private string? ExitOf(NodeProcess process) => process.HasExited
        ? $"{setup.Name} has exited with the code {process.ExitCode}. Its last line: "
            + File.ReadLines(setup.Log).LastOrDefault("none")
        : null;
}
