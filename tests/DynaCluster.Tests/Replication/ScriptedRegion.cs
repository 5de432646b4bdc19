using DynaCluster.Protocol;
using DynaCluster.Replication;

namespace DynaCluster.Tests.Replication;

/// <summary>Another region that answers as the test says.</summary>
internal sealed class ScriptedRegion : IRegionChannel
{
    public Func<DeliveryRequest, DeliveryResponse> OnDeliver { get; set; }
        = static _ => new DeliveryResponse { Verdict = DeliveryVerdict.Taken };

    public Func<SyncRequest, SyncResponse> OnSync { get; set; } = static _ => new() { AcceptsPartial = true };

    public Func<RegionDigestRequest, RegionDigestResponse> OnDigest { get; set; }
        = static _ => new RegionDigestResponse { Refusal = "not asked for in this test" };

    public ValueTask<DeliveryResponse> DeliverAsync(DeliveryRequest request, CancellationToken token)
        => new(OnDeliver(request));

    public ValueTask<ClaimsResponse> AskClaimsAsync(ClaimsRequest request, CancellationToken token)
        => throw new RegionUnreachableException("it has no such method");

    public ValueTask<SyncResponse> SyncAsync(SyncRequest request, CancellationToken token) => new(OnSync(request));

    public ValueTask<RegionDigestResponse> DigestAsync(RegionDigestRequest request, CancellationToken token)
        => new(OnDigest(request));

    public Func<RegionVersionsRequest, RegionVersionsResponse> OnList { get; set; }
        = static _ => new RegionVersionsResponse { Refusal = "not asked for in this test" };

    public ValueTask<RegionVersionsResponse> ListVersionsAsync(RegionVersionsRequest request, CancellationToken token)
        => new(OnList(request));

    public Func<GatewayRequest, GatewayResponse> OnGateway { get; set; }
        = static _ => throw new NotSupportedException("The region owns no table.");

    public ValueTask<GatewayResponse> CallGatewayAsync(
        GatewayRequest request, TimeSpan timeout, CancellationToken token)
        => new(OnGateway(request));
}
