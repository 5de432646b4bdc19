using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Node.Control;

/// <summary>Registers a joining node in the catalog, on the seed that the node has called.</summary>
/// <param name="cluster">The channel to the catalog's leader.</param>
/// <param name="peer">Returns the node at an address.</param>
internal sealed class NodeAdmission(CatalogView view, IPartitionChannel cluster, Func<string, IClusterPeer> peer)
{
    /// <returns>The registered node, or a refusal, or neither if the node should retry.</returns>
    public async Task<JoinResponse> AdmitAsync(JoinRequest request, CancellationToken token)
    {
        CatalogSnapshot catalog = view.Current;
        if (catalog.Map is null)
        {
            return new JoinResponse(); // this node does not know its cluster yet
        }

        if (request.Region != catalog.Cluster.Region || request.Account != catalog.Cluster.Account)
        {
            return new JoinResponse
            {
                Refusal = $"The cluster has region {catalog.Cluster.Region} and account {catalog.Cluster.Account}. "
                    + "Start the node with the same --region and --account.",
            };
        }

        // A joining node cannot be probed, but a supported version announces at least the level of the cluster.
        if (request.Node.Level < FeatureLevels.Lowest && catalog.Nodes.Values.Reach(FeatureLevels.Lowest))
        {
            return new JoinResponse
            {
                Refusal = $"Its version is older than {FeatureLevels.OldestVersion}. Start it with a current one.",
            };
        }

        NodeDefinition? holder = catalog.Nodes.Values
            .Where(node => node.State == NodeState.Active && node.NodeAddress == request.Node.NodeAddress)
            .MaxBy(static node => node.Id);
        if (holder is not null && !holder.Incarnation.Equals(request.Node.Incarnation)
            && await CheckAddressAsync(holder, request.Node, token) is { } rejection)
        {
            return rejection;
        }

        // The request may be delayed until its sender has died and a successor has joined at the same address. The
        // condition keeps it from removing that successor.
        RegisterNodeChange change = new() { Node = request.Node, Replaces = holder?.Id ?? 0 };
        CatalogResponse response = await cluster.AskAsync(new CatalogRequest { RegisterNode = change }, token);
        if (response.ErrorStatus >= 500)
        {
            return new JoinResponse();
        }

        return response.ErrorType.Length > 0
            ? new JoinResponse { Refusal = response.ErrorMessage }
            : new JoinResponse { Node = response.Node, Catalog = CatalogCopies.Of(view.Stored, null) };
    }

    /// <summary>A registered node loses its address only to a process that responds there now.</summary>
    /// <returns>Null if the joining node may take the address.</returns>
    private async Task<JoinResponse?> CheckAddressAsync(
        NodeDefinition holder, NodeDefinition joining, CancellationToken token)
    {
        try
        {
            HelloResponse hello = await peer(holder.NodeAddress).HelloAsync(token);
            if (hello.Incarnation.Equals(holder.Incarnation))
            {
                return new JoinResponse
                {
                    Refusal = $"The address {holder.NodeAddress} is in use by node {holder.Id}, which still responds. "
                        + "Give the new node a different --advertise or --node-port.",
                };
            }

            return hello.Incarnation.Equals(joining.Incarnation) ? null : new JoinResponse();
        }
        catch (IOException)
        {
            return joining.Storage ? new JoinResponse() : null; // a router works although no node can reach it
        }
    }
}
