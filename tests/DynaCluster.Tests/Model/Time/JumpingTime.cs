namespace DynaCluster.Tests.Model.Time;

/// <summary>A manual clock whose wall time can jump against its monotonic time.</summary>
internal sealed class JumpingTime : TimeProvider
{
    private TimeSpan _jumped;
    private TimeSpan _passed;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>The wall time without the jumps.</summary>
    public DateTimeOffset TrueTime => DateTimeOffset.UnixEpoch.AddYears(60) + _passed;

    public void Pass(TimeSpan duration) => _passed += duration;

    public void Jump(TimeSpan by) => _jumped += by;

    public override long GetTimestamp() => _passed.Ticks;

    public override DateTimeOffset GetUtcNow() => TrueTime + _jumped;
}
