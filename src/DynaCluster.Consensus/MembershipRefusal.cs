namespace DynaCluster.Consensus;

/// <summary>Why a membership change must wait or is invalid.</summary>
public enum MembershipRefusal
{
    None,

    /// <summary>This replica is not the leader in the given term.</summary>
    NotLeading,

    /// <summary>
    /// Consecutive memberships must differ by exactly one voter. Otherwise their majorities might not overlap.
    /// </summary>
    NotOneVoter,

    /// <summary>The latest membership is not committed yet, or no entry of the current term is.</summary>
    NotCommitted,

    /// <summary>A remaining voter has not applied the latest membership, so it may still act on an older one.</summary>
    NotAppliedByAll,

    /// <summary>A leader cannot remove itself. Another leader has to remove it.</summary>
    IsLeader,

    /// <summary>
    /// The change was appended, but the leadership ended before it was committed. The latest membership shows the
    /// outcome.
    /// </summary>
    LeadershipLost,
}
