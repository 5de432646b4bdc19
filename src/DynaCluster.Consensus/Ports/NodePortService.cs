using System.Diagnostics.CodeAnalysis;
using DynaCluster.Consensus.Links;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace DynaCluster.Consensus.Ports;

/// <summary>A gRPC service of the node port.</summary>
/// <param name="Add">Registers the service's dependencies.</param>
/// <param name="Map">Maps its methods.</param>
public sealed record NodePortService(Action<IServiceCollection> Add, Action<IEndpointRouteBuilder> Map)
{
    /// <summary>The members that gRPC finds by reflection, which a native build must not trim.</summary>
    private const DynamicallyAccessedMemberTypes ReflectedMembers = DynamicallyAccessedMemberTypes.PublicConstructors
        | DynamicallyAccessedMemberTypes.PublicMethods | DynamicallyAccessedMemberTypes.NonPublicMethods;

    /// <summary>Each may reject any call to the port, also one to another service.</summary>
    public IReadOnlyList<Func<HttpContext, RequestDelegate, Task>> Gates { get; init; } = [];

    /// <summary>Set for Raft's service, which also takes direct links.</summary>
    internal PeerLinks? Links { get; init; }

    /// <typeparam name="TService">A class derived from the generated base. It is instantiated per call.</typeparam>
    /// <param name="part">The dependency that is injected into the service.</param>
    public static NodePortService Of<[DynamicallyAccessedMembers(ReflectedMembers)] TService>(object part)
        where TService : class
        => new(
            services => services.AddSingleton(part.GetType(), part),
            static routes => routes.MapGrpcService<TService>());
}
