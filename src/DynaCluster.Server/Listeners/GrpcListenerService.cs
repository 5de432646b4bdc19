using DynaCluster.Capacity.Services;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Grpc;
using ServiceDescriptor = Google.Protobuf.Reflection.ServiceDescriptor;

namespace DynaCluster.Server.Listeners;

/// <summary>The gRPC services that one component of the server provides.</summary>
/// <param name="Descriptors">Their descriptors for server reflection, which are slow to build.</param>
/// <param name="Add">Registers their dependencies.</param>
/// <param name="Map">Maps their methods.</param>
public sealed record GrpcListenerService(
    Func<ServiceDescriptor[]> Descriptors, Action<IServiceCollection> Add, Action<IEndpointRouteBuilder> Map)
{
    /// <summary>Has no methods, but authorizes and audits those of the operator services.</summary>
    public static GrpcListenerService Of(OperatorInterceptor interceptor) => new(
        () => [],
        services => services.AddSingleton(interceptor)
            .AddGrpc(static options => options.Interceptors.Add<OperatorInterceptor>()),
        static _ => { });

    public static GrpcListenerService Of(CapacityService capacity) => new(
        () => [Protocol.CapacityAdmin.Descriptor],
        services => services.AddSingleton(capacity),
        static routes => routes.MapGrpcService<CapacityService>());

    public static GrpcListenerService Of(ForwardingReceiver receiver) => new(
        () => [], static _ => { },
        routes => routes.MapPost(ForwardingReceiver.Path, (RequestDelegate)receiver.ServeAsync));

    /// <summary>The operations of applications.</summary>
    public static GrpcListenerService Of(ItemsService items) => new(
        () => [Items.Descriptor],
        services =>
        {
            services.AddSingleton(items).AddSingleton(new MessageInterceptor(items));
            services.AddGrpc().AddServiceOptions<ItemsService>(
                static options => options.Interceptors.Add<MessageInterceptor>());
        },
        static routes => routes.MapGrpcService<ItemsService>());
}
