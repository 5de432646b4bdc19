using System.Threading.Tasks.Sources;

namespace DynaCluster.Model.Flows;

/// <summary>
/// An allocation-free async auto-reset event for one waiter. A signal set while no task is waiting is remembered, and
/// multiple signals coalesce into one.
/// </summary>
public sealed class AsyncSignal : IValueTaskSource
{
    private readonly Lock _gate = new();
    private ManualResetValueTaskSourceCore<bool> _core;
    private bool _signalled;
    private bool _waiting;

    /// <summary>Where the waiter continues; null for its context or the thread pool. On that scheduler's thread, even a
    /// signal that is already set makes the waiter queue again, so that a busy task cannot keep the thread.</summary>
    public SignalScheduler? Scheduler { get; set; }

    public void Set() => Set(continuesInline: false);

    /// <param name="continuesInline">Runs the waiting task on this thread, before the call returns.</param>
    public void Set(bool continuesInline)
    {
        lock (_gate)
        {
            if (!_waiting)
            {
                _signalled = true;
                return;
            }

            _waiting = false;
        }

        if (!continuesInline && Scheduler is { } scheduler)
        {
            scheduler.Post(this);
        }
        else
        {
            Resume(continuesInline);
        }
    }

    /// <summary>Continues the waiter. Only the <see cref="Scheduler"/> may call this.</summary>
    public void Resume(bool continuesInline)
    {
        _core.RunContinuationsAsynchronously = !continuesInline;
        _core.SetResult(true);
    }

    public ValueTask WaitAsync()
    {
        SignalScheduler? scheduler = Scheduler;
        lock (_gate)
        {
            if (!_signalled)
            {
                _core.Reset();
                _waiting = true;
                return new ValueTask(this, _core.Version);
            }

            _signalled = false;
        }

        if (scheduler is not { IsCurrent: true })
        {
            return ValueTask.CompletedTask;
        }

        _core.Reset();
        scheduler.Post(this);
        return new ValueTask(this, _core.Version);
    }

    void IValueTaskSource.GetResult(short token) => _core.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
        => _core.OnCompleted(continuation, state, token, flags);
}
