using static DynaCluster.Telemetry.Metrics.MetricKind;

namespace DynaCluster.Telemetry.Metrics;

/// <summary>The part of <see cref="MetricList"/> that describes the log, the stores and the row cache.</summary>
public static class StorageMetricList
{
    public static IReadOnlyList<MetricDefinition> All =>
    [
        LogRetained, TableFiles, OpenTableFilesLimit, CompactionPace, SkippedTombstones, RowCacheSize, RowCacheHits,
        RowCacheMisses,
    ];

    public static MetricDefinition LogRetained { get; } = new(
        Gauge, "dynacluster.log.retained", "By",
        "The entries in this node's log. It grows while a replica is away or is being copied.");

    public static MetricDefinition TableFiles { get; } = new(
        Gauge, "dynacluster.store.table_files", "{file}", "The files in which this node's stores keep their data.");

    public static MetricDefinition OpenTableFilesLimit { get; } = new(
        Gauge, "dynacluster.store.open_table_files_limit", "{file}",
        "How many of those files may be open. If there are more, some reads first open a file; raise the process's "
            + "limit of open files.");

    public static MetricDefinition CompactionPace { get; } = new(
        Gauge, "dynacluster.compaction.pace", "By",
        "The bytes per second to which flushes and compactions are limited; 0 at full speed.");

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
