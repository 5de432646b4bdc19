namespace DynaCluster.Consensus.Logs;

/// <summary>The result of offering a leader's entries to a follower's log.</summary>
public enum ReceiveVerdict
{
    /// <summary>The log contains all of the entries, and they are durable.</summary>
    Accepted,

    /// <summary>The term is not this replica's current one.</summary>
    OtherTerm,

    /// <summary>The preceding entry is missing from this log or has a different term.</summary>
    Mismatch,

    /// <summary>Too much data is queued or not yet applied, or the state waits for its replacement. The leader may
    /// resend the entries later.</summary>
    Busy,
}
