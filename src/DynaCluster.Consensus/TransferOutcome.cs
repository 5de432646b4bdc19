namespace DynaCluster.Consensus;

/// <summary>The outcome of a leadership transfer.</summary>
public enum TransferOutcome
{
    /// <summary>The target replica is now the leader.</summary>
    Transferred,

    /// <summary>This replica is not the leader, or lost the leadership to a third replica.</summary>
    NotLeading,

    /// <summary>The target is not a voter, or is this replica.</summary>
    NotAVoter,

    /// <summary>The target could not be brought up to date or did not win in time. It may still win.</summary>
    Failed,
}
