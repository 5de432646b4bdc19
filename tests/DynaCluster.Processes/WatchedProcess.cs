using System.Diagnostics;
using System.Text;
using DynaCluster.Model.Flows;

namespace DynaCluster.Processes;

/// <summary>A process whose output is kept; disposing it kills it.</summary>
public sealed class WatchedProcess : IAsyncDisposable
{
    private const int OutputCharactersMax = 1024 * 1024;

    private readonly Process _process;
    private readonly Action<string> _onLine;
    private readonly StringBuilder _output = new();
    private readonly TaskCompletionSource _exited = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="onLine">Is told each line of both outputs.</param>
    public WatchedProcess(ProcessStartInfo start, Action<string> onLine)
    {
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        start.WorkingDirectory = Path.GetTempPath();
        _onLine = onLine;
        _process = new Process { StartInfo = start, EnableRaisingEvents = true };
        _process.OutputDataReceived += (_, e) => Keep(e.Data);
        _process.ErrorDataReceived += (_, e) => Keep(e.Data);
        _process.Exited += (_, _) => _exited.TrySetResult();
        _process.Start();
        _process.StandardInput.Close();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    public int ExitCode => _process.ExitCode;

    /// <summary>Completes when it has ended.</summary>
    public Task Exited => _exited.Task;

    /// <summary>Everything that it wrote to both outputs.</summary>
    public string Output
    {
        get
        {
            lock (_output)
            {
                return _output.ToString();
            }
        }
    }

    /// <param name="signal">Of <see cref="Signals"/>.</param>
    public void Send(int signal)
    {
        if (!_process.HasExited)
        {
            Signals.Send(_process.Id, signal);
        }
    }

    /// <summary>Until its outputs are read, too.</summary>
    /// <exception cref="TimeoutException">It still runs after the time.</exception>
    public async Task WaitForExitAsync(TimeSpan atMost)
    {
        if (!await Exited.EndsWithinAsync(atMost, TimeProvider.System))
        {
            throw new TimeoutException($"{_process.StartInfo.FileName} still runs after {atMost}:\n{Output}");
        }

        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Send(Signals.Kill);
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private void Keep(string? line)
    {
        if (line is null)
        {
            return;
        }

        lock (_output)
        {
            if (_output.Length < OutputCharactersMax)
            {
                _output.AppendLine(line);
            }
        }

        _onLine(line);
    }
}
