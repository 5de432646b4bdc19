using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace DynaCluster.Replication.Links;

/// <summary>
/// A gRPC channel to another region. It keeps using the replicator that responded last and fails over to the others if
/// that one fails. Thread-safe.
/// </summary>
public sealed class RegionClient : IRegionChannel, IDisposable
{
    /// <summary>How long the sender of a shipment waits for the response. This outlasts the delivery.</summary>
    internal static readonly TimeSpan DeliveryAnswerDuration = TimeSpan.FromSeconds(12);

    /// <summary>Selects gzip for large requests. The other region decides how to compress its responses.</summary>
    private static readonly Metadata s_headers = new() { { "grpc-internal-encoding-request", "gzip" } };

    private readonly Dictionary<string, GrpcChannel> _channels;
    private readonly Regions.RegionsClient[] _clients;
    private readonly string[] _endpoints;
    private readonly TimeProvider _time;
    private int _currentEndpoint;

    /// <param name="endpoints">The gRPC addresses (host:port) of the region's replicators, in the order in which they
    /// are tried. There must be at least one, and an address may be repeated.</param>
    public RegionClient(IEnumerable<string> endpoints, TimeProvider time, ChannelTls? tls = null)
    {
        _endpoints = [.. endpoints];
        _channels = _endpoints.Distinct().ToDictionary(static endpoint => endpoint, endpoint => Open(endpoint, tls));
        _clients = [.. _endpoints.Select(endpoint => new Regions.RegionsClient(_channels[endpoint]))];
        _time = time;
    }

    /// <summary>Introduces this region, or only requests the other region's definition.</summary>
    /// <exception cref="RegionUnreachableException">No replicator responded in time.</exception>
    public ValueTask<RegionHelloResponse> HelloAsync(RegionHello request, CancellationToken token)
        => CallAsync(
            static (region, message, options) => region.HelloAsync(message, options), request,
            Limits.RegionAnswerDuration * (request.ProbedCluster.Length > 0 ? 2 : 1), // a probe makes a second call
            token);

    public ValueTask<DeliveryResponse> DeliverAsync(DeliveryRequest request, CancellationToken token)
        => CallAsync(
            static (region, message, options) => region.DeliverAsync(message, options), request,
            DeliveryAnswerDuration, token);

    public ValueTask<SyncResponse> SyncAsync(SyncRequest request, CancellationToken token)
        => CallAsync(
            static (region, message, options) => region.SyncAsync(message, options), request,
            Limits.RegionAnswerDuration, token);

    public ValueTask<ClaimsResponse> AskClaimsAsync(ClaimsRequest request, CancellationToken token)
        => CallAsync(
            static (region, message, options) => region.ClaimsAsync(message, options), request,
            Limits.RegionAnswerDuration, token);

    public ValueTask<RegionDigestResponse> DigestAsync(RegionDigestRequest request, CancellationToken token)
        => CallAsync(
            static (region, message, options) => region.DigestAsync(message, options), request,
            Limits.RegionReadDuration, token);

    public ValueTask<RegionVersionsResponse> ListVersionsAsync(RegionVersionsRequest request, CancellationToken token)
        => CallAsync(
            static (region, message, options) => region.VersionsAsync(message, options), request,
            Limits.RegionReadDuration, token);

    public async ValueTask<GatewayResponse> CallGatewayAsync(
        GatewayRequest request, TimeSpan timeout, CancellationToken token)
    {
        using CancellationTokenSource deadline = new(timeout, _time);
        using CancellationTokenSource linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, token);
        try
        {
            return await _clients[0].CallGatewayAsync(
                request, new CallOptions(s_headers, null, linked.Token, MessageCompression.Of(request)));
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            token.ThrowIfCancellationRequested();
            return new() { Error = new() { Fate = WasNotServed(e) ? RequestFate.NotApplied : RequestFate.Unknown } };
        }
    }

    /// <returns>The policy and tags of the region's replica; null if it has none, or does not respond.</returns>
    public async Task<AccessRecord?> FindReplicaPolicyAsync(ReplicaPolicyRequest request, CancellationToken token)
    {
        try
        {
            return (await CallAsync(
                static (region, message, options) => region.ReplicaPolicyAsync(message, options), request,
                Limits.RegionAnswerDuration / 2, token)).Replica; // a client is waiting
        }
        catch (RegionUnreachableException)
        {
            return null;
        }
    }

    public void Dispose()
    {
        foreach (GrpcChannel channel in _channels.Values)
        {
            channel.Dispose();
        }
    }

    /// <summary>Only a failure to connect, or a rejection of the caller, proves that (hazard G2).</summary>
    private static bool WasNotServed(Exception failure) => failure
        is RpcException { StatusCode: StatusCode.PermissionDenied or StatusCode.Unimplemented }
        or RpcException { Status: { StatusCode: StatusCode.Unavailable, Detail: "Error connecting to subchannel." } }
        or RpcException
        {
            Status.DebugException: HttpRequestException
            {
                HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
                    or HttpRequestError.SecureConnectionError,
            },
        };

    private static GrpcChannel Open(string endpoint, ChannelTls? tls) => GrpcChannels.Open(
        endpoint,
        new ChannelSettings
        {
            ConnectDuration = Limits.LinkConnectDuration,
            PingDelay = Limits.LinkPingDelay,
            PingDuration = Limits.LinkPingDuration,
            WindowBytes = Limits.LinkWindowBytes,
            ReceiveBytesMax = Limits.GrpcMessageBytesMax,
            SendBytesMax = Limits.GrpcMessageBytesMax,
            HasManyCalls = true,
            Tls = tls,
        });

    /// <summary>Sends a request, and retries it on the next endpoint if one fails. All calls are idempotent.</summary>
    private async ValueTask<TResponse> CallAsync<TRequest, TResponse>(
        Func<Regions.RegionsClient, TRequest, CallOptions, AsyncUnaryCall<TResponse>> call, TRequest request,
        TimeSpan timeout, CancellationToken token)
        where TRequest : IMessage
    {
        WriteOptions? compression = MessageCompression.Of(request);
        using CancellationTokenSource deadline = new(timeout, _time);
        using CancellationTokenSource linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, token);
        int first = Volatile.Read(ref _currentEndpoint);

        // The first endpoint's error is reported too. It is more useful than that of the last endpoint, whose address
        // may not be valid from here.
        string firstError = "";
        for (int tried = 1; ; tried++)
        {
            int at = (first + tried - 1) % _clients.Length;
            try
            {
                TResponse response = await call(
                    _clients[at], request, new CallOptions(s_headers, null, linked.Token, compression));
                Volatile.Write(ref _currentEndpoint, at);
                return response;
            }
            catch (RpcException) when (token.IsCancellationRequested)
            {
                throw new OperationCanceledException(token);
            }
            catch (RpcException e) when (tried == _clients.Length || deadline.IsCancellationRequested
                || e.StatusCode == StatusCode.PermissionDenied)
            {
                Volatile.Write(ref _currentEndpoint, (at + 1) % _clients.Length);
                throw new RegionUnreachableException(
                    $"{(_endpoints[at] == _endpoints[0] ? "" : firstError)}{_endpoints[at]}: "
                        + ReasonOf(e, deadline, timeout), e);
            }
            catch (RpcException e)
            {
                // Continue with the next endpoint.
                firstError = at == 0 ? $"{_endpoints[0]}: {ReasonOf(e, deadline, timeout)}; " : firstError;
            }
            catch (ObjectDisposedException e)
            {
                throw new RegionUnreachableException("the region's endpoints have changed", e);
            }
        }
    }

    private static string ReasonOf(RpcException failure, CancellationTokenSource deadline, TimeSpan timeout)
    {
        if (deadline.IsCancellationRequested)
        {
            return $"no response within {timeout.TotalSeconds} s";
        }

        if (GrpcChannels.FindTlsFault(failure.Status.DebugException) is { } fault)
        {
            return $"{fault}; if that region has a different CA, run `dyna region invite` there and add it with the "
                + "invitation";
        }

        return failure.StatusCode switch
        {
            StatusCode.Unavailable => "no server is reachable at this address",
            StatusCode.Unimplemented => "the server does not have the replicator role",
            _ => failure.Status.Detail,
        };
    }
}
