using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Placement.Plans;

/// <summary>Plans the change between three and five replicas. <see cref="PlacementPlan"/> adds the replicas.</summary>
public static class ResizePlan
{
    /// <summary>The groups that do not have exactly this number of voters yet.</summary>
    public static IEnumerable<GroupPlacement> Unfinished(ClusterLoad load, int target) => load.Catalog.Placements.Values
        .Where(group => group.Replicas.Count != target || group.Replicas.Any(static replica => replica.Leaving)
            || load.LeaderOf(group.Group)?.State is not { HasUncommittedVoters: false, Voters: var voters }
            || !group.WantedVoters().SetEquals(voters))
        .OrderBy(static group => group.Group);

    /// <returns>Why some group cannot get this number of replicas now; null if all can.</returns>
    public static string? FindObstacle(ClusterLoad load, int target)
        => (target == ZoneRule.Five ? FindLackOfNodes(load, target) : null)
            ?? Unfinished(load, target).Select(group => FindObstacle(load, group, target))
                .FirstOrDefault(static obstacle => obstacle is not null);

    /// <summary>Keeps three healthy voters in three zones. The fullest nodes give up their replicas.</summary>
    internal static PlaceGroupChange? Shrink(GroupPlacement group, ClusterLoad load)
        => load.Target == ZoneRule.Three && load.MembersOf(group).Length == ZoneRule.Five
            && FindUnhealthyVoter(load, group) is null && !load.IsSplitting(group.Group)
            && Keepers(load, group) is { Count: ZoneRule.Three } keepers
                ? PlacementPlan.ChangeOf(group, keepers)
                : null;

    private static string? FindObstacle(ClusterLoad load, GroupPlacement group, int target)
    {
        NodeDefinition[] members = load.MembersOf(group);
        if (members.Length > target)
        {
            return FindUnhealthyVoter(load, group) ?? (Keepers(load, group).Count < target
                ? $"the voters of group {group.Group} that are left span only two zones; add a node in a third zone"
                : null);
        }

        if (members.Length == target)
        {
            return members.Where(node => !load.IsUp(node.Id))
                .Select(static node => $"node {node.Id} is unreachable; start it, or remove it").FirstOrDefault();
        }

        IEnumerable<NodeDefinition> roomy =
            load.Nodes.Where(node => node.TakesReplicas && load.CanTake(node.Id, group.Group));
        return FindLackOfNodes(load, target) ?? (PlacementPlan.Fill(members, target, roomy).Count < target
            ? $"the nodes that could take group {group.Group} lack disk space or memory; enlarge them, or add a node"
            : null);
    }

    private static string? FindLackOfNodes(ClusterLoad load, int target)
    {
        int capacity = ZoneRule.Capacity(load.Nodes.Where(node => node.TakesReplicas && load.IsUp(node.Id)), target);
        string need = target == ZoneRule.Five
            ? "five replicas need five storage nodes, with at most two in a zone"
            : "three replicas need storage nodes in three zones";
        return capacity < target
            ? $"{need}, but the reachable nodes can hold only {capacity}; start or add nodes with `dyna node add`"
            : null;
    }

    /// <summary>A voter on a removed node does not count, because it will never be healthy again.</summary>
    private static string? FindUnhealthyVoter(ClusterLoad load, GroupPlacement group)
        => load.LeaderOf(group.Group) is null ? $"group {group.Group} has no leader; start its nodes"
            : load.FindUnhealthy(group.Group) ?? VotersOf(load, group)
                .Where(node => node.State == NodeState.Active
                    && load.ReplicasOf(group.Group).All(one => one.Node != node.Id))
                .Select(static node => $"node {node.Id} is unreachable; start it, or remove it").FirstOrDefault();

    private static List<NodeDefinition> Keepers(ClusterLoad load, GroupPlacement group) => PlacementPlan.Fill(
        [], ZoneRule.Three,
        VotersOf(load, group).Where(static node => node.State == NodeState.Active)
            .OrderByDescending(static node => node.TakesReplicas).ThenBy(node => load.FullnessOf(node.Id))
            .ThenByDescending(node => load.LeaderOf(group.Group)?.Node == node.Id));

    private static IEnumerable<NodeDefinition> VotersOf(ClusterLoad load, GroupPlacement placement)
        => from replica in placement.Replicas
           where !replica.Leaving && load.LeaderOf(placement.Group)?.State.Voters.Contains(replica.Replica) == true
           select load.Catalog.Nodes[replica.Node];
}
