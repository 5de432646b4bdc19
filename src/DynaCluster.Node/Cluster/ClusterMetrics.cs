using System.Diagnostics.Metrics;
using DynaCluster.Node.Control;
using DynaCluster.Node.Hosting;
using DynaCluster.Node.Runs;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Node.Cluster;

/// <summary>The gauges of a node's health and of its view of the cluster.</summary>
internal sealed class ClusterMetrics
{
    private readonly NodeHost _host;
    private volatile IReadOnlyList<NodeStatus> _surveyed = [];

    public ClusterMetrics(
        NodeHost host, FitnessMonitor fitness, ReadinessMonitor readiness, Func<int> storesSetAside, RunGuard guard)
    {
        _host = host;
        Meter meter = host.Metrics.Meter;
        meter.Observe(MetricList.ClockAhead, () => fitness.Clock.Ahead.TotalSeconds);
        meter.Observe(MetricList.ClockOffsetMax, () => host.Clock.OffsetMax.TotalSeconds);
        meter.Observe(MetricList.DeletionsPostponed, () => fitness.PostponesDeletions ? 1 : 0);
        meter.Observe(MetricList.DiskSlow, () => fitness.Speed.IsSlow ? 1 : 0);
        meter.Observe(MetricList.LinksFailed, () => fitness.Reach.FailedLinks.Count);
        meter.Observe(MetricList.StoresSetAside, () => storesSetAside());
        meter.Observe(MetricList.Doubts, () => ClusterDoubts.Of(guard.Doubt, host.Catalog.Current).Count());
        meter.Observe(MetricList.GroupsDegraded, () => CountDegraded());
        meter.Observe(MetricList.PeerSilent, () => fitness.Peers
            .Select(static peer => Instruments.Of(peer.IsSilent, peer.Address)));
        meter.Observe(MetricList.Leading, () => host.Catalog.Current.Placements.Keys
            .Select(group => Instruments.Of(host.Leads(group), group)));
        meter.Observe(MetricList.ClusterTasks, () => ((bool[])[false, true]).Select(waits => Instruments.Of(
            TaskDriver.Running(host.Catalog.Current).Count(task => task.Note.Length > 0 == waits),
            waits ? "waiting" : "running")));
        meter.Observe(MetricList.ReplicaBehind, () => readiness.Replicas()
            .Select(static replica => Instruments.Of(replica.IsBehind, replica.Group)));
        meter.Observe(MetricList.ReplicaDamaged, () => host.Replicas
            .Select(static one => Instruments.Of(one.Checks.Damage != ReplicaDamage.None, one.Identity.Group)));
    }

    /// <summary>Receives the statuses that the catalog's leader collects.</summary>
    public void NoteSurvey(IReadOnlyList<NodeStatus> statuses) => _surveyed = statuses;

    private int CountDegraded() => _host.LeadsCatalog && _surveyed is { Count: > 0 } statuses
        ? DataSafety.Of(ClusterSurvey.Compose(_host.Catalog.Current, statuses)).Groups
            .Count(static group => !group.IsComplete)
        : 0;
}
