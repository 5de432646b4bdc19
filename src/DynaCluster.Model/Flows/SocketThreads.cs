namespace DynaCluster.Model.Flows;

/// <summary>The threads of this process that wait for clients' sockets and run small requests themselves.</summary>
public static class SocketThreads
{
    private static long s_requests;
    private static int s_deferred;

    /// <summary>Whether this thread is one of them. Other clients then wait for it, so it must do no long work.
    /// </summary>
    [field: ThreadStatic]
    public static bool IsCurrent { get; set; }

    /// <summary>Whether this thread's request has begun to wait for this node's disk. Unlike requests that wait for a
    /// sequencer or another node, such requests gain nothing from running side by side on the thread pool.</summary>
    [field: ThreadStatic]
    public static bool WaitsForDisk { get; set; }

    /// <summary>The queue of the clients that these threads pass on to the thread pool, which takes a few at a time. If
    /// each were a work item, every step of a Raft heartbeat would wait behind all of them during an overload.
    /// </summary>
    public static TaskFactory Backlog { get; } = new(
        CancellationToken.None, TaskCreationOptions.HideScheduler, TaskContinuationOptions.None,
        new ConcurrentExclusiveSchedulerPair(TaskScheduler.Default, 2 * Environment.ProcessorCount, maxItemsPerTask: 8)
            .ConcurrentScheduler);

    /// <summary>About how many requests have started on these threads, without waiting for the thread pool.</summary>
    public static long Requests => Volatile.Read(ref s_requests);

    /// <summary>Whether nothing waits for the thread pool, in its own queue or in the <see cref="Backlog"/>.</summary>
    public static bool IsPoolIdle => Volatile.Read(ref s_deferred) == 0 && Turns.IsPoolIdle;

    /// <summary>Continues the reader of a client's socket from the <see cref="Backlog"/>.</summary>
    public static void Defer(AsyncSignal readable)
    {
        Interlocked.Increment(ref s_deferred);
        _ = Backlog.StartNew(
            static signal =>
            {
                Interlocked.Decrement(ref s_deferred);
                ((AsyncSignal)signal!).Set(continuesInline: true); // the state is never null
            },
            readable);
    }

    public static void AddRequests(int count) => Interlocked.Add(ref s_requests, count);
}
