using System.Collections.Immutable;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Replication.Links;

/// <summary>
/// Holds a link to each region in the catalog. One task keeps the links in sync with the catalog; any task may read
/// them.
/// </summary>
internal sealed class RegionLinks(Func<RegionDefinition, IRegionChannel> connect) : IDisposable
{
    private volatile ImmutableSortedDictionary<uint, RegionLink> _links =
        ImmutableSortedDictionary<uint, RegionLink>.Empty;

    /// <summary>All links, in ascending order of region id.</summary>
    public IEnumerable<RegionLink> All => _links.Values;

    /// <summary>Returns the link to a region; null if the region is not registered here.</summary>
    public RegionLink? Find(uint region) => _links.GetValueOrDefault(region);

    /// <summary>
    /// Updates the links to match the catalog. A region gets a new link if its definition, such as its endpoints, has
    /// changed.
    /// </summary>
    public void Follow(CatalogSnapshot catalog)
    {
        uint own = RegionId.Of(catalog.Cluster.Region);
        ImmutableSortedDictionary<uint, RegionLink> before = _links;
        _links = catalog.Regions.ToImmutableSortedDictionary(
            static region => region.Id,
            region => before.GetValueOrDefault(region.Id) is { } known && known.Definition.Equals(region)
                ? known
                : new RegionLink(own, region, connect(region)));
        foreach (RegionLink obsolete in before.Values.Except(_links.Values))
        {
            (obsolete.Channel as IDisposable)?.Dispose();
        }
    }

    public void Dispose()
    {
        foreach (RegionLink link in All)
        {
            (link.Channel as IDisposable)?.Dispose();
        }
    }
}
