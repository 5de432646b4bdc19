using DynaCluster.Protocol;

namespace DynaCluster.Placement.Plans;

/// <summary>Decides when an unreachable node is replaced. It lives for one leadership of the catalog, so the time
/// starts again with each leader. Not thread-safe.</summary>
/// <param name="patience">Zero for never.</param>
public sealed class AbsencePlan(TimeSpan patience, TimeProvider time)
{
    private Dictionary<ulong, long> _missedSince = [];

    /// <returns>The node to replace; 0 if there is none.</returns>
    public ulong Next(ClusterLoad load)
    {
        ulong[] members = [.. load.Nodes.Where(node => node.TakesReplicas || load.GroupsOn(node.Id).Any())
            .Select(static node => node.Id)];
        ulong[] missed = [.. members.Where(node => !load.IsUp(node))];

        // More than a tenth is a failure of the network or of a zone, and that time does not count (hazard E28).
        _missedSince = patience == TimeSpan.Zero || missed.Length > Math.Max(1, members.Length / 10)
            ? []
            : missed.Where(node => load.Catalog.Nodes[node].TakesReplicas)
                .ToDictionary(static node => node, node => _missedSince.GetValueOrDefault(node, time.GetTimestamp()));
        return _missedSince.Keys.FirstOrDefault(node => time.GetElapsedTime(_missedSince[node]) >= patience
            && 2 * members.Count(other => Misses(load.StatusOf(other), node)) > members.Length
            && load.GroupsOn(node).All(group => load.LeaderOf(group.Group) is not null
                && MovePlan.TargetsOf(load, group, node).Any(load.IsUp)));
    }

    private bool Misses(NodeStatus? other, ulong node)
        => other?.UnreachableMs.GetValueOrDefault(node) >= patience.TotalMilliseconds;
}
