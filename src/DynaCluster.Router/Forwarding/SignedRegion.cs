using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Forwarding;

/// <summary>Reads the region from a request's credential scope, without verifying the signature.</summary>
internal static class SignedRegion
{
    /// <returns>Null unless the request is signed for another region that is connected to this one.</returns>
    public static RegionDefinition? FindOther(RequestView request, CatalogSnapshot catalog)
    {
        IReadOnlyList<RegionDefinition> regions = catalog.Regions;
        ReadOnlySpan<char> scope = regions.Count == 0 ? [] : SignatureFields.Of(request).Scope;
        if (scope.Count('/') != 3)
        {
            return null;
        }

        ReadOnlySpan<char> afterDay = scope[(scope.IndexOf('/') + 1)..];
        ReadOnlySpan<char> name = afterDay[..afterDay.IndexOf('/')];
        for (int i = 0; i < regions.Count; i++)
        {
            if (name.SequenceEqual(regions[i].Name))
            {
                return regions[i];
            }
        }

        return null;
    }
}
