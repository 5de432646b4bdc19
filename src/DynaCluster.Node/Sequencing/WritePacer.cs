using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// Slows a group's writes down gradually while flushes and compactions are behind. RocksDB would otherwise block the
/// thread that applies the log, and in the end stop all writes at once. Used only by the sequencer's task.
/// </summary>
/// <param name="resume">Called when a pause has ended.</param>
internal sealed class WritePacer(PartitionState state, StateReads reads, TimeProvider time, Action resume)
    : IDisposable
{
    /// <summary>The rate limit at the lowest pressure. It halves six times up to full pressure.</summary>
    private const double FirstBytesPerSecond = 128 * 1024 * 1024;
    private const int Halvings = 6;

    private static readonly TimeSpan s_measurePause = TimeSpan.FromMilliseconds(100);

    /// <summary>Shorter pauses are added up, because timers are not more exact.</summary>
    private static readonly TimeSpan s_pauseMin = TimeSpan.FromMilliseconds(2);

    private (Task Running, long At)? _measurement;
    private double _pressure;
    private long _resumeAt = time.GetTimestamp();
    private ITimer? _timer;

    /// <summary>Whether the next entry must wait.</summary>
    public bool IsPaused()
    {
        TimeSpan left = time.GetElapsedTime(time.GetTimestamp(), _resumeAt);
        if (left < s_pauseMin)
        {
            return false;
        }

        _timer ??= time.CreateTimer(_ => resume(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(left, Timeout.InfiniteTimeSpan);
        return true;
    }

    /// <returns>The pause that an appended entry of this size causes.</returns>
    public TimeSpan Charge(int bytes)
    {
        long now = time.GetTimestamp();
        if (_measurement is not { } last
            || (last.Running.IsCompleted && time.GetElapsedTime(last.At, now) >= s_measurePause))
        {
            _measurement?.Running.GetAwaiter().GetResult(); // throws if the previous one has failed
            _measurement = (MeasureAsync(), now);
        }

        double pressure = Volatile.Read(ref _pressure);
        double seconds = pressure == 0 ? 0 : bytes * Math.Pow(2, Halvings * pressure) / FirstBytesPerSecond;
        _resumeAt = Math.Max(_resumeAt, now) + (long)(seconds * time.TimestampFrequency);
        return TimeSpan.FromSeconds(seconds);
    }

    public void Dispose() => _timer?.Dispose();

    /// <summary>A measurement runs on the read pool, because it takes a lock that a compaction may hold. Until it has
    /// ended, the previous result applies.</summary>
    private async Task MeasureAsync()
    {
        try
        {
            Volatile.Write(ref _pressure, (await reads.RunOnDiskAsync(0, state.MeasureDebt)).Pressure);
        }
        catch (ObjectDisposedException)
        {
            // The replica is closing.
        }
    }
}
