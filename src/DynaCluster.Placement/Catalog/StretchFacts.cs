using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>Queries about a stretch cluster, whose zones are regions.</summary>
public static class StretchFacts
{
    public static bool IsStretch(this RegionDefinition region) => region.StretchZones.Count > 0;

    public static bool IsStretch(this ClusterDefinition cluster) => cluster.StretchZones.Count > 0;

    /// <summary>Whether every majority of these voters has nodes in two zones (hazard G3).</summary>
    public static bool SpansZones(this CatalogSnapshot catalog, IReadOnlyCollection<ulong> voters)
    {
        // A voter that this copy of the catalog does not know yet may be in any zone.
        string?[] zones = [.. voters.Select(
            voter => catalog.Nodes.GetValueOrDefault(catalog.NodesByReplica.GetValueOrDefault(voter))?.Zone)];
        return zones.Length > 0
            && zones.All(zone => 2 * zones.Count(other => other is null || other == zone) <= zones.Length);
    }

    /// <summary>Whether all groups are placed so that their writes would reach two zones.</summary>
    public static bool SpansZones(this CatalogSnapshot catalog)
        => catalog.Placements.Values.All(placement => catalog.SpansZones(placement.WantedVoters()));

    /// <summary>The node with the lowest rank should lead: it is in the first zone that has no failed link.</summary>
    public static int RankAsLeader(this CatalogSnapshot catalog, NodeStatus node)
        => catalog.Cluster.StretchZones.IndexOf(catalog.Nodes[node.Node].Zone)
            + (node.FailedLinks.Count > 0 ? catalog.Cluster.StretchZones.Count : 0);
}
