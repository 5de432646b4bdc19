using static DynaCluster.Telemetry.Metrics.MetricKind;

namespace DynaCluster.Telemetry.Metrics;

/// <summary>The part of <see cref="MetricList"/> that describes the retention of streams.</summary>
public static class StreamMetricList
{
    public static IReadOnlyList<MetricDefinition> All => [EarlyTrims];

    public static MetricDefinition EarlyTrims { get; } = new(
        Counter, "dynacluster.stream.early_trims", "{trim}",
        "Times that this node has deleted stream records before the end of their table's retention, because a disk "
            + "was low on space.")
    {
        IsObserved = true,
    };
}
