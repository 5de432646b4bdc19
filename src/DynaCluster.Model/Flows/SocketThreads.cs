namespace DynaCluster.Model.Flows;

/// <summary>The threads of this process that wait for clients' sockets and run small requests themselves.</summary>
public static class SocketThreads
{
    private static long s_requests;

    /// <summary>Whether this thread is one of them. Other clients then wait for it, so it must do no long work.
    /// </summary>
    [field: ThreadStatic]
    public static bool IsCurrent { get; set; }

    /// <summary>About how many requests have started on these threads, without waiting for the thread pool.</summary>
    public static long Requests => Volatile.Read(ref s_requests);

    public static void AddRequests(int count) => Interlocked.Add(ref s_requests, count);
}
