using System.Net.Http.Headers;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Requests;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Router.Forwarding;

/// <summary>Forwards HTTP requests to the region for which they are signed, and relays the responses. Thread-safe.
/// </summary>
public sealed class RegionForwarder(RouterContext router, Gatekeeper gate, Func<RegionDefinition, RegionRoute> connect)
    : IDisposable
{
    private const int CopyBytes = 16 * 1024;

    private readonly Lock _gate = new();
    private readonly List<RegionRoute> _routes = [];

    public void Dispose()
    {
        lock (_gate)
        {
            _routes.ForEach(static route => route.Dispose());
        }
    }

    /// <returns>Null if this region serves the request. A request is never forwarded twice.</returns>
    internal RegionDefinition? FindTarget(RequestView request)
        => SignedRegion.FindOther(request, router.Catalog.Current) is { } region && !request.IsForwarded
            ? region
            : null;

    /// <param name="isSmall">The body has a known length of at most <see cref="Limits.KeptBufferBytesMax"/>.</param>
    /// <returns>Null if the region's response was relayed; otherwise nothing has been written to the caller.</returns>
    /// <exception cref="IOException">A connection broke during the response.</exception>
    /// <exception cref="OperationCanceledException">The caller sent or received a body too slowly.</exception>
    internal async Task<ApiError?> ForwardAsync(HttpContext caller, RegionDefinition region, bool isRead, bool isSmall)
    {
        ForwardedHead head = ForwardingCodec.Describe(caller);
        head.Region = RegionId.Of(router.Options.Region);
        head.ClusterId = router.Catalog.Current.Cluster.ClusterId;
        head.TargetClusterId = region.ClusterId;
        head.RequiresAuthentication = gate.Mode == AuthMode.On;
        byte[]? buffer = isSmall ? await BufferAsync(caller.Request) : null;
        ForwardedRequest request = new(
            head, () => new ForwardedContent(buffer, caller.Request.BodyReader), isRead,
            response => RelayAsync(response, caller.Response, isRead));

        // The target's own deadline passes first, because its error says more about the outcome.
        using CancellationTokenSource deadline = new(
            router.Options.RequestDeadline + (isSmall ? Limits.RegionAnswerDuration : Limits.HttpBodyDuration),
            router.Time);
        string outcome = "unknown";
        try
        {
            ApiError? error = head.CalculateSize() > ForwardingCodec.HeadBytesMax
                ? ApiErrors.ForwardedHeadTooLarge(region.Name, ForwardingCodec.HeadBytesMax)
                : router.Memory.IsUsedUp ? ApiErrors.LargeBodies
                : await RouteTo(region).SendAsync(request, deadline.Token);
            outcome = error is null ? "relayed"
                : error.Status == StatusCodes.Status500InternalServerError ? outcome
                : "failed";
            return error;
        }
        finally
        {
            RequestMeter.RecordForwarded(region.Name, outcome);
        }
    }

    private async Task<byte[]> BufferAsync(HttpRequest request)
    {
        byte[] body = new byte[request.ContentLength ?? 0];
        using CancellationTokenSource deadline = new(Limits.HttpBodyDuration, router.Time);
        await request.Body.ReadExactlyAsync(body, deadline.Token);
        return body;
    }

    private async Task<ApiError?> RelayAsync(HttpResponseMessage from, HttpResponse to, bool isRead)
    {
        // The body is streamed, but HTTP/2 may buffer all of it if the caller stops reading.
        long taken = from.Content.Headers.ContentLength is > Limits.KeptBufferBytesMax and long length ? length : 0;
        if (taken > 0 && !router.Memory.TryTake(taken))
        {
            if (isRead)
            {
                return ApiErrors.LargeBodies;
            }

            router.Memory.Take(taken);
        }

        try
        {
            to.StatusCode = (int)from.StatusCode;
            foreach ((string name, HeaderStringValues values)
                in from.Headers.NonValidated.Concat(from.Content.Headers.NonValidated))
            {
                to.Headers[name] = values.ToString();
            }

            using CancellationTokenSource deadline = new(Limits.HttpBodyDuration, router.Time);
            Stream body = await from.Content.ReadAsStreamAsync(deadline.Token);
            await body.CopyToAsync(to.Body, CopyBytes, deadline.Token);
            return null;
        }
        finally
        {
            if (taken > 0)
            {
                router.Memory.Return(taken);
            }
        }
    }

    /// <summary>A region whose endpoints or certificate authorities have changed gets new connections.</summary>
    private RegionRoute RouteTo(RegionDefinition region)
    {
        lock (_gate)
        {
            if (_routes.Find(route => route.Region.Equals(region)) is { } known)
            {
                return known;
            }

            foreach (RegionRoute old in _routes.FindAll(one => !router.Catalog.Current.Regions.Contains(one.Region)))
            {
                _routes.Remove(old);
                old.Dispose();
            }

            _routes.Add(connect(region));
            return _routes[^1];
        }
    }
}
