namespace DynaCluster.Model.Time;

/// <summary>Wall-clock time that ignores a jump against the monotonic clock until the jump has lasted for a while.
/// Thread-safe.</summary>
/// <param name="tolerance">How far the wall clock may deviate from the elapsed time between two readings.</param>
/// <param name="delayMax">A jump is ignored for as long as it is large, but for at least
/// <see cref="Limits.ClockJumpDelay"/>, and at most this long.</param>
public sealed class SteadyTime(TimeProvider time, TimeSpan tolerance, TimeSpan delayMax)
{
    private readonly Lock _gate = new();
    private DateTimeOffset _seen = time.GetUtcNow();
    private long _seenAt = time.GetTimestamp();
    private long? _jumpedAt;

    public DateTimeOffset GetUtcNow()
    {
        lock (_gate)
        {
            DateTimeOffset wall = time.GetUtcNow();
            long now = time.GetTimestamp();
            DateTimeOffset steady = _seen + time.GetElapsedTime(_seenAt, now);
            TimeSpan jump = (wall - steady).Duration();
            if (jump > tolerance && time.GetElapsedTime(_jumpedAt ??= now, now) is var lasted && lasted < delayMax
                && (lasted < jump || lasted < Limits.ClockJumpDelay))
            {
                return steady;
            }

            (_seen, _seenAt, _jumpedAt) = (wall, now, null);
            return wall;
        }
    }
}
