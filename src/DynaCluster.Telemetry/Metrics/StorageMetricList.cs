using static DynaCluster.Telemetry.Metrics.MetricKind;

namespace DynaCluster.Telemetry.Metrics;

/// <summary>The part of <see cref="MetricList"/> that describes deleted items and the row cache.</summary>
public static class StorageMetricList
{
    public static IReadOnlyList<MetricDefinition> All
        => [SkippedTombstones, RowCacheSize, RowCacheHits, RowCacheMisses];

    public static MetricDefinition SkippedTombstones { get; } = new(
        Counter, "dynacluster.store.skipped_tombstones", "{key}",
        "Deleted items and index entries that queries and scans have passed in long runs. It should not grow much "
            + "faster than the deletions.", "group")
    {
        IsObserved = true,
    };

    public static MetricDefinition RowCacheSize { get; } = new(
        Gauge, "dynacluster.row_cache.size", "By",
        "The memory that this node's row cache takes. It comes out of the block cache, up to half of it.");

    public static MetricDefinition RowCacheHits { get; } = new(
        Counter, "dynacluster.row_cache.hits", "{read}",
        "Reads of an item, or of a page of a Query, that the row cache has served. Writes read the item that they "
            + "replace.")
    {
        IsObserved = true,
    };

    public static MetricDefinition RowCacheMisses { get; } = new(
        Counter, "dynacluster.row_cache.misses", "{read}",
        "Such reads that went on to the block cache or the disk.")
    {
        IsObserved = true,
    };
}
