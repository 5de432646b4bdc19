using DynaCluster.Node.Control;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Runs;

/// <summary>Dependencies of <see cref="RunGuard"/> and its parts.</summary>
/// <param name="Self">This node. Its address must be set before the admission.</param>
internal sealed record RunParts(
    Guid Cluster, NodeDefinition Self, RunLedger Ledger, CatalogView Catalog, TimeProvider Time, ILogger Events)
{
    private const int NodesPerTick = 10;

    /// <summary>A larger cluster meets less often, so a node's work does not grow with the square of its size.
    /// </summary>
    public int TicksPerMeeting => Math.Max(1, Members.Count() / NodesPerTick);

    /// <summary>Returns the node at an address.</summary>
    public required Func<string, IClusterPeer> Peer { get; init; }

    public required IReadOnlyList<string> Seeds { get; init; }

    /// <summary>The value of --site; empty if it was omitted.</summary>
    public string Site { get; init; } = "";

    public required Func<IReadOnlyList<ReplicaStatus>> Replicas { get; init; }

    /// <summary>Stops the node and starts it again. It must not wait for that.</summary>
    public required Action Restart { get; init; }

    /// <summary>Stores a plan durably for the next start, or throws an <see cref="IOException"/>.</summary>
    public required Action<RebuildPlan> PlanRebuild { get; init; }

    public required Action<Exception> Failed { get; init; }

    /// <summary>The other nodes that take part in the cluster. A removed one does until its replicas have moved.
    /// </summary>
    public IEnumerable<NodeDefinition> Members => Catalog.Current.Nodes.Values
        .Where(node => node.Incarnation != Self.Incarnation && !HasLeft(node)).OrderBy(static node => node.Id);

    /// <summary>The removed nodes that have no replicas any more.</summary>
    public IEnumerable<NodeDefinition> FormerMembers => Catalog.Current.Nodes.Values.Where(HasLeft);

    private bool HasLeft(NodeDefinition node)
        => node.State != NodeState.Active && !Catalog.Current.NodesByReplica.Values.Contains(node.Id);
}
