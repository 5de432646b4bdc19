using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using Grpc.Core;

namespace DynaCluster.Router.Forwarding;

/// <summary>
/// The connections that carry forwarded requests to one region. A request moves on to the next endpoint only if the
/// previous one has certainly not executed it. Thread-safe; requests that have been sent survive its disposal.
/// </summary>
/// <param name="endpoints">host:port of the region's replicators, in the order in which they are tried.</param>
/// <param name="tls">Null for plaintext.</param>
public sealed class RegionRoute(RegionDefinition region, IReadOnlyList<string> endpoints, ChannelTls? tls) : IDisposable
{
    /// <summary>For each region, so that a slow region does not block the requests for others.</summary>
    internal const int RequestsMax = 256;

    private const string Unreachable = "none of its nodes responds";

    private readonly HttpMessageInvoker _client = GrpcChannels.OpenHttp(new ChannelSettings
    {
        ConnectDuration = Limits.LinkConnectDuration,
        PingDelay = Limits.LinkPingDelay,
        PingDuration = Limits.LinkPingDuration,
        PingsAtRest = true,
        Tls = tls,
    });

    private int _preferred;
    private int _requests;

    internal RegionDefinition Region => region;

    public void Dispose() => _client.Dispose();

    /// <returns>Null if the region's response was relayed.</returns>
    internal async Task<ApiError?> SendAsync(ForwardedRequest request, CancellationToken deadline)
    {
        try
        {
            return Interlocked.Increment(ref _requests) > RequestsMax
                ? Failed($"this node is already forwarding {RequestsMax} requests to it")
                : await TryEndpointsAsync(request, deadline);
        }
        finally
        {
            Interlocked.Decrement(ref _requests);
        }
    }

    private static string? HeaderOf(HttpResponseMessage response, string name)
        => response.Headers.TryGetValues(name, out IEnumerable<string>? values) ? values.First() : null;

    private async Task<ApiError?> TryEndpointsAsync(ForwardedRequest request, CancellationToken deadline)
    {
        ApiError? explained = null;
        int first = Volatile.Read(ref _preferred);
        for (int tried = 0; tried < endpoints.Count && !deadline.IsCancellationRequested; tried++)
        {
            int at = (first + tried) % endpoints.Count;
            using ForwardedContent body = request.CreateBody();
            using HttpRequestMessage message =
                ForwardingCodec.Wrap(GrpcChannels.UriOf(endpoints[at], tls), request.Head, body);
            ApiError? rejection;
            bool wasSent;
            try
            {
                (HttpResponseMessage? response, string? tlsFault) = await CallAsync(message, deadline);
                using (response)
                {
                    if (response is not null && HeaderOf(response, "x-amzn-RequestId") is not null)
                    {
                        return await request.RelayAsync(response);
                    }

                    rejection = response is null ? null : RejectionOf(response);
                    explained ??= rejection ?? (tlsFault is null ? null : Failed(tlsFault));
                }
            }
            finally
            {
                wasSent = await body.StopAsync();
            }

            Interlocked.CompareExchange(ref _preferred, (at + 1) % endpoints.Count, at);
            if (wasSent && rejection is null)
            {
                return request.IsRead ? Failed("no response arrived") : ApiErrors.ForwardOutcomeUnknown(region.Name);
            }

            if (wasSent && body.IsStreamed)
            {
                break;
            }
        }

        return explained ?? Failed(Unreachable);
    }

    private async Task<(HttpResponseMessage? Response, string? TlsFault)> CallAsync(
        HttpRequestMessage message, CancellationToken deadline)
    {
        try
        {
            return (await _client.SendAsync(message, deadline), null);
        }
        catch (Exception e) when (
            e is HttpRequestException or IOException or OperationCanceledException or ObjectDisposedException)
        {
            return (null, GrpcChannels.FindTlsFault(e));
        }
    }

    /// <returns>Null unless the response proves that nothing was executed. A load balancer's error does not.</returns>
    private ApiError? RejectionOf(HttpResponseMessage response)
        => !Enum.TryParse(HeaderOf(response, "grpc-status"), out StatusCode status) ? null : status switch
        {
            StatusCode.Unimplemented => Failed("its node lacks the replicator role"),
            StatusCode.PermissionDenied => ApiErrors.ForwardRejected(
                region.Name, Uri.UnescapeDataString(HeaderOf(response, "grpc-message") ?? "permission denied")),
            _ => null,
        };

    private ApiError Failed(string reason) => ApiErrors.ForwardFailed(region.Name, reason);
}

/// <param name="IsRead">The operation changes nothing.</param>
/// <param name="RelayAsync">Passes the region's response to the caller, or returns an error in its place.</param>
internal sealed record ForwardedRequest(
    ForwardedHead Head, Func<ForwardedContent> CreateBody, bool IsRead,
    Func<HttpResponseMessage, Task<ApiError?>> RelayAsync);
