using static DynaCluster.Telemetry.Metrics.MetricKind;

namespace DynaCluster.Telemetry.Metrics;

/// <summary>The part of <see cref="MetricList"/> that describes the cost of deleted items.</summary>
public static class StorageMetricList
{
    public static IReadOnlyList<MetricDefinition> All => [SkippedTombstones];

    public static MetricDefinition SkippedTombstones { get; } = new(
        Counter, "dynacluster.store.skipped_tombstones", "{key}",
        "Deleted items and index entries that queries and scans have passed in long runs. It should not grow much "
            + "faster than the deletions.", "group")
    {
        IsObserved = true,
    };
}
