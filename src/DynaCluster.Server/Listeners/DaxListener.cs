using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using DynaCluster.Consensus.Ports;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Cluster;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Dax;
using DynaCluster.Router.Http;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;
using DynaCluster.Server.Options;
using DynaCluster.Telemetry.Metrics;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace DynaCluster.Server.Listeners;

/// <summary>The listener of the DAX protocol. Clients connect to every node that one of them lists.</summary>
public sealed class DaxListener(ServerOptions options, ClusterNode node) : IAsyncDisposable
{
    /// <summary>How long a stopping node still serves its DAX clients, which ask for the nodes every 4 s.</summary>
    private static readonly TimeSpan s_daxLeaveDuration = TimeSpan.FromSeconds(6);

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(100);

    private readonly Meter _meter = new("DynaCluster.Server");
    private ReservedPort? _port;
    private DaxEndpoint? _endpoint;
    private WebApplication? _host;
    private volatile bool _keepsConnections;

    /// <returns>The URL for clients.</returns>
    /// <exception cref="StartRefusedException">The port is in use, or the node's address is unknown.</exception>
    public async Task<string> StartAsync(
        RouterContext router, OperationTable operations, Gatekeeper gate, ILoggerFactory logging,
        Func<string, SslServerAuthenticationOptions>? tls)
    {
        ReservedPort port = _port = ReservedPort.Take(options.GrpcBind, options.DaxPort, 0, OptionTable.DaxPort.Name);
        IPEndPoint address = options.DaxAdvertise ?? new(await FindAddressAsync(), port.EndPoint.Port);
        DaxEndpoint endpoint = _endpoint = new(router, operations)
        {
            Gate = gate,
            Self = new DaxNode(node.Identity.Node, address, options.Zone),
            FindNodesAsync = FindNodesAsync,
        };
        _meter.Observe(MetricList.DaxConnections, () => endpoint.Connections);
        _meter.Observe(MetricList.DaxMalformed, () => endpoint.Malformed);
        WebApplicationBuilder builder = HttpHost.CreateBuilder(
            port.EndPoint, logging, tls, extend: listen => listen.Use(_ => one => ServeAsync(endpoint, one)));
        port.GiveTo(builder);
        _host = builder.Build();
        _host.Services.GetRequiredService<ConnectionTurnover>().KeepsOldest = true; // hazard D20
        await HttpHost.StartAsync(_host, port.EndPoint, OptionTable.DaxPort.Name);
        node.Dax.OwnAddress = address.ToString();
        return $"{(tls is null ? "dax" : "daxs")}://{address}";
    }

    /// <summary>Serves clients until they disconnect, because a JavaScript client's request hangs on a connection that
    /// the server has closed (hazard D20). They disconnect once the node has left the endpoint list. The last node
    /// cannot leave it, so it rejects new connections instead, which fails their next health check.</summary>
    public async Task LeaveAsync()
    {
        node.Dax.OwnAddress = "";
        if (_endpoint is not { Connections: > 0 } || _host is null || options.IsEphemeral)
        {
            return;
        }

        using CancellationTokenSource late = new(s_daxLeaveDuration, TimeProvider.System);
        if ((await node.Dax.FindAsync()).All(other => other.Node == node.Identity.Node))
        {
            _keepsConnections = true;
            await _host.StopAsync(late.Token);
        }

        while (_endpoint.Connections > 0 && !late.IsCancellationRequested)
        {
            await Task.Delay(s_poll, TimeProvider.System);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await HttpHost.StopAsync(_host);
        _port?.Dispose();
        _meter.Dispose();
    }

    private async Task ServeAsync(DaxEndpoint endpoint, ConnectionContext connection)
    {
        DefaultHttpContext peer = new();
        peer.Connection.RemoteIpAddress = (connection.RemoteEndPoint as IPEndPoint)?.Address;
        peer.Connection.LocalIpAddress = (connection.LocalEndPoint as IPEndPoint)?.Address;
        peer.Features.Set(connection.Features.Get<ITlsHandshakeFeature>());
        using CancellationTokenSource closing = new();
        await using CancellationTokenRegistration requested = connection.Features
            .Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested
            .Register(() => closing.CancelAfter(_keepsConnections ? Timeout.Infinite : 0)) ?? default;
        await endpoint.ServeAsync(
            new DaxConnection(connection.Transport, peer)
            {
                Left = connection.ConnectionClosed,
                IsConfidential = TlsListener.IsConfidential(peer),
                Refusal = options.TakesClearText || TlsListener.IsEncrypted(peer) ? null : ApiErrors.DaxTlsRequired,
            },
            closing.Token);
    }

    private async Task<IReadOnlyList<DaxNode>> FindNodesAsync() =>
    [
        .. (await node.Dax.FindAsync()).Where(static one => !one.NotReady).Select(one => new DaxNode(
            one.Node, IPEndPoint.Parse(one.DaxAddress), node.Host.Catalog.Current.Nodes[one.Node].Zone)),
    ];

    /// <summary>Clients accept only IP addresses, and some of them only IPv4.</summary>
    private async Task<IPAddress> FindAddressAsync()
    {
        if (options.Advertise is null && Loopback.InPlaceOfAny(options.GrpcBind).Equals(options.GrpcBind))
        {
            return options.GrpcBind;
        }

        try
        {
            return (await Dns.GetHostAddressesAsync(options.GrpcHost))
                .MinBy(static one => one.AddressFamily != AddressFamily.InterNetwork)
                ?? throw new SocketException((int)SocketError.HostNotFound);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            throw StartRefusedException.CannotStart(
                $"Cannot find the IP address of {options.GrpcHost} for DAX clients: {e.Message}{Environment.NewLine}"
                + $"Specify it with --{OptionTable.DaxAdvertise.Name} IP:PORT.");
        }
    }
}
