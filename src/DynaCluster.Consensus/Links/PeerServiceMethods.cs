using Grpc.AspNetCore.Server.Model;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// Registers the peer service's method with the gRPC server. Its messages count toward the links'
/// <see cref="RetainedBytes"/>.
/// </summary>
internal sealed class PeerServiceMethods(PeerLinks links) : IServiceMethodProvider<PeerService>
{
    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<PeerService> context)
        => context.AddDuplexStreamingMethod(
            PeerMethods.Exchange(links.Retained),
            [],
            static (service, requests, replies, call) => service.ExchangeAsync(requests, replies, call));
}
