using System.Diagnostics;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Model.Flows;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Hosts;

/// <summary>One crash host process, watched: its output is kept, and disposing it kills it.</summary>
internal sealed class HostProcess : IAsyncDisposable
{
    private readonly WatchedProcess _process;
    private readonly TaskCompletionSource _listening = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private HostProcess(ProcessStartInfo start) => _process = new WatchedProcess(start, line =>
    {
        if (line == "listening")
        {
            _listening.TrySetResult();
        }
    });

    /// <summary>Of this configuration, or the one that DYNA_CRASH_HOST names.</summary>
    public static string Binary { get; } = Environment.GetEnvironmentVariable("DYNA_CRASH_HOST") ?? Path.Combine(
        ServerBinary.OutputOf("tests/DynaCluster.CrashHost"), "crash-host");

    public bool HasExited => _process.HasExited;

    public int ExitCode => _process.ExitCode;

    public string Output => _process.Output;

    /// <param name="failPoint">As in DYNA_FAIL_POINT; null: none.</param>
    public static HostProcess Launch(IEnumerable<string> arguments, string? failPoint)
    {
        ProcessStartInfo start = new(Binary, arguments);
        start.Environment.Remove("DYNA_FAIL_POINT");
        if (failPoint is not null)
        {
            start.Environment["DYNA_FAIL_POINT"] = failPoint;
        }

        return new HostProcess(start);
    }

    /// <summary>Completes when clients can reach it.</summary>
    public async Task WaitUntilListeningAsync()
    {
        await Task.WhenAny(_listening.Task, _process.Exited).EndsWithinAsync(Eventually.Patience, TimeProvider.System);
        Assert.True(_listening.Task.IsCompleted, $"The host does not listen:{Environment.NewLine}{Output}");
    }

    public Task WaitForExitAsync() => _process.WaitForExitAsync(Eventually.Patience);

    /// <summary>kill -9.</summary>
    public void Kill() => _process.Send(Signals.Kill);

    /// <summary>SIGSTOP; completes when none of its threads runs any more.</summary>
    public async Task PauseAsync()
    {
        _process.Send(Signals.Stop);
        while (IsRunning())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System);
        }
    }

    /// <summary>Completes when it has stopped itself at a fail point.</summary>
    public async Task WaitUntilStoppedAsync(CancellationToken token)
    {
        while (!Output.Contains("fail point ", StringComparison.Ordinal) || IsRunning())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, token);
        }
    }

    /// <summary>SIGCONT.</summary>
    public void Continue() => _process.Send(Signals.Continue);

    public ValueTask DisposeAsync() => _process.DisposeAsync();

    /// <summary>A thread that waits in the kernel (D) does not come back to the program before it is stopped.</summary>
    private bool IsRunning() => Directory.EnumerateDirectories($"/proc/{_process.Id}/task").Any(static thread =>
    {
        try
        {
            string status = File.ReadAllText(Path.Combine(thread, "stat"));
            return status[status.LastIndexOf(')') + 2] is not ('T' or 'D');
        }
        catch (IOException)
        {
            return false; // it has just ended
        }
    });
}
