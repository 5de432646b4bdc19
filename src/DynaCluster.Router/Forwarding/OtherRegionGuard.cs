using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace DynaCluster.Router.Forwarding;

/// <summary>
/// Rejects the requests that are signed for another connected region, which would otherwise read or change this
/// region's table of the same name. While the feature level is held, it only counts and logs them. Thread-safe.
/// </summary>
public sealed class OtherRegionGuard(RouterContext router)
{
    private readonly string _ownScope = $"/{router.Options.Region}/";
    private readonly FailureEvents _events = new(router.Log, router.Time);

    /// <returns>Null if the gRPC call may continue.</returns>
    public ApiError? Check(HttpContext call, Permit permit)
        => router.Catalog.Current.Regions.Count == 0 ? null : Check(new HttpContextView(call), permit);

    /// <returns>Null if the request may continue.</returns>
    internal ApiError? Check(RequestView request, Permit permit)
    {
        CatalogSnapshot catalog = router.Catalog.Current;
        if (catalog.Regions.Count == 0
            || request[HeaderNames.Authorization].Contains(_ownScope, StringComparison.Ordinal)
            || SignedRegion.FindOther(request, catalog) is not { } other)
        {
            return null;
        }

        bool isRejected = catalog.HasSafeguards && !router.Options.AcceptsOtherRegions;
        string outcome = isRejected ? "rejected" : "accepted";
        RequestMeter.RecordOtherRegion(other.Name, outcome);
        if (!router.Options.AcceptsOtherRegions)
        {
            _events.AddOtherRegion(permit.Operation, other.Name, outcome);
        }

        return isRejected ? ApiErrors.SignedForOtherRegion(other.Name, other.HttpUrl, router.Options.Region) : null;
    }
}
