using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;

namespace DynaCluster.Node.Control;

/// <summary>
/// Applies the catalog to this node: first the other nodes' addresses, then the set of local replicas.
/// </summary>
internal sealed class PlacementFollower(
    CatalogView view, NodeDirectory directory, ReplicaReconciler replicas, TimeProvider time, Action<Exception> failed)
    : BackgroundTask(failed)
{
    protected override async Task ActAsync()
    {
        Task replaced = view.Replaced;
        CatalogSnapshot now = view.Current;
        await directory.FollowAsync(now);
        if (now.Map is not null && replicas.MayChange)
        {
            await replicas.FollowAsync(now, Stopping);
        }

        await Task.WhenAny(replaced, time.PauseAsync(Limits.PlacementPause, Stopping).OnContext());
    }
}
