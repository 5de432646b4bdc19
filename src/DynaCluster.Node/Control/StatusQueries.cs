using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Control;

/// <summary>Requests the statuses of the nodes that one catalog lists.</summary>
/// <param name="Peer">Returns the node at an address.</param>
internal record StatusQueries(Guid Cluster, CatalogSnapshot Catalog, Func<string, IClusterPeer> Peer)
{
    /// <returns>The status, or why there is none.</returns>
    public async Task<(NodeStatus? Status, string Silence)> StatusAsync(ulong node, CancellationToken token)
    {
        try
        {
            NodeStatus status = await Peer(Catalog.Nodes[node].NodeAddress).StatusAsync(Cluster, token);
            return status.Node == node
                ? (status, "")
                : (null, $"node {status.Node} now responds at its address"); // the old node's disk was wiped
        }
        catch (IOException e)
        {
            return (null, e.Message);
        }
    }

    /// <summary>
    /// Whether the node participates in the cluster. A removed node still votes until its replicas have moved.
    /// </summary>
    public bool TakesPart(NodeDefinition node)
        => node.State == NodeState.Active
            || Catalog.Placements.Values.Any(group => group.Replicas.Any(replica => replica.Node == node.Id));

    /// <summary>Returns the statuses of all participating nodes, leaving out the unreachable ones.</summary>
    public async Task<IReadOnlyList<NodeStatus>> StatusesAsync(CancellationToken token)
    {
        (NodeStatus? Status, string)[] answers = await Task.WhenAll(
            Catalog.Nodes.Values.Where(TakesPart).Select(node => StatusAsync(node.Id, token)));
        return [.. answers.Select(static answer => answer.Status).OfType<NodeStatus>()];
    }
}
