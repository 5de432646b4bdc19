using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Plans;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// Tracks readiness: every local replica has caught up once since startup, and the other nodes can reach this one. A
/// ready node may receive leaderships, and the next node may be stopped. Readiness is never revoked, because a group
/// that later loses its quorum must not take all nodes out of the load balancer. Thread-safe.
/// </summary>
/// <param name="replicas">Returns the node's current replicas.</param>
internal sealed class ReadinessMonitor(
    ulong node, CatalogView view, Func<IReadOnlyList<ReplicaStatus>> replicas, TimeProvider time,
    Action<Exception> failed)
    : BackgroundTask(failed)
{
    /// <summary>How long a caught-up node waits until all others can reach it: twice the DNS cache time of Kubernetes.
    /// A peer that still cannot reach it has a problem of its own.</summary>
    private static readonly TimeSpan s_unreachedPatience = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly HashSet<ulong> _caughtUp = [];
    private long? _caughtUpAt;
    private volatile bool _isReady;

    /// <summary>
    /// Whether a responding node cannot reach this one, for example because its DNS cache still has the old address.
    /// </summary>
    public required Func<bool> IsUnreached { get; init; }

    /// <summary>Whether the node was ready at the last check; false before the monitor starts.</summary>
    public bool IsReady => _isReady;

    /// <summary>
    /// Checks readiness. Call it only after the node has received a current catalog since it started.
    /// </summary>
    /// <returns>The reason why the node is not ready; null if it is ready.</returns>
    public string? WhyNotReady()
    {
        lock (_gate)
        {
            if (_isReady)
            {
                return null;
            }

            if (FindGroupsCatchingUp() is [_, ..] groups)
            {
                return $"catching up in the groups {string.Join(", ", groups.Order())}";
            }

            _caughtUpAt ??= time.GetTimestamp();
            _isReady = !IsUnreached() || time.GetElapsedTime(_caughtUpAt.Value) >= s_unreachedPatience;
            return _isReady ? null : "another node cannot reach this node yet";
        }
    }

    /// <summary>Reports whether each replica that the catalog places on this node is behind right now.</summary>
    public IEnumerable<(uint Group, bool IsBehind)> Replicas()
    {
        HashSet<ulong> current = [.. Current()];
        return Placed(view.Current).Select(one => (one.Group, !current.Contains(one.Replica)));
    }

    protected override Task ActAsync()
        => Task.Delay(WhyNotReady() is null ? Timeout.InfiniteTimeSpan : Limits.MaintenancePause, time, Stopping);

    private List<uint> FindGroupsCatchingUp()
    {
        CatalogSnapshot catalog = view.Current;
        _caughtUp.UnionWith(Current());
        List<uint> awaited =
            [.. Placed(catalog).Where(one => !_caughtUp.Contains(one.Replica)).Select(static one => one.Group)];

        // A node with a wiped disk has no replicas yet that could be behind, but groups still need it to host some.
        if (PlacementPlan.NextRepair(new ClusterLoad(catalog)) is { } next && next.Nodes.Contains(node)
            && Placed(catalog).All(one => one.Group != next.Group))
        {
            awaited.Add(next.Group);
        }

        return awaited;
    }

    private IEnumerable<ulong> Current() => replicas().Where(static one => one is { IsVoter: true, IsFresh: true })
        .Select(static one => one.Identity.Replica);

    private IEnumerable<(uint Group, ulong Replica)> Placed(CatalogSnapshot catalog)
        => from placement in catalog.Placements.Values
           from replica in placement.Replicas
           where replica.Node == node && !replica.Leaving
           select (placement.Group, replica.Replica);
}
