namespace DynaCluster.Model.Flows;

/// <summary>Base class for a background loop that runs from its start until its owner stops it.</summary>
public abstract class BackgroundTask : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Action<Exception> _failed;
    private Task _running = Task.CompletedTask;

    /// <param name="failed">Called with the exception that ended the loop, which would otherwise stop unnoticed.
    /// </param>
    protected BackgroundTask(Action<Exception> failed) => (_failed, Stopping) = (failed, _stop.Token);

    /// <summary>Ends what the task waits for. It stays usable after disposal, for callers that arrive late.</summary>
    protected CancellationToken Stopping { get; }

    public void Start() => _running = RunAsync();

    /// <summary>Completes when nothing of it runs any more.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelOnContextAsync();
        await _running;
        _stop.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>One round. It waits for the next occasion itself, before or after what it does.</summary>
    protected abstract Task ActAsync();

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                _stop.Token.ThrowIfCancellationRequested();
                await ActAsync();
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // Stopping is the one reason to leave.
        }
        catch (Exception fault)
        {
            _failed(fault);
        }
    }
}
