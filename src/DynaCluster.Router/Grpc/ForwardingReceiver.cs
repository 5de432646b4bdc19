using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.Forwarding;
using DynaCluster.Router.Http;
using DynaCluster.Router.Requests;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Router.Grpc;

/// <summary>
/// Receives the requests that other regions forward to the gRPC port. It authenticates the region; the HTTP API then
/// authenticates and authorizes the caller as usual.
/// </summary>
/// <param name="admitRegion">Returns whether a certificate proves that a call is from the region with the given id.
/// Throws <see cref="RpcException"/> if the call is not accepted at all.</param>
/// <param name="requiresTls">The HTTP port rejects callers that use plaintext.</param>
public sealed class ForwardingReceiver(
    CatalogView catalog, DynamoEndpoint endpoint, Func<HttpContext, uint, bool> admitRegion, bool requiresTls)
{
    public const string Path = ForwardingCodec.Path;

    public Task ServeAsync(HttpContext call)
    {
        if (ForwardingCodec.ReadHead(call.Request) is not { } head)
        {
            return RejectAsync(call, "the forwarding header is missing or damaged. Check proxies between the regions");
        }

        if (FindObstacle(call, head) is { } obstacle)
        {
            return RejectAsync(call, obstacle);
        }

        HttpContext caller = ForwardingCodec.Unwrap(call, head);
        return requiresTls && !new HttpContextView(caller).IsSecure
            ? RejectAsync(call, ApiErrors.TlsRequired.Message)
            : endpoint.HandleAsync(caller);
    }

    private static Task RejectAsync(HttpContext call, string reason)
    {
        ErrorStatus.Refuse(call.Response, new RpcException(new Status(StatusCode.PermissionDenied, reason)));
        call.Response.StatusCode = StatusCodes.Status403Forbidden; // after 200, the sender would send a withheld body
        return Task.CompletedTask;
    }

    private string? FindObstacle(HttpContext call, ForwardedHead head)
    {
        bool isCertified;
        try
        {
            isCertified = admitRegion(call, head.Region);
        }
        catch (RpcException denial)
        {
            return denial.Status.Detail;
        }

        CatalogSnapshot known = catalog.Current;
        if (head.TargetClusterId != known.Cluster.ClusterId
            || !known.Regions.Any(region => region.Id == head.Region && region.ClusterId == head.ClusterId))
        {
            return "the cluster at its address is another one, or does not know the forwarding region. Connect the "
                + "regions again with `dyna region add`";
        }

        if (endpoint.Gate?.Mode == AuthMode.On)
        {
            // Policies depend on the caller's address, so not even a process on this machine may simply assert one.
            return isCertified ? null : "it requires authentication, and the forwarding region has no certificate "
                + "that it trusts. Start both regions with --certs";
        }

        // Otherwise a protected endpoint would lead anyone into a region that relies on its private network.
        return head.RequiresAuthentication
            ? "it does not authenticate callers, but the forwarding region does. Start both regions with --auth on"
            : null;
    }
}
