namespace DynaCluster.Model.Time;

/// <summary>A <see cref="NodeClock"/> as one group uses it. <see cref="GetUtcNow"/> is the time for timestamps, and
/// must not decide any deletion. Thread-safe.</summary>
/// <param name="isAlone">Whether this node has the group's only voter, which is its own quorum.</param>
public sealed class GroupClock(NodeClock node, Func<bool> isAlone) : TimeProvider
{
    /// <summary>The time by which data expires; null while nothing may be deleted by time.</summary>
    public DateTimeOffset? ExpiryTime => node.ExpiryTime(isAlone());

    /// <summary>Whether no quorum agrees with the wall clock, or it has recently jumped in either direction.</summary>
    public bool PostponesDeletions => node.PostponesDeletions(isAlone());

    /// <summary>Whether the wall clock is plausible, has not just jumped, and agrees with a quorum.</summary>
    public bool IsTrusted => node.IsTrusted(isAlone());

    public TimeSpan OffsetMax => node.OffsetMax;

    public override long TimestampFrequency => node.Time.TimestampFrequency;

    public override TimeZoneInfo LocalTimeZone => node.Time.LocalTimeZone;

    /// <summary>The clock of a single node that never postpones deletions.</summary>
    public static GroupClock Of(TimeProvider time)
        => new(new NodeClock(time, Limits.ClockOffsetMax, TimeSpan.Zero) { IsCompared = false }, static () => true);

    public override DateTimeOffset GetUtcNow() => node.Now(isAlone());

    public override long GetTimestamp() => node.Time.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        => node.Time.CreateTimer(callback, state, dueTime, period);
}
