using DynaCluster.Model.Flows;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// Counts the requests in progress, so that the resources they read are closed only when none is left. Thread-safe and
/// lock-free.
/// </summary>
internal sealed class RequestGate
{
    /// <summary>The bit that is set in the count once the gate is closed.</summary>
    private const long Closed = 1L << 62;

    private readonly TaskCompletionSource _empty = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _active;

    /// <summary>Returns false if the gate is closed. After true, the caller must call <see cref="Exit"/>.</summary>
    public bool TryEnter()
    {
        if (Interlocked.Increment(ref _active) < Closed)
        {
            return true;
        }

        Exit();
        return false;
    }

    public void Exit()
    {
        if (Interlocked.Decrement(ref _active) == Closed)
        {
            _empty.TrySetResult();
        }
    }

    /// <summary>Closes the gate, and completes when all requests have exited.</summary>
    public Task CloseAsync()
    {
        if (Interlocked.Or(ref _active, Closed) == 0)
        {
            _empty.TrySetResult();
        }

        return _empty.Task.OnContext();
    }
}
