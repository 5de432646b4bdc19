using DynaCluster.Consensus;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Node.Cluster;

/// <summary>The cluster-related dependencies of a <see cref="DiskNode"/>.</summary>
public sealed record DiskNodeParts
{
    public required NodeIdentity Identity { get; init; }

    /// <summary>The node's description of itself, used when it creates the cluster.</summary>
    public required NodeDefinition Definition { get; init; }

    /// <summary>The process's memory for requests; null for a budget that only this node uses.</summary>
    public MemoryBudget? Memory { get; init; }

    public PeerRuns Runs { get; init; } = PeerRuns.None;

    /// <summary>The node's copy of the catalog, which its own replica of group 0 updates.</summary>
    public required CatalogView Catalog { get; init; }

    /// <summary>
    /// Creates the plan of desired voters. The snapshot store shows how much each learner has fetched.
    /// </summary>
    public required Func<SnapshotStore, VoterPlan?> Voters { get; init; }

    /// <inheritdoc cref="RaftNode.MayLead"/>
    public Func<bool> MayLead { get; init; } = static () => true;

    /// <inheritdoc cref="RaftNode.MustStepDown"/>
    public Func<Membership, bool> MustStepDown { get; init; } = static _ => false;

    /// <summary>Null for a clock that nothing compares with others.</summary>
    public NodeClock? Clock { get; init; }

    /// <inheritdoc cref="RaftNode.PausesFollower"/>
    public Func<ulong, bool> PausesFollower { get; init; } = static _ => false;

    /// <inheritdoc cref="NodeParts.TermFloor"/>
    public Func<long> TermFloor { get; init; } = static () => 0;

    /// <inheritdoc cref="NodeParts.ReachCluster"/>
    public required Func<IPartitionChannel, IPartitionChannel> ReachCluster { get; init; }

    /// <inheritdoc cref="NodeParts.AskNodesAsync"/>
    public required Func<CancellationToken, Task<IReadOnlyList<NodeStatus>>> AskNodesAsync { get; init; }
}
