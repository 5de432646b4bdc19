using DynaCluster.Model;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Replication.Links;

/// <summary>This region as it presents itself to others.</summary>
internal static class OwnRegion
{
    /// <summary>
    /// Builds this region's definition. Its endpoints are the gRPC addresses of the active replicators.
    /// </summary>
    /// <param name="trust">Supplies this region's CA certificates. If null, the definition omits them.</param>
    public static RegionDefinition Of(CatalogSnapshot catalog, RegionTrust? trust = null)
    {
        NodeDefinition? router = catalog.Nodes.Values
            .Where(static node => node is { State: NodeState.Active, HttpAddress.Length: > 0 })
            .MinBy(static node => node.Id);
        RegionDefinition own = new()
        {
            Name = catalog.Cluster.Region,
            Id = RegionId.Of(catalog.Cluster.Region),
            ClusterId = catalog.Cluster.ClusterId,
            Account = catalog.Cluster.Account,
            Encrypts = catalog.CanEncrypt(),
            Level = catalog.Nodes.Count == 0 ? FeatureLevels.Supported : FeatureLevels.Shared(catalog.Nodes.Values),
            StretchZones = { catalog.Cluster.StretchZones },
            Authorities = { trust?.OwnAuthorities ?? [] },
            HttpUrl = router is null ? "" : $"{(router.Tls ? "https" : "http")}://{router.HttpAddress}",
        };
        own.Endpoints.Add(catalog.Nodes.Values
            .Where(static node => node is { State: NodeState.Active, Replicator: true })
            .OrderBy(static node => node.Id)
            .Select(static node => node.GrpcAddress)
            .Take(Limits.RegionEndpointsMax));
        return own;
    }
}
