using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Plans;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// Whether each replica of this node has caught up once since the start, so that the next node may be stopped. Once
/// that is so it stays so: a group that loses its majority later must not take all nodes out of their load balancer.
/// Thread-safe.
/// </summary>
/// <param name="replicas">Those that the node has at the moment.</param>
internal sealed class CatchUpWatch(
    ulong node, CatalogView view, Func<IReadOnlyList<ReplicaStatus>> replicas, TimeProvider time,
    Action<Exception> failed)
    : Duty(failed)
{
    private readonly Lock _gate = new();
    private readonly HashSet<ulong> _caughtUp = [];
    private bool _isDone;

    /// <summary>The groups that are still waited for. The catalog must have been heard since the start.</summary>
    public IReadOnlyList<uint> FindAwaited()
    {
        lock (_gate)
        {
            if (_isDone)
            {
                return [];
            }

            CatalogSnapshot catalog = view.Current;
            _caughtUp.UnionWith(Current());
            List<uint> awaited = [.. Placed(catalog).Where(one => !_caughtUp.Contains(one.Replica))
                .Select(static one => one.Group)];

            // A node with an emptied disk has nothing yet that could be behind, while groups lack its copies.
            if (PlacementPlan.Next(catalog) is { } next && next.Nodes.Contains(node)
                && Placed(catalog).All(one => one.Group != next.Group))
            {
                awaited.Add(next.Group);
            }

            _isDone = awaited.Count == 0;
            return [.. awaited.Order()];
        }
    }

    /// <summary>How each replica that is placed here is right now.</summary>
    public IEnumerable<(uint Group, bool IsBehind)> Look()
    {
        HashSet<ulong> current = [.. Current()];
        return Placed(view.Current).Select(one => (one.Group, !current.Contains(one.Replica)));
    }

    protected override Task ActAsync()
        => Task.Delay(FindAwaited().Count > 0 ? Limits.TendingPause : Timeout.InfiniteTimeSpan, time, Stopping);

    private IEnumerable<ulong> Current() => replicas().Where(static one => one is { IsVoter: true, IsFresh: true })
        .Select(static one => one.Identity.Replica);

    private IEnumerable<(uint Group, ulong Replica)> Placed(CatalogSnapshot catalog)
        => from placement in catalog.Placements.Values
           from replica in placement.Replicas
           where replica.Node == node && !replica.Leaving
           select (placement.Group, replica.Replica);
}
