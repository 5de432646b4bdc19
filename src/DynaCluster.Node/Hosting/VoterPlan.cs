namespace DynaCluster.Node.Hosting;

/// <summary>
/// The desired voters of each group, normally taken from the catalog. A leader on this node moves its group towards
/// them, one voter at a time.
/// </summary>
public abstract class VoterPlan
{
    /// <summary>The replicas that should vote in the group; null to keep the current voters.</summary>
    /// <param name="voters">The current voters.</param>
    public abstract IReadOnlySet<ulong>? FindWanted(uint group, IReadOnlyList<ulong> voters);

    /// <summary>Whether a learner's log has nearly caught up with that of the leader, which is on this node.</summary>
    public abstract bool IsCaughtUp(uint group, ulong learner);
}
