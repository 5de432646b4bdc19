namespace DynaCluster.Model.Time;

/// <summary>Wall-clock time that ignores a jump against the monotonic clock until the jump has lasted for a while.
/// A further jump starts the wait again. Thread-safe.</summary>
/// <param name="tolerance">How far the wall clock may deviate from the elapsed time between two readings.</param>
/// <param name="delayMax">A jump is ignored for as long as it is large, but for at least
/// <see cref="Limits.ClockJumpDelay"/>, and at most this long.</param>
public sealed class SteadyTime(TimeProvider time, TimeSpan tolerance, TimeSpan delayMax)
{
    private readonly Lock _gate = new();
    private DateTimeOffset _seen = time.GetUtcNow();
    private long _seenAt = time.GetTimestamp();
    private TimeSpan _offset;
    private long _jumpedAt;

    public DateTimeOffset GetUtcNow()
    {
        lock (_gate)
        {
            DateTimeOffset wall = time.GetUtcNow();
            long now = time.GetTimestamp();
            DateTimeOffset steady = _seen + time.GetElapsedTime(_seenAt, now);
            TimeSpan offset = wall - steady;
            _jumpedAt = (offset - _offset).Duration() > tolerance ? now : _jumpedAt;
            _offset = offset;
            (TimeSpan jump, TimeSpan lasted) = (offset.Duration(), time.GetElapsedTime(_jumpedAt, now));
            if (jump > tolerance && lasted < delayMax && (lasted < jump || lasted < Limits.ClockJumpDelay))
            {
                return steady;
            }

            (_seen, _seenAt, _offset) = (wall, now, TimeSpan.Zero);
            return wall;
        }
    }
}
