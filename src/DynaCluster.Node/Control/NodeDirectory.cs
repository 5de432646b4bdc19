using DynaCluster.Consensus.Links;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Node.Control;

/// <summary>
/// The locations of nodes and replicas according to the node's copy of the catalog, kept up to date for Raft
/// connections and request routing.
/// </summary>
internal sealed class NodeDirectory(MemberContext member)
{
    private readonly Dictionary<ulong, NodeAddress> _replicas = [];
    private volatile RoutingTable _table = RoutingTable.Empty;

    /// <summary>The nodes that host each group, nearest first.</summary>
    public RoutingTable Table => _table;

    private ulong Self => member.Self.Id;

    /// <summary>Updates the addresses and routes from a catalog. Calls must not overlap.</summary>
    public async Task FollowAsync(CatalogSnapshot catalog)
    {
        SetPeers(catalog);
        _table = TableOf(catalog);
        HashSet<ulong> needed = [.. catalog.Placements.Values.SelectMany(placement => placement.Replicas)
            .Select(replica => replica.Node)];

        // A removed node may still lead until its replicas have moved to other nodes.
        await member.Environment.SetLinksAsync(catalog.Nodes.Values
            .Where(node => node.Id != Self && (node.State == NodeState.Active || needed.Contains(node.Id)))
            .ToDictionary(node => node.Id, member.Met.Locate));
    }

    private void SetPeers(CatalogSnapshot catalog)
    {
        Dictionary<ulong, NodeAddress> wanted = [];
        foreach (PlacedReplica replica in catalog.Placements.Values.SelectMany(placement => placement.Replicas))
        {
            if (catalog.Nodes.TryGetValue(replica.Node, out NodeDefinition? node)
                && NodeAddresses.TryParse(member.Met.Locate(node), out string host, out int port))
            {
                wanted[replica.Replica] = new NodeAddress(host, port);
            }
        }

        foreach ((ulong replica, NodeAddress address) in wanted)
        {
            if (!_replicas.TryGetValue(replica, out NodeAddress known) || known != address)
            {
                _replicas[replica] = address;
                member.Environment.ReplicaAddresses.Set(replica, address);
            }
        }

        foreach (ulong gone in _replicas.Keys.Except(wanted.Keys).ToArray())
        {
            _replicas.Remove(gone);
            member.Environment.ReplicaAddresses.Remove(gone);
        }
    }

    private RoutingTable TableOf(CatalogSnapshot catalog)
    {
        string zone = catalog.Nodes.TryGetValue(Self, out NodeDefinition? own) ? own.Zone : "";
        return new RoutingTable(
            catalog.Placements.Values.ToDictionary(
                placement => placement.Group,
                placement => placement.Replicas
                    .Select(replica => catalog.Nodes[replica.Node])
                    .OrderBy(node => RoutingRank(node, zone))
                    .ThenBy(node => node.Id)
                    .Select(node => node.Id)
                    .Distinct()
                    .ToArray()),
            Self);
    }

    /// <summary>Ranks this node first, then nodes in its zone, then other active nodes, then inactive ones.</summary>
    private int RoutingRank(NodeDefinition node, string ownZone)
    {
        if (node.State != NodeState.Active)
        {
            return 3;
        }

        if (node.Id == Self)
        {
            return 0;
        }

        return node.Zone == ownZone ? 1 : 2;
    }
}
