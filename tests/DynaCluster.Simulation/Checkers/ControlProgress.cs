using DynaCluster.Node.Splitting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Simulation.Checkers;

/// <summary>Finds work that the controller must finish once the faults have stopped. It decides what can finish with
/// its own rules, not with the controller's plans.</summary>
internal sealed class ControlProgress(SimulatedCluster cluster)
{
    private const int Replicas = 3;

    /// <returns>A task that nothing keeps from finishing, but that runs or was given up; null if there is none.
    /// </returns>
    public string? FindUnfinishedTask(CatalogSnapshot catalog)
    {
        if (catalog.Cluster.Tasks.FirstOrDefault(task => IsGivenUp(catalog, task)) is { } cancelled)
        {
            return $"the controller has given up the task {cancelled}";
        }

        NodeDefinition[] takers = [.. catalog.Nodes.Values.Where(static node => node.TakesReplicas)];
        bool hasZones = takers.DistinctBy(static node => node.Zone).Count() >= Math.Min(Replicas, cluster.Nodes.Count);
        return catalog.Cluster.Tasks.FirstOrDefault(task => task.State == ClusterTaskState.Running && hasZones
            && (task.Kind != ClusterTaskKind.Replace || CanReplace(catalog, task))) is { } running
            ? $"the task {running} has not finished"
            : null;
    }

    /// <summary>For a cluster in which no node is being emptied.</summary>
    /// <returns>A difference between the catalog, the groups and the nodes; null if there is none.</returns>
    public string? FindUnsettledGroup(CatalogSnapshot catalog)
    {
        if (cluster.Nodes.FirstOrDefault(static node => node.Serving is null) is { } down)
        {
            return $"node {down.Number} does not serve";
        }

        return cluster.Groups.Select(group => FindProblem(catalog, group) is { } text ? $"group {group} {text}" : null)
            .FirstOrDefault(static problem => problem is not null);
    }

    /// <summary>The administrator cancels only drains and replacements, which leaves no note. A repair ends when its
    /// node returns, a change of replicas with the next one, and any task when its node is removed.</summary>
    private static bool IsGivenUp(CatalogSnapshot catalog, ClusterTask task)
        => task.State == ClusterTaskState.Cancelled && task.Kind switch
        {
            ClusterTaskKind.Split => true,
            ClusterTaskKind.Repair or ClusterTaskKind.Replicas => false,
            _ => task.Note.Length > 0 && catalog.Nodes[task.Node].State != NodeState.Removed,
        };

    private static bool CanReplace(CatalogSnapshot catalog, ClusterTask task)
        => catalog.Nodes[task.Replacement] is { TakesReplicas: true } target
            && catalog.Placements.Values.Select(static group => group.Replicas.Where(static one => !one.Leaving))
                .Where(replicas => replicas.Any(one => one.Node == task.Node))
                .SelectMany(static replicas => replicas)
                .All(other => other.Node == task.Node || catalog.Nodes[other.Node].Zone != target.Zone);

    private string? FindProblem(CatalogSnapshot catalog, uint group)
    {
        if (catalog.Placements.GetValueOrDefault(group) is not { } placement)
        {
            return "is not in the catalog";
        }

        if (cluster.Serving.FirstOrDefault(life
            => !placement.Equals(life.Host!.Catalog.Stored.Placements.GetValueOrDefault(group))) is { } lags)
        {
            return $"has an outdated placement in the catalog of node {lags.Node}";
        }

        ulong[] placed = [.. placement.Replicas.Select(static one => one.Replica).Order()];
        (int wanted, int perZone) = catalog.Cluster.Replicas == 5 ? (5, 2) : (Replicas, 1);
        if (placed.Length != Math.Min(wanted, cluster.Nodes.Count)
            || placement.Replicas.CountBy(one => catalog.Nodes[one.Node].Zone).Any(zone => zone.Value > perZone))
        {
            return $"has the placement {placement}";
        }

        if (!placed.SequenceEqual(cluster.Watch.Voters.VotersOf(group)))
        {
            return $"has the voters {string.Join(' ', cluster.Watch.Voters.VotersOf(group))}, not {placement}";
        }

        ulong[] hosted = [.. cluster.Nodes.Select(node => node.ReplicaIdOf(group)).Where(static id => id != 0).Order()];
        if (!placed.SequenceEqual(hosted))
        {
            return $"has the replicas {string.Join(' ', hosted)} on disks, not {placement}";
        }

        return cluster.Copy(group)?.State.Get(ColumnFamily.Meta, SplitCleaner.SweepKey) is null
            ? null
            : "has not cleaned up after its split";
    }
}
