using static DynaCluster.Telemetry.Metrics.MetricKind;

namespace DynaCluster.Telemetry.Metrics;

/// <summary>The part of <see cref="MetricList"/> that describes versions, invariants, recovery points, rewinds,
/// consistent indexes, web identities and connections.</summary>
public static class OperationMetricList
{
    public static IReadOnlyList<MetricDefinition> All
        =>
        [
            BuildInfo, RecoveryPointAge, RecoveryPointLimit, RewoundItems, TokenExchanges, KeyFetches, Patterns,
            EvictedPatterns, InvariantViolations, HttpHandovers, IncrementalBackups, DamagedBackups,
            ProxyProtocolRejections, NextStartBlocked, IndexWait, IndexWaitFailures, OtherRegionRequests,
            RequestMemory, RequestMemoryLimit,
        ];

    public static MetricDefinition OtherRegionRequests { get; } = new(
        Counter, "dynacluster.other_region_requests", "{request}",
        "Requests that were signed for another connected region, and not forwarded. The outcome is rejected or "
            + "accepted.", "region", "outcome");

    public static MetricDefinition BuildInfo { get; } = new(
        Gauge, "dynacluster.build.info", "{node}", "Always 1. The label has the version and the commit.", "version");

    public static MetricDefinition RecoveryPointAge { get; } = new(
        Gauge, "dynacluster.recovery.point_age", "s",
        "Age of the newest time to which the archive alone restores the table, or of the table if there is none. The "
            + "catalog's leader reports it, and sees a new backup within `--journal-interval`.", "table");

    public static MetricDefinition RecoveryPointLimit { get; } = new(
        Gauge, "dynacluster.recovery.point_age_limit", "s",
        "What that age should not exceed: six journal intervals and a minute with point-in-time recovery, two backup "
            + "intervals more with only a schedule, and otherwise 26 hours.", "table");

    public static MetricDefinition IncrementalBackups { get; } = new(
        Counter, "dynacluster.backups.scheduled", "{backup}",
        "Backups of incremental schedules that this node has completed. The content is full or incremental.", "content")
    {
        IsObserved = true,
    };

    public static MetricDefinition DamagedBackups { get; } = new(
        Gauge, "dynacluster.backups.damaged", "{backup}",
        "Available backups whose last verification, or that of their full backup, failed. Only the catalog's leader "
            + "counts them.");

    public static MetricDefinition RewoundItems { get; } = new(
        Counter, "dynacluster.rewind.restored", "{item}", "Items that this node's parts of rewinds have restored.")
    {
        IsObserved = true,
    };

    public static MetricDefinition IndexWait { get; } = new(
        Histogram, "dynacluster.index.wait", "s",
        "Time that writes to tables with consistent indexes have waited for their index entries after the commit.")
    {
        Buckets = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.1, 0.25, 1, 2.5],
    };

    public static MetricDefinition IndexWaitFailures { get; } = new(
        Counter, "dynacluster.index.wait_failures", "{write}",
        "Writes to tables with consistent indexes that needed an unavailable index group. The outcome is rejected "
            + "before the commit, or unknown after it.", "outcome")
    {
        IsObserved = true,
    };

    public static MetricDefinition TokenExchanges { get; } = new(
        Counter, "dynacluster.web_identity.exchanges", "{request}",
        "Web identity tokens that were checked. The outcome is ok, or the name of the error.", "outcome");

    public static MetricDefinition KeyFetches { get; } = new(
        Counter, "dynacluster.web_identity.fetches", "{request}",
        "Attempts to fetch a provider's signing keys. The outcome is ok or failed.", "provider", "outcome");

    public static MetricDefinition Patterns { get; } = new(
        Gauge, "dynacluster.patterns", "{pattern}", "The access patterns that this node keeps.");

    public static MetricDefinition EvictedPatterns { get; } = new(
        Counter, "dynacluster.patterns.evicted", "{pattern}",
        "Rare access patterns that this node has forgotten, because it had too many.");

    public static MetricDefinition HttpHandovers { get; } = new(
        Counter, "dynacluster.http.handovers", "{connection}",
        "Connections of the HTTP API that have sent something other than an SDK's usual request, such as a health "
            + "check or a chunked body. Their later requests take more CPU time.");

    public static MetricDefinition ProxyProtocolRejections { get; } = new(
        Counter, "dynacluster.proxy_protocol.rejections", "{connection}",
        "Connections to `--proxy-protocol-port` that were closed, because the sender is not listed or the header is "
            + "invalid.");

    public static MetricDefinition RequestMemory { get; } = new(
        Gauge, "dynacluster.request_memory.used", "By",
        "Memory that requests, queued writes, prepared transactions and unsent responses hold.");

    public static MetricDefinition RequestMemoryLimit { get; } = new(
        Gauge, "dynacluster.request_memory.limit", "By",
        "The use beyond which large requests wait or are rejected. Small and running requests may exceed it.");

    public static MetricDefinition NextStartBlocked { get; } = new(
        Gauge, "dynacluster.next_start.blocked", "{node}",
        "1 while a setting, certificate or key file would prevent the node's next start, otherwise 0.");

    public static MetricDefinition InvariantViolations { get; } = new(
        Counter, "dynacluster.invariant.violations", "{attempt}",
        "Attempts to destroy or hand over data that were stopped, because they would have violated an invariant.")
    {
        IsObserved = true,
    };
}
