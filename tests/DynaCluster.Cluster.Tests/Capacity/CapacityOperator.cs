using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using Grpc.Net.Client;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>Calls the service CapacityAdmin of one node.</summary>
/// <param name="address">host:port, or a URL.</param>
internal sealed class CapacityOperator(string address) : IDisposable
{
    private readonly GrpcChannel _channel = GrpcChannels.Open(address.Split("//")[^1], new());

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private CapacityAdmin.CapacityAdminClient Service => new(_channel);

    public async Task<CapacityStatusResponse> StatusAsync(string table)
        => await Service.CapacityStatusAsync(new() { Table = table }, cancellationToken: Token);

    /// <returns>The reason for a rejection, or empty.</returns>
    public async Task<string> SetModeAsync(ThroughputMode mode)
        => (await Service.SetThroughputModeAsync(new() { Mode = mode }, cancellationToken: Token)).Refusal;

    public async Task<HotKeysResponse> HotKeysAsync(HotKeysRequest request)
        => await Service.HotKeysAsync(request, cancellationToken: Token);

    public async Task<HeatMapResponse> HeatMapAsync(string table)
        => await Service.HeatMapAsync(new() { Table = table }, cancellationToken: Token);

    /// <summary>Covers two days, because a test may run at midnight.</summary>
    public async Task<UsageResponse> TryUsageAsync(string table, UsageGrouping by = UsageGrouping.Table)
        => await Service.UsageAsync(new() { Table = table, Days = 2, By = by }, cancellationToken: Token);

    /// <summary>Returns the first report to which every node has contributed.</summary>
    public async Task<UsageRow[]> UsageAsync(string table, UsageGrouping by = UsageGrouping.Table)
    {
        UsageResponse usage = new();
        await Eventually.IsSoAsync("all nodes report their usage", async ()
            => (usage = await TryUsageAsync(table, by)) is { Refusal: "", UnreachableNodes: [] } ? null : $"{usage}");
        return [.. usage.Rows];
    }

    public void Dispose() => _channel.Dispose();
}
