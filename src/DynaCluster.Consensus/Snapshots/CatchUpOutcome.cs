namespace DynaCluster.Consensus.Snapshots;

/// <summary>How a step of catching up ended.</summary>
public enum CatchUpOutcome
{
    /// <summary>Some entries were fetched, and there may be more.</summary>
    Advanced,

    /// <summary>This replica has every entry that the leader had committed.</summary>
    CaughtUp,

    /// <summary>The leader has truncated the entries, or the logs conflict, so a snapshot is needed.</summary>
    SnapshotNeeded,

    /// <summary>The node does not lead the group or is unreachable.</summary>
    TryAnother,
}
