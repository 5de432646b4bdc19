using DynaCluster.Model;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Replication.Links;

/// <summary>This region as it presents itself to others.</summary>
internal static class OwnRegion
{
    /// <summary>Its endpoints are the gRPC doors of all its replicators.</summary>
    /// <param name="trust">Null: without its authorities.</param>
    public static RegionDefinition Of(CatalogSnapshot catalog, RegionTrust? trust = null)
    {
        RegionDefinition own = new()
        {
            Name = catalog.Cluster.Region,
            Id = RegionId.Of(catalog.Cluster.Region),
            ClusterId = catalog.Cluster.ClusterId,
            Account = catalog.Cluster.Account,
            Encrypts = catalog.CanEncrypt(),
            Authorities = { trust?.OwnAuthorities ?? [] },
        };
        own.Endpoints.Add(catalog.Nodes.Values
            .Where(static node => node is { State: NodeState.Active, Replicator: true })
            .OrderBy(static node => node.Id)
            .Select(static node => node.GrpcAddress)
            .Take(Limits.RegionEndpointsMax));
        return own;
    }
}
