using DynaCluster.Protocol;

namespace DynaCluster.Replication;

/// <summary>
/// A channel to the replicators of another region, which may be distant and unreachable for days. It is implemented
/// over gRPC and over the simulator's network. All calls but those of a gateway are idempotent and may be retried.
/// </summary>
public interface IRegionChannel
{
    /// <exception cref="RegionUnreachableException">No replicator of the region responded in time.</exception>
    ValueTask<DeliveryResponse> DeliverAsync(DeliveryRequest request, CancellationToken token);

    /// <inheritdoc cref="DeliverAsync" path="/exception"/>
    ValueTask<SyncResponse> SyncAsync(SyncRequest request, CancellationToken token);

    /// <inheritdoc cref="DeliverAsync" path="/exception"/>
    ValueTask<RegionDigestResponse> DigestAsync(RegionDigestRequest request, CancellationToken token);

    /// <inheritdoc cref="DeliverAsync" path="/exception"/>
    ValueTask<RegionVersionsResponse> ListVersionsAsync(RegionVersionsRequest request, CancellationToken token);

    /// <inheritdoc cref="DeliverAsync" path="/exception"/>
    ValueTask<ClaimsResponse> AskClaimsAsync(ClaimsRequest request, CancellationToken token);

    /// <summary>Sends the call once, to the first endpoint. Without a response, the error says whether the call may
    /// have arrived.</summary>
    ValueTask<GatewayResponse> CallGatewayAsync(GatewayRequest request, TimeSpan timeout, CancellationToken token);
}
