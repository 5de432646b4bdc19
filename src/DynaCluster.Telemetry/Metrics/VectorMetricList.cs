using static DynaCluster.Telemetry.Metrics.MetricKind;

namespace DynaCluster.Telemetry.Metrics;

/// <summary>The part of <see cref="MetricList"/> that describes vector indexes.</summary>
public static class VectorMetricList
{
    public static IReadOnlyList<MetricDefinition> All => [CodeCache, ScannedRows, SearchBytes, WriteBytes];

    public static MetricDefinition CodeCache { get; } = new(
        Gauge, "dynacluster.vector.codes", "By",
        "The memory that this node's codes of vectors take. It comes out of the block cache, up to half of it.");

    public static MetricDefinition ScannedRows { get; } = new(
        Counter, "dynacluster.vector.scanned", "{vector}",
        "Vectors that searches have compared, by their source: `codes` in memory, or stored `entries`, which take "
            + "about a hundred times as long.", "source");

    public static MetricDefinition SearchBytes { get; } = new(
        Counter, "dynacluster.vector.search", "By",
        "VectorSearchRequestBytes of the searches that this node has routed.", "table");

    public static MetricDefinition WriteBytes { get; } = new(
        Counter, "dynacluster.vector.write", "By",
        "VectorWriteRequestBytes of the writes that this node has routed or received from other regions.", "table");
}
