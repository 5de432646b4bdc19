namespace DynaCluster.Jobs.Driving;

/// <summary>
/// Slows down the jobs that copy tables while the node serves clients, because reading, compressing and storing at
/// full speed raises the latency of requests. An idle node is not limited. Thread-safe.
/// </summary>
/// <param name="activity">A number that grows with each request or log entry that the node handles for clients.</param>
/// <param name="limitAsync">Waits until so many bytes may be copied by a busy node.</param>
public sealed class JobPacer(Func<long> activity, Func<int, CancellationToken, ValueTask> limitAsync, TimeProvider time)
{
    /// <summary>Bytes per second and processor that the jobs of a node copy while it serves clients.</summary>
    private const long BusyJobBytesPerProcessor = 8 * 1024 * 1024;

    /// <summary>Journal markers and health checks stay below this rate.</summary>
    private const int BusyPerSecond = 50;

    private static readonly TimeSpan s_window = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private (long Activity, long At) _sample = (activity(), time.GetTimestamp());
    private bool _isBusy;

    /// <summary>The limit for a busy node with this many processors.</summary>
    public static long BusyBytesPerSecond(int processors) => processors * BusyJobBytesPerProcessor;

    public ValueTask WaitAsync(int bytes, CancellationToken token) => IsBusy() ? limitAsync(bytes, token) : default;

    private bool IsBusy()
    {
        lock (_lock)
        {
            TimeSpan elapsed = time.GetElapsedTime(_sample.At);
            if (elapsed >= s_window)
            {
                long now = activity();

                // The average over a long pause says nothing about the present, so a job starts slowly.
                _isBusy = now - _sample.Activity >= BusyPerSecond * Math.Min(elapsed.TotalSeconds, 1);
                _sample = (now, time.GetTimestamp());
            }

            return _isBusy;
        }
    }
}
