using DynaCluster.Protocol;
using Grpc.Core;

namespace DynaCluster.Client.Admin;

// Capacity, usage, hot keys and access patterns. These methods throw AdminException if the node does not respond or the
// cluster rejects the request. If other nodes are unreachable, the response is incomplete and names them.
public sealed partial class AdminClient
{
    /// <summary>The node waits for all other nodes and for the groups' leaders, in several rounds.</summary>
    private static readonly TimeSpan s_capacityDuration = TimeSpan.FromMinutes(2);

    private CapacityAdmin.CapacityAdminClient Capacity => new(_channel);

    /// <summary>Returns the throughput mode, the tables' limits and their consumption in the last hour.</summary>
    /// <param name="table">If not null, only this table is reported, with its consumption by minute and its scaling
    /// activities.</param>
    public Task<CapacityStatusResponse> CapacityStatusAsync(string? table, CancellationToken token)
        => AskCapacityAsync(
            Capacity.CapacityStatusAsync, new CapacityStatusRequest { Table = table ?? "" },
            static response => response.Refusal, token);

    /// <summary>Sets whether this region's cluster enforces capacity limits. Idempotent.</summary>
    public Task SetThroughputModeAsync(ThroughputMode mode, CancellationToken token)
        => AskCapacityAsync(
            Capacity.SetThroughputModeAsync, new SetThroughputModeRequest { Mode = mode },
            static response => response.Refusal, token);

    /// <summary>Returns the requests, capacity units and stored bytes of this region in the last days.</summary>
    public Task<UsageResponse> UsageAsync(UsageRequest request, CancellationToken token)
        => AskCapacityAsync(Capacity.UsageAsync, request, static response => response.Refusal, token);

    /// <summary>Returns the keys with the most requests, estimated from samples.</summary>
    public Task<HotKeysResponse> HotKeysAsync(HotKeysRequest request, CancellationToken token)
        => AskCapacityAsync(Capacity.HotKeysAsync, request, static response => response.Refusal, token);

    /// <summary>Returns how the requests of the last hour were spread over the hash ring, by minute.</summary>
    /// <param name="table">If not null, only the requests to this table are counted.</param>
    public Task<HeatMapResponse> HeatMapAsync(string? table, CancellationToken token)
        => AskCapacityAsync(
            Capacity.HeatMapAsync, new HeatMapRequest { Table = table ?? "" }, static response => response.Refusal,
            token);

    /// <summary>Returns the requests of this region grouped by their shape, and advice on them.</summary>
    public Task<AccessPatternsResponse> AccessPatternsAsync(AccessPatternsRequest request, CancellationToken token)
        => AskCapacityAsync(Capacity.AccessPatternsAsync, request, static response => response.Refusal, token);

    /// <summary>Clears the access patterns on every node that responds.</summary>
    public Task<ResetPatternsResponse> ResetPatternsAsync(CancellationToken token) => AskCapacityAsync(
        Capacity.ResetPatternsAsync, new ResetPatternsRequest(), static response => response.Refusal, token);

    private async Task<TResponse> AskCapacityAsync<TRequest, TResponse>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TResponse>> call, TRequest request,
        Func<TResponse, string> refusalOf, CancellationToken token)
    {
        TResponse response = await AskAsync(call, request, s_capacityDuration, token);
        return refusalOf(response) is { Length: > 0 } refusal ? throw new AdminException(refusal) : response;
    }
}
