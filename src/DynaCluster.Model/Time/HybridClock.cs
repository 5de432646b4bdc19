namespace DynaCluster.Model.Time;

/// <summary>
/// The hybrid logical clock of one partition group, kept by its leader. It starts above the maximums stored in the
/// group's state, so times keep increasing across leader changes. Not thread-safe: the group's sequencer owns it.
/// </summary>
/// <param name="offsetMax">How far a timestamp may be ahead of this node's clock and still advance the group's
/// clock.</param>
/// <param name="highestStamp">Floor for version timestamps: the highest one that advanced the group's clock.</param>
/// <param name="highestCommittedAt">Floor for entry commit times: the group's highest so far.</param>
public sealed class HybridClock(
    TimeProvider time, uint region, TimeSpan offsetMax, ulong highestStamp, ulong highestCommittedAt)
{
    private readonly ulong _offsetMax = HybridTime.Of((long)offsetMax.TotalMilliseconds);
    private bool _wasReset;

    /// <summary>The group clock: the floor that the group's state keeps for the next leader.</summary>
    public ulong HighestStamp { get; private set; } = highestStamp;

    public ulong HighestCommittedAt { get; private set; } = highestCommittedAt;

    /// <summary>
    /// The stamp of a local write: the group clock, but above what the write replaces. A replaced stamp from the far
    /// future orders its item and leaves the group clock alone, so that one item cannot drag all others with it.
    /// </summary>
    /// <param name="replaced">Of the item or delete mark that the write replaces; default: nothing.</param>
    public VersionStamp NextStamp(VersionStamp replaced)
    {
        ulong now = Now();
        HighestStamp = Math.Max(now, HighestStamp + 1);
        if (replaced.Time < HighestStamp)
        {
            return new VersionStamp(HighestStamp, region);
        }

        VersionStamp next = new(replaced.Time + 1, region);
        if (next.Time <= now + _offsetMax)
        {
            HighestStamp = next.Time;
        }

        return next;
    }

    /// <summary>
    /// Takes note of a write of another region. The group clock follows it up to now + offsetMax.
    /// </summary>
    /// <returns>False: the stamp lies beyond; it still orders its item, and somebody's clock is wrong.</returns>
    public bool Observe(VersionStamp foreign)
    {
        ulong edge = Now() + _offsetMax;
        HighestStamp = Math.Max(HighestStamp, Math.Min(foreign.Time, edge));
        return foreign.Time <= edge;
    }

    /// <summary>Raises the group clock to the node's time.</summary>
    /// <returns>The stamps of all later local writes lie above it, also those of a later leader.</returns>
    public ulong Advance() => HighestStamp = Math.Max(Now(), HighestStamp);

    /// <summary>The time of an entry: grows strictly along the group's log, except at a reset.</summary>
    public ulong NextCommittedAt() => HighestCommittedAt = Math.Max(Now(), HighestCommittedAt + 1);

    /// <summary>The time of something that several groups do: above the entries of this one, and above what the others
    /// had given.</summary>
    /// <returns>0: theirs lies further ahead than clocks may differ; then each group counts by its own
    /// entries.</returns>
    public ulong NextCommonTime(ulong others)
    {
        if (IsFarAhead(others))
        {
            return 0;
        }

        Follow(others);
        return NextCommittedAt();
    }

    /// <summary>All later entries have a time above this one.</summary>
    public void Follow(ulong time) => HighestCommittedAt = Math.Max(HighestCommittedAt, time);

    /// <summary>Whether a time is further ahead of this node's clock than clocks may differ.</summary>
    public bool IsFarAhead(ulong other) => other > Now() + _offsetMax;

    /// <summary>Whether a commit time is so far ahead that the group's clock is set back instead of waiting for it.
    /// </summary>
    public static bool IsInFuture(ulong committedAt, DateTimeOffset now, TimeSpan offsetMax)
        => committedAt > HybridTime.Of(now + offsetMax + Limits.ClockResetLead);

    /// <summary>Sets the commit clock back to the node's time, if it is in the future. Version timestamps never go
    /// back, because other regions rely on their order.</summary>
    /// <returns>False if nothing has changed. Otherwise, the next entry must carry <see cref="TakeReset"/>.</returns>
    public bool TryReset()
    {
        if (!IsInFuture(HighestCommittedAt, time.GetUtcNow(), offsetMax))
        {
            return false;
        }

        (HighestCommittedAt, _wasReset) = (Now(), true);
        return true;
    }

    /// <summary>Returns true once after each reset.</summary>
    public bool TakeReset()
    {
        (bool wasReset, _wasReset) = (_wasReset, false);
        return wasReset;
    }

    private ulong Now() => HybridTime.Of(time.GetUtcNow());
}
