namespace DynaCluster.Consensus.Elections;

/// <summary>Whether this node should lead, judging by its clock, disk and links. The node's <c>FitnessMonitor</c>
/// decides that for all of its groups. Thread-safe.</summary>
public interface ILeaderFitness
{
    /// <summary>False if the node declines leadership as long as another voter can lead.</summary>
    bool MayLead { get; }

    /// <summary>Whether the node must not lead these voters at all. A leader stops at once, because a transfer would
    /// wait for its disk.</summary>
    bool MustStepDown(Membership members);

    /// <summary>Whether a leader should withhold entries from a replica while the other voters commit them.</summary>
    bool PausesFollower(ulong replica);
}
