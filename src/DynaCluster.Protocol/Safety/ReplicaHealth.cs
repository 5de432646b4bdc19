namespace DynaCluster.Protocol.Safety;

/// <summary>Why a replica does not count towards its group's redundancy, the most serious reason first.</summary>
public enum ReplicaProblem
{
    None,
    Unreachable,
    Damaged,
    Disputed,
    DiskHangs,
    Closed,
    NeedsSnapshot,
    Stalled,
}

/// <summary>The one rule for a replica's health: it must be reachable, intact and making progress. The status, the
/// console, the alerts and the placement of replicas all use it.</summary>
public static class ReplicaHealth
{
    /// <param name="state">Null if the replica's node does not report it.</param>
    /// <param name="hasLeader">Without a leader no replica makes progress, which is not a fault of the replica.</param>
    public static ReplicaProblem ProblemOf(ReplicaState? state, bool hasLeader = true) => state switch
    {
        null => ReplicaProblem.Unreachable,
        { Damage: ReplicaDamage.Disputed } => ReplicaProblem.Disputed,
        { Damage: not ReplicaDamage.None } => ReplicaProblem.Damaged,
        { DiskHangs: true } => ReplicaProblem.DiskHangs,
        { Role: ReplicaRole.Closed } => ReplicaProblem.Closed,
        { NeedsSnapshot: true } => ReplicaProblem.NeedsSnapshot,
        { Stalled: true } when hasLeader => ReplicaProblem.Stalled,
        _ => ReplicaProblem.None,
    };

    /// <summary>Whether the replica has the group's data, and no check has found fault with it.</summary>
    public static bool IsIntact(ReplicaState state)
        => state is { Damage: ReplicaDamage.None, Role: not ReplicaRole.Closed };

    /// <returns>A word or two; empty for no problem.</returns>
    public static string Describe(ReplicaProblem problem) => problem switch
    {
        ReplicaProblem.Unreachable => "unreachable",
        ReplicaProblem.Damaged => "damaged",
        ReplicaProblem.Disputed => "disputed",
        ReplicaProblem.DiskHangs => "disk hangs",
        ReplicaProblem.Closed => "closed",
        ReplicaProblem.NeedsSnapshot => "needs a snapshot",
        ReplicaProblem.Stalled => "stalled",
        _ => "",
    };
}
