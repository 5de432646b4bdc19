using System.Globalization;
using DynaCluster.Telemetry.Metrics;
using static DynaCluster.Telemetry.Metrics.MetricList;

namespace DynaCluster.Telemetry.Graphs;

/// <summary>The graphs of the dashboard and of the console, in the order in which they are shown.</summary>
public static class GraphList
{
    private const string Scope = "job=\"$job\", instance=~\"$instance\"";
    private const string Node = "instance";

    /// <summary>An event that has never occurred has no series, and is drawn as 0.</summary>
    private static string OrZero => $" or 0 * sum by ({Node}) ({Ready}{{{Scope}}})";

    public static IReadOnlyList<(string Title, IReadOnlyList<GraphDefinition> Graphs)> Sections { get; } =
    [
        ("Requests",
        [
            .. OfKind("Reads", "Read", RequestLabels.Reads),
            .. OfKind("Writes", "Write", RequestLabels.Writes),
            .. OfKind("PartiQL requests", "PartiQL", RequestLabels.Statements),
            OfOutcome("Rejected requests (4xx)", RequestLabels.Refused),
            OfOutcome("Throttled requests", RequestLabels.Throttled),
            OfOutcome("Failed requests (5xx)", RequestLabels.Failed),
            new("Throttled requests and items of batches", "/s", ThrottledRequests,
                RateOf(ThrottledRequests.ToString(), "", Node) + OrZero, Node)
            {
                AtNode = static interval => interval.RateOfRare(ThrottledRequests),
            },
        ]),
        ("Cluster",
        [
            Level("Ready", "", Ready, "sum"),
            Level("Unreachable nodes", "", PeerSilent, "sum"),
            new("Groups without a leader", "", Leading,
                $"sum by (job) (1 - max by (job, group) ({Leading}{{job=\"$job\"}}))", "job"),
            Level("Groups led", "", Leading, "sum"),
            Level("Lagging replicas", "", ReplicaBehind, "sum"),
            Level("Queued writes", "", Queue, "sum"),
        ]),
        ("Tables and regions",
        [
            Rate("Read capacity units", "/s", ReadUnits, "table"),
            Rate("Write capacity units", "/s", WriteUnits, "table"),
            Rate("Expired items", "/s", Expired, "table"),
            Level("GSI lag", "s", IndexLag, "max", "table, index"),
            new("Stream consumer lag, p99", "s", StreamLag, Quantile(0.99, StreamLag, "", "table"), "table"),
            Level("Oldest transaction lock", "s", OldestLock, "max"),
            Level("Replication lag", "s", RegionLag, "max", "table, receiving_region"),
            Level("Changes pending replication", "", RegionPending, "sum", "table, receiving_region"),
            new("Replication latency, p99", "ms", RegionLatency,
                Quantile(0.99, RegionLatency, "", "receiving_region"), "receiving_region"),
        ]),
        ("Machines",
        [
            Rate("CPU", "cores", Processor),
            In(1e6, Level("Memory", "MB", MetricList.Memory, "sum")),
            In(1e9, Level("Free disk space", "GB", DiskFree, "sum")),
            Rate("Log syncs", "/s", Syncs),
            In(1e6, Rate("Log write throughput", "MB/s", LogWritten)),
            Level("Log sync wait", "s", SyncWait, "max"),
            new("Clock offset", "s", ClockAhead, $"abs({ClockAhead}{{{Scope}}})", Node)
            {
                AtNode = static one => Math.Abs(one.ValuesOf(ClockAhead)[0]),
            },
            Rate("Access denied", "/s", AuthRefusals),
            In(86_400, Level("Certificate expires in", "days", CertificateExpires, "min")),
        ]),
    ];

    public static IEnumerable<GraphDefinition> All => Sections.SelectMany(static section => section.Graphs);

    private static GraphDefinition[] OfKind(string many, string one, string operations)
    {
        string filter = $", operation=~\"{operations}\"";
        GraphDefinition Latency(string name, double share) => new(
            $"{one} latency, {name}", "ms", Requests, "1000 * " + Quantile(share, Requests, filter, "operation"),
            "operation")
        {
            AtNode = interval => interval.RequestsOf(operations).Quantile(share),
        };
        return
        [
            new(many, "/s", Requests, RateOf($"{Requests}_count", filter, "operation"), "operation")
            {
                AtNode = interval => interval.RequestsOf(operations).Count / interval.Seconds,
            },
            Latency("median", 0.5),
            Latency("p99", 0.99),
        ];
    }

    private static GraphDefinition OfOutcome(string title, string outcome) => new(
        title, "/s", Requests,
        RateOf($"{Requests}_count", $", outcome=\"{outcome}\"", Node) + OrZero, Node)
    {
        AtNode = interval => interval.ErrorsOf(outcome) / interval.Seconds,
    };

    private static GraphDefinition Rate(string title, string unit, MetricDefinition counter, string lines = Node)
        => new(title, unit, counter, RateOf(counter.ToString(), "", lines), lines)
        {
            AtNode = counter.IsObserved ? interval => interval.RateOf(counter) : null,
        };

    /// <param name="aggregate">sum, max or min.</param>
    private static GraphDefinition Level(
        string title, string unit, MetricDefinition gauge, string aggregate, string lines = Node)
        => new(title, unit, gauge, $"{aggregate} by ({lines}) ({gauge}{{{Scope}}})", lines)
        {
            AtNode = interval => aggregate switch
            {
                "max" => interval.ValuesOf(gauge).Max(),
                "min" => interval.ValuesOf(gauge).Min(),
                _ => interval.ValuesOf(gauge).Sum(),
            },
        };

    /// <param name="units">Of the metric, which make one of the graph.</param>
    private static GraphDefinition In(double units, GraphDefinition graph) => graph with
    {
        Query = string.Create(CultureInfo.InvariantCulture, $"{graph.Query} / {units}"),
        AtNode = graph.AtNode is { } read ? interval => read(interval) / units : null,
    };

    private static string Quantile(double share, MetricDefinition histogram, string filter, string lines)
        => string.Create(
            CultureInfo.InvariantCulture,
            $"histogram_quantile({share}, {RateOf($"{histogram}_bucket", filter, "le, " + lines)})");

    private static string RateOf(string series, string filter, string lines)
        => $"sum by ({lines}) (rate({series}{{{Scope}{filter}}}[$__rate_interval]))";
}
