namespace DynaCluster.Consensus.Snapshots;

/// <summary>
/// Limits the combined rate of a node's outgoing snapshots, so that they do not starve ongoing writes.
/// </summary>
public sealed class TransferThrottle(Func<long> bytesPerSecond, TimeProvider time)
{
    /// <summary>A throttled sender skips waits that are shorter than this.</summary>
    private static readonly TimeSpan s_snapshotBurstDuration = TimeSpan.FromMilliseconds(5);

    private readonly Lock _gate = new();
    private long _freeAt = time.GetTimestamp();

    public TransferThrottle(long bytesPerSecond, TimeProvider time)
        : this(() => bytesPerSecond, time)
    {
    }

    /// <summary>Waits until the given number of bytes may be sent.</summary>
    public async ValueTask WaitAsync(int bytes, CancellationToken token)
    {
        TimeSpan wait;
        double seconds = (double)bytes / bytesPerSecond();
        lock (_gate)
        {
            long now = time.GetTimestamp();
            long begin = Math.Max(_freeAt, now);
            wait = time.GetElapsedTime(now, begin);
            _freeAt = begin + (long)(seconds * time.TimestampFrequency);
        }

        if (wait > s_snapshotBurstDuration)
        {
            await Task.Delay(wait, time, token);
        }
    }
}
