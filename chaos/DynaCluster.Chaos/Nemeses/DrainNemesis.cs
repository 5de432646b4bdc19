using DynaCluster.Chaos.Clusters;
using DynaCluster.Client.Admin;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Chaos.Nemeses;

/// <summary>Adds a spare node to a zone, drains the zone's node, and cancels that task. Then it drains and removes the
/// spare node, because the other nemeses expect a replica of every group on each node.</summary>
internal sealed class DrainNemesis() : TaskNemesis("drain")
{
    private const int Spare = 1;

    protected override async Task<string> ChangeAsync(
        Strike strike, NemesisField field, AdminClient admin, CancellationToken token)
    {
        ClusterOperator tasks = new(admin, token);
        NodeSetup drained = field.Cluster.Places[strike.Node], spare = field.Site.SpareFor(drained);
        await using LocalCluster joining = new([field.Cluster.Places[0], spare], field.Site.Folder);
        joining.Start(Spare);
        ulong added = await tasks.IdOfAsync(spare);

        // Until the spare node has checked the shared archive, a single node counts as its only holder.
        ClusterTask drain = new() { Kind = ClusterTaskKind.Drain, Node = await tasks.IdOfAsync(drained) };
        drain = await admin.BeginTaskAsync(new() { Task = drain, Force = field.Cluster.Count == 1 }, token);
        string kill = await CompleteAsync(drain, strike, field, tasks, token);
        await admin.CancelTaskAsync(drain.Id, token);
        await field.HoldAsync(strike.Hold, token); // balancing begins to move replicas back

        await tasks.DrainAsync(added);
        await joining.TerminateAsync(Spare);
        await admin.RemoveNodeAsync(added, token);
        Directory.Delete(spare.Data, recursive: true);
        return $"{drained.Name} to a spare node and back{kill}";
    }
}
