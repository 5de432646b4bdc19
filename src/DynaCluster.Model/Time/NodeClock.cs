namespace DynaCluster.Model.Time;

/// <summary>
/// Decides how far a node trusts its wall clock. A jump against the monotonic clock takes effect only after a delay. In
/// a group with several voters, it also takes effect only if a quorum of the nodes' clocks agrees; until then the time
/// continues from the last agreed one. Thread-safe.
/// </summary>
/// <param name="offsetMax">Clocks that differ by at most this much agree.</param>
/// <param name="deletionDelayMax">The longest time for which a jump postpones deletions.</param>
public sealed class NodeClock(TimeProvider time, TimeSpan offsetMax, TimeSpan deletionDelayMax)
{
    /// <summary>How long one agreement of a quorum's clocks allows deletions by time.</summary>
    internal static readonly TimeSpan ClockAgreementDuration = TimeSpan.FromSeconds(10);

    /// <summary>An earlier time comes from a clock that was never set, so no group's clock is set back to it.</summary>
    private static readonly DateTimeOffset s_clockTimeMin = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly SteadyTime _forTimestamps = new(time, offsetMax, Limits.ClockJumpDelay);
    private readonly SteadyTime _forDeletions = new(time, offsetMax, deletionDelayMax);
    private volatile Reading? _reading;

    public TimeProvider Time => time;

    public TimeSpan OffsetMax => offsetMax;

    /// <summary>False if nothing compares this clock with others, so that it counts as agreed.</summary>
    public required bool IsCompared { get; init; }

    /// <summary>Whether this clock has been compared with another one since the start.</summary>
    public bool HasReading => _reading is not null;

    /// <summary>Records that a quorum's clocks agree with the wall clock now.</summary>
    public void NoteAgreement()
    {
        DateTimeOffset steady = _forTimestamps.GetUtcNow();
        if (IsNear(steady, time.GetUtcNow()))
        {
            _reading = new Reading(steady, time.GetTimestamp(), IsAgreed: true);
        }
    }

    /// <summary>Records a comparison without agreement. It sets the time only if none was ever agreed.</summary>
    /// <param name="ahead">How far the wall clock is ahead of the time that a quorum's clocks have reached.</param>
    public void NoteDisagreement(TimeSpan ahead)
    {
        if (_reading is not { IsAgreed: true })
        {
            _reading = new Reading(time.GetUtcNow() - ahead, time.GetTimestamp(), IsAgreed: false);
        }
    }

    internal DateTimeOffset Now(bool isAlone)
    {
        DateTimeOffset steady = _forTimestamps.GetUtcNow();
        return !isAlone && _reading is { } reading && TimeBy(reading) is var known && !IsNear(steady, known)
            ? known
            : steady;
    }

    internal DateTimeOffset? ExpiryTime(bool isAlone)
    {
        (DateTimeOffset delayed, DateTimeOffset wall) = (_forDeletions.GetUtcNow(), time.GetUtcNow());
        return !IsAgreed(wall, isAlone) ? null : delayed < wall ? delayed : wall;
    }

    public bool PostponesDeletions(bool isAlone)
        => time.GetUtcNow() is var wall && !(IsAgreed(wall, isAlone) && IsNear(_forDeletions.GetUtcNow(), wall));

    internal bool IsTrusted(bool isAlone) => time.GetUtcNow() is var wall && wall >= s_clockTimeMin
        && IsNear(_forTimestamps.GetUtcNow(), wall) && IsAgreed(wall, isAlone);

    private bool IsAgreed(DateTimeOffset wall, bool isAlone) => isAlone || !IsCompared
        || (_reading is { IsAgreed: true } reading && IsNear(wall, TimeBy(reading))
            && time.GetElapsedTime(reading.Timestamp) <= ClockAgreementDuration);

    private DateTimeOffset TimeBy(Reading reading) => reading.Time + time.GetElapsedTime(reading.Timestamp);

    private bool IsNear(DateTimeOffset one, DateTimeOffset other) => (one - other).Duration() <= offsetMax;

    private sealed record Reading(DateTimeOffset Time, long Timestamp, bool IsAgreed);
}
