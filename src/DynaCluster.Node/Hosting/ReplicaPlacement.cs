using DynaCluster.Consensus;

namespace DynaCluster.Node.Hosting;

/// <summary>A replica that a node should have.</summary>
public sealed record ReplicaPlacement(ReplicaIdentity Identity)
{
    /// <summary>
    /// Other replicas from which this one may fetch snapshots and log entries, if the catalog does not place the group.
    /// </summary>
    public IReadOnlyList<ulong> Others { get; init; } = [];

    /// <summary>
    /// The initial voters of a new log, on a node that founds the group; null if a new replica fetches its log or state
    /// from other replicas.
    /// </summary>
    public Membership? Founding { get; init; }

    /// <summary>
    /// Whether the replica has been a voter since a split created its group. If its node missed the split, the group
    /// may have no leader without it, so it fetches its first state from any replica (hazard E14).
    /// </summary>
    public bool IsSplitFounder { get; init; }
}
