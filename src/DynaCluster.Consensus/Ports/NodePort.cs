using System.Net;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model;
using DynaCluster.Protocol.Security;
using Grpc.AspNetCore.Server.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Consensus.Ports;

/// <summary>
/// The port on which other nodes reach this node: HTTP/2 and direct links, with mutual TLS if it has certificates.
/// </summary>
public sealed class NodePort : IAsyncDisposable
{
    /// <summary>The largest message of any service on the node port: a full batch followed by the largest request.
    /// </summary>
    internal const int NodePortMessageBytesMax = 2 * Limits.FrameBytesMax;

    /// <summary>Connections from other nodes. Further connections are closed immediately.</summary>
    private const int NodePortConnectionsMax = 1_024;

    /// <summary>How long the node port's connections have to end once the port is being closed.</summary>
    private static readonly TimeSpan s_nodePortStopDuration = TimeSpan.FromSeconds(1);

    private readonly WebApplication _application;

    private NodePort(WebApplication application, IPEndPoint endPoint)
    {
        _application = application;
        EndPoint = endPoint;
    }

    /// <summary>The listening endpoint. If port 0 was requested, this has the port that was assigned.</summary>
    public IPEndPoint EndPoint { get; }

    /// <summary>Opens the port for the Raft links.</summary>
    /// <param name="address">The endpoint to listen on. A <see cref="BoundPort"/> stays bound after this listener
    /// closes.</param>
    /// <param name="snapshots">Serves snapshots to replicas that are new or too far behind; null to serve none.</param>
    /// <param name="more">Additional node-to-node services.</param>
    /// <exception cref="IOException">The address cannot be bound.</exception>
    public static Task<NodePort> OpenAsync(
        IPEndPoint address, PeerLinks links, ILoggerFactory logging, SnapshotStore? snapshots = null,
        params IReadOnlyList<NodePortService> more)
        => OpenAsync(address, logging, ServicesOf(links, snapshots, more), links.Certificates);

    /// <summary>Returns the Raft service, the given services and, if there is a store, the snapshot service.</summary>
    public static List<NodePortService> ServicesOf(
        PeerLinks links, SnapshotStore? snapshots, IReadOnlyList<NodePortService> more)
    {
        NodePortService peers = new(
            services => services.AddSingleton(links)
                .AddSingleton<IServiceMethodProvider<PeerService>, PeerServiceMethods>(),
            static routes => routes.MapGrpcService<PeerService>());
        List<NodePortService> services = [peers with { Links = links }, .. more];
        if (snapshots is not null)
        {
            services.Add(NodePortService.Of<SnapshotService>(snapshots));
        }

        return services;
    }

    /// <inheritdoc cref="OpenAsync(IPEndPoint, PeerLinks, ILoggerFactory, SnapshotStore?,
    /// IReadOnlyList{NodePortService})" path="/exception"/>
    public static async Task<NodePort> OpenAsync(
        IPEndPoint address, ILoggerFactory logging, IReadOnlyList<NodePortService> services,
        NodeCertificates? certificates = null, bool mapsOnFirstCall = false)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(logging).AddLogging();
        builder.Services.AddSingleton<IHostLifetime, NodePortLifetime>();
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = s_nodePortStopDuration);
        builder.Services.AddRoutingCore();
        builder.Services.AddGrpc(grpc =>
        {
            grpc.MaxReceiveMessageSize = NodePortMessageBytesMax;
            grpc.MaxSendMessageSize = null; // a copy of the catalog has no limit; the links bound their own messages
        });
        Func<HttpContext, RequestDelegate, Task>[] gates = [.. services.SelectMany(static one => one.Gates)];
        ILogger log = logging.CreateLogger<PeerService>();
        DirectListener? direct = services.FirstOrDefault(static one => one.Links?.IsDirect == true)?.Links is { } links
            ? new(links, certificates, gates, log)
            : null;
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => Configure(kestrel, address, certificates, direct));
        builder.Services.AddSingleton<IConnectionListenerFactory>(provider
            => new BoundPort.Transport(ActivatorUtilities.CreateInstance<SocketTransportFactory>(provider), log));
        builder.Services.Configure<SocketTransportOptions>(
            static transport => transport.CreateBoundListenSocket = static at => at is BoundPort bound
                ? bound.Socket
                : SocketTransportOptions.CreateDefaultBoundListenSocket(at));
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>, LinkMemory.Factory>(); // replaces Kestrel's pool
        foreach (NodePortService service in services)
        {
            service.Add(builder.Services);
        }

        WebApplication application = builder.Build();
        foreach (Func<HttpContext, RequestDelegate, Task> gate in gates)
        {
            application.Use(gate);
        }

        ServiceRoutes.Map(application, mapsOnFirstCall, routes => services.ToList().ForEach(one => one.Map(routes)));
        await application.StartAsync();
        string url = application.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!
            .Addresses.First(); // Kestrel always has it
        return new NodePort(application, new IPEndPoint(address.Address, new Uri(url).Port));
    }

    /// <summary>Closes the peers' streams immediately and stops listening.</summary>
    public async ValueTask DisposeAsync()
    {
        await _application.StopAsync();
        await _application.DisposeAsync();
    }

    private static void Configure(
        KestrelServerOptions kestrel, IPEndPoint address, NodeCertificates? certificates, DirectListener? direct)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxConcurrentConnections = NodePortConnectionsMax;
        kestrel.Limits.MinRequestBodyDataRate = null; // a stream may be idle indefinitely
        kestrel.Limits.MinResponseDataRate = null;
        kestrel.Limits.MaxRequestBodySize = null;
        kestrel.Limits.Http2.InitialConnectionWindowSize = Limits.LinkWindowBytes;
        kestrel.Limits.Http2.InitialStreamWindowSize = Limits.LinkWindowBytes;
        kestrel.Limits.Http2.KeepAlivePingDelay = Limits.LinkPingDelay;
        kestrel.Limits.Http2.KeepAlivePingTimeout = Limits.LinkPingDuration;
        kestrel.Listen(address, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            if (certificates is not null)
            {
                listen.Use(next => async connection =>
                {
                    await using CancellationTokenRegistration end = certificates.Withdrawn.Register(connection.Abort);
                    await next(connection);
                });
            }

            listen.Use(next => direct?.Precede(next) ?? next);
            if (certificates is not null)
            {
                TlsListener.Use(listen, _ => TlsListener.ForNodes(certificates), certificates.AllowsClearText);
            }
        });
    }
}
