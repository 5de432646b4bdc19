using DynaCluster.Consensus;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Groups;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Plans;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Control;

/// <summary>The settings and state that the parts of a cluster member share. It exists before any of them.</summary>
/// <param name="Self">This node. Its address is set when it listens.</param>
/// <param name="Fatal">Ends the process.</param>
internal sealed record MemberContext(
    Guid Cluster, NodeDefinition Self, NodeClock Clock, ILogger Events, FatalStop Fatal)
{
    private const int NodesPerTick = 10;

    public required INodeEnvironment Environment { get; init; }

    /// <summary>This node's run record, and those of its peers.</summary>
    public required RunLedger Ledger { get; init; }

    /// <summary>Nodes (host:port) to contact while no catalog is known.</summary>
    public required IReadOnlyList<string> Seeds { get; init; }

    public required GroupSettings Groups { get; init; }

    public required ElasticitySettings Elasticity { get; init; }

    /// <summary>The value of --site; empty if it was omitted.</summary>
    public required string Site { get; init; }

    /// <summary>The node announces the cluster's feature level instead of its own.</summary>
    public required bool HoldsLevel { get; init; }

    /// <summary>False if the system has chosen the node's port, which a stranger may have used before.</summary>
    public bool HasFixedAddress { get; init; } = true;

    /// <summary>Everything that has been opened or started, for the stop.</summary>
    public ComponentStack Components { get; init; } = new();

    public ReplicaTable Replicas { get; init; } = new(new CatalogView());

    public CatalogView Catalog => Replicas.Catalog;

    public MetPeers Met { get; } = new(Clock.Time);

    public TimeProvider Time => Clock.Time;

    /// <summary>The other nodes that take part in the cluster. A removed one does until its replicas have moved.
    /// </summary>
    public IEnumerable<NodeDefinition> Members => Catalog.Current.Nodes.Values
        .Where(node => node.Incarnation != Self.Incarnation && !HasLeft(node)).OrderBy(static node => node.Id);

    /// <summary>The removed nodes that have no replicas any more.</summary>
    public IEnumerable<NodeDefinition> FormerMembers => Catalog.Current.Nodes.Values.Where(HasLeft);

    /// <summary>A larger cluster meets less often, so a node's work does not grow with the square of its size.
    /// </summary>
    public int TicksPerMeeting => Math.Max(1, Members.Count() / NodesPerTick);

    public void Failed(Exception fault) => Fatal("A component of the node failed. Restart the node.", fault);

    private bool HasLeft(NodeDefinition node)
        => node.State != NodeState.Active && !Catalog.Current.NodesByReplica.Values.Contains(node.Id);
}
