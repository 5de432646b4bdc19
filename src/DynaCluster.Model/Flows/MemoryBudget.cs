namespace DynaCluster.Model.Flows;

/// <summary>
/// Limits the total memory used by a process's in-flight requests, across all its endpoints. A request that does not
/// fit is queued or rejected before it is evaluated. Small requests have a reserve, so they still fit when large
/// requests have used up the budget. Thread-safe.
/// </summary>
/// <param name="bytesMax">The budget for large requests. A request that needs more runs alone.</param>
public sealed class MemoryBudget(long bytesMax, TimeProvider time)
{
    /// <summary>All requests together may use the process's memory divided by the share, capped per processor: more
    /// concurrent full batches finish no sooner, and delay small requests.</summary>
    private const int RequestMemoryShare = 3;
    private const long RequestMemoryBytesPerProcessor = 64 * 1024 * 1024;

    /// <summary>Requests that use no more than this have priority, and an additional reserve: the request memory
    /// divided by the share.</summary>
    private const int SmallRequestMemoryBytes = 256 * 1024;
    internal const int SmallRequestMemoryShare = 8;

    /// <summary>Requests that may wait, unread, until other requests release memory.</summary>
    internal const int MemoryLineMax = 256;

    /// <summary>The longest wait for memory, and the longest wait while no request releases any.</summary>
    internal static readonly TimeSpan MemoryLineDuration = TimeSpan.FromSeconds(20);
    internal static readonly TimeSpan MemoryLineStall = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private readonly LinkedList<Waiter> _line = new();
    private long _taken;
    private long _returns;

    /// <summary>The bytes that requests have taken and not yet returned.</summary>
    public long Taken => Volatile.Read(ref _taken);

    /// <summary>There is no room for small requests either.</summary>
    public bool IsUsedUp => Taken >= bytesMax + SmallBytesMax;

    private long SmallBytesMax => bytesMax / SmallRequestMemoryShare;

    /// <param name="processBytes">What the process may use.</param>
    public static MemoryBudget OfProcess(long processBytes, TimeProvider time)
    {
        long bytes = Math.Min(
            processBytes / RequestMemoryShare,
            Environment.ProcessorCount * RequestMemoryBytesPerProcessor);
        return new MemoryBudget(Math.Max(bytes, Limits.RequestMemoryBytesMin), time);
    }

    /// <summary>False: there is no room now, and nothing was taken.</summary>
    public bool TryTake(long bytes)
    {
        lock (_gate)
        {
            bool fits = Fits(bytes);
            _taken += fits ? bytes : 0;
            return fits;
        }
    }

    /// <summary>For what can be refused no more: the answer of a change that was made.</summary>
    public void Take(long bytes)
    {
        lock (_gate)
        {
            _taken += bytes;
        }
    }

    /// <summary>Takes it when those that came before have theirs. Who waits should hold nothing.</summary>
    /// <returns>False: the line is too long, it took too long, or nobody gives anything back; nothing was
    /// taken.</returns>
    public ValueTask<bool> TakeInTurnAsync(long bytes)
    {
        Waiter waiter;
        lock (_gate)
        {
            if ((_line.Count == 0 || bytes <= SmallRequestMemoryBytes) && Fits(bytes))
            {
                _taken += bytes;
                return new(true);
            }

            if (_line.Count >= MemoryLineMax)
            {
                return new(false);
            }

            waiter = new Waiter(bytes);
            _line.AddLast(waiter);
        }

        return WaitAsync(waiter);
    }

    public void Return(long bytes)
    {
        lock (_gate)
        {
            _taken -= bytes;
            _returns++;
            ServeLine();
        }
    }

    /// <summary>Under the lock; those that wait go on elsewhere.</summary>
    private void ServeLine()
    {
        while (_line.First is { } first && Fits(first.Value.Bytes))
        {
            _taken += first.Value.Bytes;
            _line.RemoveFirst();
            first.Value.SetResult();
        }
    }

    private async ValueTask<bool> WaitAsync(Waiter waiter)
    {
        long begun = time.GetTimestamp();
        Task served = waiter.Task.OnContext();
        bool moves = true;
        while (moves && time.GetElapsedTime(begun) < MemoryLineDuration)
        {
            long seen = Volatile.Read(ref _returns);
            await served.EndsWithinAsync(MemoryLineStall, time);
            if (waiter.Task.IsCompleted)
            {
                return true;
            }

            moves = Volatile.Read(ref _returns) != seen;
        }

        lock (_gate)
        {
            bool isServed = !_line.Remove(waiter); // its turn may have come just now
            ServeLine(); // there may be room for the next one
            return isServed;
        }
    }

    // What small requests hold keeps no large one out.
    private bool Fits(long bytes) => _taken <= SmallBytesMax
        || _taken + bytes <= bytesMax + (bytes <= SmallRequestMemoryBytes ? SmallBytesMax : 0);

    private sealed class Waiter(long bytes) : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public long Bytes => bytes;
    }
}
