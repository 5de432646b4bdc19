using System.Diagnostics.Metrics;
using DynaCluster.Protocol;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Replication.Telemetry;

/// <summary>
/// The replicator's metrics: DynamoDB's ReplicationLatency and PendingReplicationCount, by table and receiving region.
/// Each node counts only what it ships, so the sum over all nodes is the table's total.
/// </summary>
internal sealed class ReplicationMetrics : IDisposable
{
    public const string MeterName = "DynaCluster.Replication";

    private readonly Meter _meter = new(MeterName);
    private readonly Histogram<double> _latency;

    /// <param name="pending">Called each time the metrics are collected.</param>
    public ReplicationMetrics(Func<IEnumerable<PendingChanges>> pending)
    {
        _latency = _meter.Histogram(MetricList.RegionLatency);
        _meter.Observe(MetricList.RegionPending, () => pending()
            .Select(static one => Instruments.Of(one.Records, one.Table, one.Region)));
        _meter.Observe(MetricList.RegionLag, () => pending()
            .Select(static one => Instruments.Of(one.LagMs / 1000.0, one.Table, one.Region)));
    }

    /// <param name="milliseconds">The replication latency of the oldest change that was delivered.</param>
    public void Delivered(string table, string region, long milliseconds)
    {
        if (_latency.Enabled)
        {
            _latency.Record(milliseconds, Tags(table, region));
        }
    }

    /// <param name="clusters">The stretch clusters; one that is unreachable has no health.</param>
    public void ObserveStrongTables(
        Func<IEnumerable<(string Name, StretchHealth? Health)>> clusters, Func<IEnumerable<StrongTableReport>> tables)
    {
        _meter.Observe(StrongMetricList.StrongQuorum, () => clusters()
            .Select(static one => Instruments.Of(one.Health?.HasQuorum == true, one.Name)));
        _meter.Observe(StrongMetricList.StrongRegions, () => clusters()
            .Select(static one => Instruments.Of(one.Health?.ReachedZones.Count ?? 0, one.Name)));
        _meter.Observe(StrongMetricList.StrongLag, () =>
            from table in tables()
            from mirror in table.Mirrors
            where mirror.State != "unknown"
            select Instruments.Of(mirror.LagMs / 1000.0, table.Table, mirror.Region));
    }

    public void Dispose() => _meter.Dispose();

    private static KeyValuePair<string, object?>[] Tags(string table, string region)
        => [new("table", table), new("receiving_region", region)];
}

/// <param name="Region">Name of the region that has not yet received the changes.</param>
/// <param name="LagMs">Age of the oldest pending change.</param>
internal readonly record struct PendingChanges(string Table, string Region, long Records, long LagMs);
