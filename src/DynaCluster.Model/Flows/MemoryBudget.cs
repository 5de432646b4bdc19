namespace DynaCluster.Model.Flows;

/// <summary>
/// Limits the total memory used by a process's in-flight requests, across all its endpoints. A request that does not
/// fit is queued or rejected before it is evaluated. Admitted requests may exceed the budget by an eighth, so that new
/// ones cannot keep them from finishing, and small requests by a quarter. Thread-safe.
/// </summary>
/// <param name="bytesMax">The budget for large requests. A request that needs more runs alone.</param>
public sealed class MemoryBudget(long bytesMax, TimeProvider time)
{
    /// <summary>All requests together may use the process's memory divided by the share, capped per processor: more
    /// concurrent full batches finish no sooner, and delay small requests.</summary>
    private const int RequestMemoryShare = 3;
    private const long RequestMemoryBytesPerProcessor = 64 * 1024 * 1024;

    /// <summary>Requests that use no more than this have priority.</summary>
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

    /// <summary>What a request that runs alone holds beyond the budget. It does not use up the others' margins.
    /// </summary>
    private long _excess;
    private long _returns;
    private MemoryBudget? _reserve;

    /// <summary>The bytes that requests have taken and not yet returned.</summary>
    public long Taken => Volatile.Read(ref _taken);

    public long BytesMax => bytesMax;

    /// <summary>There is no room for small requests either.</summary>
    public bool IsUsedUp => Taken - Volatile.Read(ref _excess) >= bytesMax + (2 * Margin);

    /// <summary>Whether large requests are waiting or being rejected.</summary>
    public bool IsContended => Taken >= bytesMax || _line.Count > 0;

    /// <summary>The most that one request may take, which it can only while it runs alone.</summary>
    public long RequestBytesMax { get; init; } = 2 * Limits.RequestMemoryBytesMin;

    /// <summary>For what must continue when this budget is used up: the smallest requests, and decisions.</summary>
    public MemoryBudget Reserve
        => _reserve ?? LazyInitializer.EnsureInitialized(ref _reserve, () => new(2 * Margin, time));

    private long Margin => bytesMax / SmallRequestMemoryShare;

    /// <param name="processBytes">What the process may use.</param>
    public static MemoryBudget OfProcess(long processBytes, TimeProvider time)
    {
        long bytes = Math.Min(
            processBytes / RequestMemoryShare,
            Environment.ProcessorCount * RequestMemoryBytesPerProcessor);
        return new MemoryBudget(Math.Max(bytes, Limits.RequestMemoryBytesMin), time)
        {
            RequestBytesMax = Math.Max(processBytes / 8 * 3, Limits.RequestMemoryBytesMin / 2 * 3),
        };
    }

    /// <summary>False: there is no room now, and nothing was taken.</summary>
    /// <param name="held">What the same request has already.</param>
    /// <param name="isAdmitted">Whether the request has begun, so that it may use the margin.</param>
    public bool TryTake(long bytes, long held = 0, bool isAdmitted = false)
    {
        lock (_gate)
        {
            return TryGrant(bytes, held, isAdmitted);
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
            if ((_line.Count == 0 || bytes <= SmallRequestMemoryBytes) && TryGrant(bytes))
            {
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

    /// <param name="isProgress">False for so little that it is no reason for the line to keep waiting.</param>
    public void Return(long bytes, bool isProgress = true)
    {
        lock (_gate)
        {
            _taken -= bytes;
            _excess = Math.Clamp(_taken - bytesMax, 0, _excess);
            _returns += isProgress ? 1 : 0;
            ServeLine();
        }
    }

    /// <summary>Under the lock; those that wait go on elsewhere.</summary>
    private void ServeLine()
    {
        while (_line.First is { } first && TryGrant(first.Value.Bytes))
        {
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
    private bool TryGrant(long bytes, long held = 0, bool isAdmitted = false)
    {
        long margin = held + bytes <= SmallRequestMemoryBytes ? 2 * Margin : isAdmitted ? Margin : 0;
        if (_taken - held <= Margin)
        {
            _excess = Math.Max(_excess, _taken + bytes - bytesMax);
        }
        else if (_taken - _excess + bytes > bytesMax + margin)
        {
            return false;
        }

        _taken += bytes;
        return true;
    }

    private sealed class Waiter(long bytes) : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public long Bytes => bytes;
    }
}
