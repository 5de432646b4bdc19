using DynaCluster.Consensus.Ports;
using DynaCluster.Model;
using DynaCluster.Router.Grpc;
using DynaCluster.Router.Identity;
using DynaCluster.Server.Security;
using Google.Protobuf.Reflection;
using Grpc.AspNetCore.Server;
using Grpc.Reflection;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace DynaCluster.Server.Listeners;

/// <summary>The gRPC listener for applications and operators: HTTP/2, with server reflection.</summary>
public static class GrpcListener
{
    /// <summary>Concurrent calls on one connection to the gRPC API.</summary>
    public const int GrpcStreamsMax = 1_000;

    /// <summary>The flow control windows of the gRPC API, per connection and per call. They cover all shipments that
    /// another region has in flight, whatever the latency.</summary>
    private const int GrpcConnectionWindowBytes = Limits.ShipmentsInFlightMax * Limits.ShipmentBytesMax;
    private const int GrpcStreamWindowBytes = 2 * Limits.ShipmentBytesMax;

    public static WebApplication Build(
        ReservedPort port, ILoggerFactory logging, IReadOnlyList<GrpcListenerService> services, ServerSecrets secrets,
        CallGate gate, bool mapsOnFirstCall, SharedPort? shared = null)
    {
        WebApplicationBuilder builder = HttpHost.CreateBuilder(
            port.EndPoint, logging, secrets.ForRegions, HttpProtocols.Http2, shared is null ? null : shared.Serve);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.Http2.MaxStreamsPerConnection = GrpcStreamsMax;
            kestrel.Limits.Http2.InitialConnectionWindowSize = GrpcConnectionWindowBytes;
            kestrel.Limits.Http2.InitialStreamWindowSize = GrpcStreamWindowBytes;
        });
        port.GiveTo(builder);
        builder.Services.AddLogging();
        builder.Services.AddRoutingCore();
        builder.Services.AddGrpc(grpc =>
        {
            grpc.MaxReceiveMessageSize = Limits.GrpcMessageBytesMax;
            grpc.MaxSendMessageSize = Limits.GrpcMessageBytesMax;
        })
            .AddServiceOptions<ReflectionV1ServiceImpl>(LimitStream)
            .AddServiceOptions<ReflectionServiceImpl>(LimitStream);
        foreach (GrpcListenerService service in services)
        {
            service.Add(builder.Services);
        }
        // Created on first use, because the descriptors of all services are expensive to build.
        builder.Services.AddSingleton(
            _ => new ReflectionV1ServiceImpl([.. services.SelectMany(s => s.Descriptors())]));
        builder.Services.AddSingleton(_ => new ReflectionServiceImpl([.. services.SelectMany(s => s.Descriptors())]));
        WebApplication app = builder.Build();
        app.Use((context, next) => IsCall(context.Request) ? next(context) : RejectHttpApiAsync(context.Response));
        app.Use(gate.ServeAsync);
        if (gate.Memory is { } memory)
        {
            // Other regions limit their calls themselves, and replication must not wait for clients.
            LargeCalls calls = new(memory, InputFinder(services));
            app.Use((context, next) => Rights.Find(context.Request.Path.Value ?? "") is { IsByCertificate: true }
                ? next(context)
                : calls.ServeAsync(context, next));
        }

        HttpHost.FollowTraces(app);
        ServiceRoutes.Map(app, mapsOnFirstCall, routes =>
        {
            foreach (GrpcListenerService service in services)
            {
                service.Map(routes);
            }

            routes.MapGrpcService<ReflectionV1ServiceImpl>();
            routes.MapGrpcService<ReflectionServiceImpl>(); // some tools still use v1alpha
        });
        return app;
    }

    /// <summary>Only a call's first message is charged.</summary>
    private static void LimitStream(GrpcServiceOptions service)
        => service.MaxReceiveMessageSize = Limits.UncountedBytesMax;

    /// <summary>The descriptors are built when the first large message arrives.</summary>
    private static Func<string, MessageDescriptor?> InputFinder(IReadOnlyList<GrpcListenerService> services)
    {
        Lazy<Dictionary<string, MessageDescriptor>> inputs = new(() => services
            .SelectMany(static service => service.Descriptors()).SelectMany(static service => service.Methods)
            .ToDictionary(static method => $"/{method.Service.FullName}/{method.Name}", static one => one.InputType));
        return path => inputs.Value.GetValueOrDefault(path);
    }

    private static bool IsCall(HttpRequest request) => request.Path.Value == ForwardingReceiver.Path
        || request.ContentType?.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase) == true;

    /// <summary>A gRPC error has the status 200, which a client or a health check would take for a success.</summary>
    private static Task RejectHttpApiAsync(HttpResponse response)
    {
        response.StatusCode = StatusCodes.Status505HttpVersionNotsupported;
        response.ContentType = "text/plain";
        return response.WriteAsync("HTTP/2 is only for gRPC. Send this request to the HTTP port with HTTP/1.1.\n");
    }
}
