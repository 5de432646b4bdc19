using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Hosting;

namespace DynaCluster.Node.Cluster;

/// <summary>Compares the replicas of each group that this node leads, once in <see cref="Limits.ChecksPerComparison"/>
/// check intervals. A comparison without a verdict is repeated after a tenth of an interval.</summary>
internal sealed class ComparisonTask(
    NodeHost host, Func<NodeQueries> queries, TimeSpan checkInterval, TimeProvider time, Action<Exception> failed)
    : BackgroundTask(failed)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(5);

    private readonly Dictionary<uint, long> _triedAt = [];

    protected override async Task ActAsync()
    {
        await Task.Delay(s_pause, time, Stopping);
        foreach (ReplicaStatus replica in host.Replicas.Where(IsDue))
        {
            NodeQueries nodes = queries();
            if (nodes.Catalog.Placements.GetValueOrDefault(replica.Identity.Group) is { Replicas.Count: > 1 } group)
            {
                await new GroupComparison(nodes, group, time) { IsPaced = true }.CompareAsync(Stopping);
                _triedAt[group.Group] = time.GetTimestamp();
            }
        }
    }

    private bool IsDue(ReplicaStatus replica) => replica.IsServing
        && ReplicaChecker.IsDue(
            replica.Checks.ComparedAtMs, time.GetUtcNow().ToUnixTimeMilliseconds(),
            checkInterval * Limits.ChecksPerComparison)
        && (!_triedAt.TryGetValue(replica.Identity.Group, out long at) || time.GetElapsedTime(at) > checkInterval / 10);
}
