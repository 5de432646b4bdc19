using static DynaCluster.Telemetry.Metrics.MetricKind;

namespace DynaCluster.Telemetry.Metrics;

/// <summary>The part of <see cref="MetricList"/> that describes how long changes are kept.</summary>
public static class StreamMetricList
{
    public static IReadOnlyList<MetricDefinition> All => [EarlyTrims, BlockedGroups];

    public static MetricDefinition BlockedGroups { get; } = new(
        Gauge, "dynacluster.changes.blocked_groups", "{group}",
        "Groups that this node leads and that reject a table's writes, because disk space is low and they keep its "
            + "changes for a consumer: journal, kinesis or stream.",
        "table", "consumer");

    public static MetricDefinition EarlyTrims { get; } = new(
        Counter, "dynacluster.stream.early_trims", "{trim}",
        "Times that this node has deleted stream records before the end of their table's retention, because an "
            + "operator has discarded them.")
    {
        IsObserved = true,
    };
}
