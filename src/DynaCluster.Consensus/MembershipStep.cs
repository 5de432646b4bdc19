namespace DynaCluster.Consensus;

/// <summary>An action that moves a group's voters toward the desired set.</summary>
public enum MembershipAction
{
    /// <summary>The current voters are the desired ones.</summary>
    None,

    /// <summary>Wait until a learner has caught up.</summary>
    Wait,
    AddVoter,
    RemoveVoter,

    /// <summary>The leader is to be removed, so another voter has to become the leader first.</summary>
    TransferLeadership,
}

/// <param name="Replica">The replica that the action applies to; 0 if none.</param>
public readonly record struct MembershipStep(MembershipAction Action, ulong Replica = 0);
