using static DynaCluster.Telemetry.Metrics.MetricKind;

namespace DynaCluster.Telemetry.Metrics;

/// <summary>The metrics of Raft's links, and of the threads that serve them.</summary>
public static class LinkMetricList
{
    public static IReadOnlyList<MetricDefinition> All => [DirectLinks, GrpcLinks, LongestRound, BlockedLoops];

    public static MetricDefinition DirectLinks { get; } = new(
        Gauge, "dynacluster.raft.direct_links", "{link}", "Nodes to which this one sends Raft's frames directly.");

    public static MetricDefinition GrpcLinks { get; } = new(
        Gauge, "dynacluster.raft.grpc_links", "{link}",
        "Nodes to which this one sends Raft's frames over gRPC, which takes more CPU time: other "
            + "systems than Linux, and nodes behind a proxy that passes only HTTP or TLS.");

    public static MetricDefinition LongestRound { get; } = new(
        Gauge, "dynacluster.raft.longest_round", "s",
        "The longest time in the last one to two minutes for which a thread of Raft's direct links was too busy to "
            + "read. Values that stay above 0.1 s mean that the node is short of processors.");

    public static MetricDefinition BlockedLoops { get; } = new(
        Counter, "dynacluster.raft.blocked_loops", "{thread}",
        "Threads of Raft's direct links that were replaced, because they had waited for a store or a processor for "
            + "over 25 ms. A few are harmless. Syncs of the log do not count, because they have their own thread.")
    {
        IsObserved = true,
    };
}
