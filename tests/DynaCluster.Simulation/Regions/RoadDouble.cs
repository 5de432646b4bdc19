using DynaCluster.Protocol;
using DynaCluster.Replication;

namespace DynaCluster.Simulation.Regions;

/// <summary>Passes every call on. A mutant overrides the call that it breaks.</summary>
internal abstract class RoadDouble(IRegionChannel road) : IRegionChannel
{
    public virtual ValueTask<DeliveryResponse> DeliverAsync(DeliveryRequest request, CancellationToken token)
        => road.DeliverAsync(request, token);

    public ValueTask<SyncResponse> SyncAsync(SyncRequest request, CancellationToken token)
        => road.SyncAsync(request, token);

    public ValueTask<ClaimsResponse> AskClaimsAsync(ClaimsRequest request, CancellationToken token)
        => road.AskClaimsAsync(request, token);

    public ValueTask<RegionDigestResponse> DigestAsync(RegionDigestRequest request, CancellationToken token)
        => road.DigestAsync(request, token);

    public ValueTask<RegionVersionsResponse> ListVersionsAsync(RegionVersionsRequest request, CancellationToken token)
        => road.ListVersionsAsync(request, token);

    public virtual ValueTask<GatewayResponse> CallGatewayAsync(
        GatewayRequest request, TimeSpan timeout, CancellationToken token)
        => road.CallGatewayAsync(request, timeout, token);
}
