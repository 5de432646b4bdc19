namespace DynaCluster.Model.Flows;

/// <summary>Follows the consecutive failures of something that is retried. Nodes that join or restart cause short
/// outages, so only one that persists deserves a warning. Not thread-safe.</summary>
public sealed class Outage(TimeProvider time)
{
    /// <summary>Another node may be unreachable for this long, as in a restart, before a warning is logged.</summary>
    internal static readonly TimeSpan OutageWarningDelay = TimeSpan.FromSeconds(20);

    private long? _began;

    /// <summary>A failure came <see cref="OutageWarningDelay"/> or more after the first one.</summary>
    public bool IsPersistent { get; private set; }

    /// <returns>True for the first failure and for the one that makes the outage persistent.</returns>
    public bool NoteFailure()
    {
        if (_began is not { } began)
        {
            _began = time.GetTimestamp();
            return true;
        }

        if (IsPersistent)
        {
            return false;
        }

        IsPersistent = time.GetElapsedTime(began) >= OutageWarningDelay;
        return IsPersistent;
    }

    public void End() => (_began, IsPersistent) = (null, false);
}
