using static DynaCluster.Telemetry.Metrics.MetricKind;

namespace DynaCluster.Telemetry.Metrics;

/// <summary>The part of <see cref="MetricList"/> that describes strongly consistent global tables.</summary>
public static class StrongMetricList
{
    public static IReadOnlyList<MetricDefinition> All => [StrongQuorum, StrongRegions, StrongLag];

    public static MetricDefinition StrongQuorum { get; } = new(
        Gauge, "dynacluster.strong.quorum", "",
        "1 if this node reaches a stretch cluster that has a quorum in two regions. Otherwise its strongly consistent "
            + "tables reject writes here.", "stretch");

    public static MetricDefinition StrongRegions { get; } = new(
        Gauge, "dynacluster.strong.regions", "{region}",
        "The regions in which a node of a stretch cluster responds, of three.", "stretch");

    public static MetricDefinition StrongLag { get; } = new(
        Gauge, "dynacluster.strong.lag", "s",
        "Age of the oldest write that a region's replica of a strongly consistent table lacks, as its owner reports "
            + "it. Only eventually consistent reads and streams are affected.", "table", "receiving_region");
}
