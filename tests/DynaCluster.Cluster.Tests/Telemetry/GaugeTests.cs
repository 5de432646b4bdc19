using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Processes;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Cluster.Tests.Telemetry;

public sealed class GaugeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>An exporter that repeated a gauge's last value would keep its alert up for good.</summary>
    [Fact(Explicit = true)]
    public async Task A_killed_node_is_silent_to_its_peer_until_it_is_removed()
    {
        int port = FreePorts.Take();
        await using RegionServer first = new("us-east-1", "--node-port", $"{port}");
        await using RegionServer second = new("us-east-1", "--zone", "b", "--join", $"127.0.0.1:{port}");
        await Task.WhenAll(first.StartAsync(), second.StartAsync());
        await ShowsAsync(first, "0");
        await second.KillAsync();
        await ShowsAsync(first, "1");
        using AdminClient admin = first.Operate();
        await admin.RemoveNodeAsync(2, true, Token);
        await ShowsAsync(first);
    }

    private static Task ShowsAsync(RegionServer server, params string[] values) => Eventually.IsSoAsync(
        $"{MetricList.PeerSilent} is [{string.Join(", ", values)}]",
        async () => (await server.ReadMetricsAsync(Token)).Split('\n')
            .Where(static line => line.StartsWith($"{MetricList.PeerSilent}", StringComparison.Ordinal))
            .Select(static line => line.Split(' ')[1]).SequenceEqual(values));
}
