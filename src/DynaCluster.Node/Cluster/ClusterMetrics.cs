using System.Diagnostics.Metrics;
using DynaCluster.Node.Control;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Hosting;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Node.Cluster;

/// <summary>The gauges of a node's health and of its view of the cluster.</summary>
internal static class ClusterMetrics
{
    public static void Observe(ClusterMember member)
    {
        (NodeHost host, FitnessMonitor fitness) = (member.Host, member.Fitness);
        Meter meter = host.Metrics.Meter;
        meter.Observe(MetricList.ClockAhead, () => fitness.Clock.Ahead.TotalSeconds);
        meter.Observe(MetricList.ClockOffsetMax, () => host.Clock.OffsetMax.TotalSeconds);
        meter.Observe(MetricList.DeletionsPostponed, () => fitness.PostponesDeletions ? 1 : 0);
        meter.Observe(MetricList.DiskSlow, () => fitness.Speed.IsSlow ? 1 : 0);
        meter.Observe(MetricList.LinksFailed, () => fitness.Reach.FailedLinks.Count);
        meter.Observe(MetricList.Doubts, () => ClusterDoubts.Of(member.Guard.Doubt, host.Catalog.Current).Count());
        meter.Observe(MetricList.GroupsDegraded, () => CountDegraded(member));
        meter.Observe(MetricList.PeerSilent, () => fitness.Peers
            .Select(static peer => Instruments.Of(peer.IsSilent, peer.Address)));
        meter.Observe(MetricList.Leading, () => host.Catalog.Current.Placements.Keys
            .Select(group => Instruments.Of(host.Open.Leads(group), group)));
        meter.Observe(MetricList.ClusterTasks, () => ((bool[])[false, true]).Select(waits => Instruments.Of(
            TaskDriver.Running(host.Catalog.Current).Count(task => task.Note.Length > 0 == waits),
            waits ? "waiting" : "running")));
        meter.Observe(MetricList.ReplicaBehind, () => member.Readiness.Replicas()
            .Select(static replica => Instruments.Of(replica.IsBehind, replica.Group)));
        meter.Observe(MetricList.ReplicaDamaged, () => host.Replicas
            .Select(static one => Instruments.Of(one.Checks.Damage != ReplicaDamage.None, one.Identity.Group)));
    }

    private static int CountDegraded(ClusterMember member)
        => member.View.Leads(CatalogAuthority.Group) && member.Placement.Surveyed is { Count: > 0 } statuses
        ? DataSafety.Of(ClusterSurvey.Compose(member.Host.Catalog.Current, statuses)).Groups
            .Count(static group => !group.IsComplete)
        : 0;
}
