using DynaCluster.Model.Flows;

namespace DynaCluster.Simulation.Disks;

/// <summary>Makes some reads miss the cache, and delays the reads that follow from a miss.</summary>
public sealed class SlowReads(TimeProvider time, Random random) : ReadScheduler
{
    private const int MissOneOf = 4;
    private const int DelayMicrosecondsMax = 5000;
    private const int WarmMillisecondOneOf = 4;

    /// <summary>A real cache keeps what was just read. This one has no content, so it has moments without misses
    /// instead. Otherwise a large transaction would miss in every attempt, for longer than most nodes live.</summary>
    private bool IsWarm => time.GetUtcNow().Millisecond % WarmMillisecondOneOf == 0;

    public bool Misses() => !IsWarm && random.Next(MissOneOf) == 0;

    public override async Task<T> RunAsync<T>(uint table, Func<T> read)
    {
        await DelayAsync();
        T result = read();
        await DelayAsync(); // the state may change before the result is used
        return result;
    }

    private Task DelayAsync()
        => Task.Delay(TimeSpan.FromMicroseconds(1000 + random.Next(DelayMicrosecondsMax - 1000)), time);
}
