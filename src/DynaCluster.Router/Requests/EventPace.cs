namespace DynaCluster.Router.Requests;

/// <summary>Rate-limits a log event to once per interval, and counts the suppressed occurrences.</summary>
internal sealed class EventPace(TimeProvider time, TimeSpan pause)
{
    private readonly Lock _gate = new();
    private long _lastAt;
    private bool _any;
    private int _unsaid;

    /// <param name="unsaid">The number of events suppressed since the last logged one.</param>
    public bool Lets(out int unsaid)
    {
        lock (_gate)
        {
            long now = time.GetTimestamp();
            if (_any && time.GetElapsedTime(_lastAt, now) < pause)
            {
                unsaid = _unsaid = unchecked(_unsaid + 1);
                return false;
            }

            _any = true;
            _lastAt = now;
            unsaid = _unsaid;
            _unsaid = 0;
            return true;
        }
    }
}
