using DynaCluster.Model.Flows;

namespace DynaCluster.Replication.Links;

/// <summary>
/// An async semaphore that limits concurrent shipments and admits waiters in FIFO order. Thread-safe.
/// </summary>
internal sealed class ShippingTurns(int most)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<TaskCompletionSource> _waiting = new();
    private int _free = most;

    /// <summary>Waits for a free slot. Dispose of the result to release the slot.</summary>
    public async Task<Turn> TakeAsync(CancellationToken token)
    {
        LinkedListNode<TaskCompletionSource> waiter;
        lock (_gate)
        {
            if (_free > 0)
            {
                _free--;
                return new Turn(this);
            }

            waiter = _waiting.AddLast(new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        try
        {
            await waiter.Value.Task.OnContext().WaitAsync(token);
            return new Turn(this);
        }
        catch (OperationCanceledException)
        {
            CancelWait(waiter);
            throw;
        }
    }

    /// <summary>
    /// Removes a cancelled waiter. If it was granted a slot at the same moment, that slot is released.
    /// </summary>
    private void CancelWait(LinkedListNode<TaskCompletionSource> waiter)
    {
        lock (_gate)
        {
            if (waiter.List is not null)
            {
                _waiting.Remove(waiter);
                return;
            }
        }

        Release();
    }

    private void Release()
    {
        TaskCompletionSource? next;
        lock (_gate)
        {
            next = _waiting.First?.Value;
            if (next is null)
            {
                _free++;
                return;
            }

            _waiting.RemoveFirst();
        }

        next.SetResult();
    }

    internal readonly struct Turn(ShippingTurns turns) : IDisposable
    {
        public void Dispose() => turns.Release();
    }
}
