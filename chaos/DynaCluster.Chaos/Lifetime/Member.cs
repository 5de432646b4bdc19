using DynaCluster.Processes;

namespace DynaCluster.Chaos.Lifetime;

/// <summary>One node of a region, through all of its restarts.</summary>
internal sealed class Member(NodeSetup setup, Site site) : IAsyncDisposable
{
    private static readonly TimeSpan s_stopPatience = TimeSpan.FromMinutes(1);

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
        if (Process is { } process)
        {
            Process = null;
            using (process)
            {
                ViolationException.ThrowIfAny(process.HasExited ? DescribeExit() : null);
                process.Send(signal);
                ViolationException.ThrowIfAny(
                    !await process.WaitForExitAsync(s_stopPatience) ? $"{setup.Name} ignores the signal {signal}."
                    : signal == Signals.Terminate && process.ExitCode != 0
                    ? $"{setup.Name} stops with the exit code {process.ExitCode}."
                    : null);
            }
        }
    }

    public string DescribeExit()
        => $"{setup.Name} has exited: {File.ReadLines(setup.Log).LastOrDefault("Its log is empty.")}";

    public Task UntilReadyAsync() => site.UntilReadyAsync(
        new Uri($"http://{setup.Host}:{setup.AdminPort}/readyz"), () => $"{setup.Name} is not ready.");

    /// <summary>How often the node has logged an event.</summary>
    public int CountOf(string logEvent)
        => File.ReadLines(setup.Log).Count(line => line.Contains($"\"{logEvent}\"", StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        using NodeProcess? process = Process;
        Process = null;
        process?.Send(Signals.Kill);
        await (process?.WaitForExitAsync(s_stopPatience) ?? Task.CompletedTask);
    }
}
