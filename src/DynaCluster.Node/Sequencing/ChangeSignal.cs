using DynaCluster.Model.Flows;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// Wakes all waiting tasks. To wait, read Next, check the condition, then await that task. A pulse without waiters
/// costs one read.
/// </summary>
internal sealed class ChangeSignal
{
    private TaskCompletionSource _next = New();
    private int _awaited;

    public Task Next
    {
        get
        {
            // The task is read before the flag is set. A pulse in between then either completes this task or happens
            // before the caller checks its condition.
            Task next = Volatile.Read(ref _next).Task.OnContext();
            Interlocked.Exchange(ref _awaited, 1);
            return next;
        }
    }

    public void Pulse()
    {
        // The change that the pulse announces must be visible before the check for waiters.
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref _awaited) != 0)
        {
            Volatile.Write(ref _awaited, 0);
            Interlocked.Exchange(ref _next, New()).TrySetResult();
        }
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
