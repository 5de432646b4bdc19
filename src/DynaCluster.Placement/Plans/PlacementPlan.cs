using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Plans;

/// <summary>
/// Plans replica placement. A group has one replica while the storage nodes span fewer than three zones, and otherwise
/// three, each in a different zone. Repairs come first, then the moves of <see cref="MovePlan"/>. The plan is a pure
/// function of the catalog and the nodes' reports, so another node can continue it.
/// </summary>
public static class PlacementPlan
{
    public const int Replicas = 3;

    /// <summary>The next group to place, and where; null if none should or can move now.</summary>
    /// <param name="statuses">The reports of the reachable storage nodes; null to assume equal, healthy nodes.</param>
    /// <param name="resting">The replicas that have moved recently, which balancing leaves alone.</param>
    public static PlaceGroupChange? Next(
        CatalogSnapshot catalog, IReadOnlyList<NodeStatus>? statuses = null,
        ICollection<(uint Group, ulong Node)>? resting = null)
    {
        ClusterLoad load = new(catalog, statuses);
        return NextRepair(load) ?? new MovePlan(load, resting ?? []).Next();
    }

    /// <summary>The next voter that has lost acknowledged entries, in a group whose other voters can do without it.
    /// </summary>
    public static RenewReplicaChange? NextRenewal(ClusterLoad load) => (
        from placement in load.Catalog.Placements.Values
        from forgetful in load.ReplicasOf(placement.Group).SelectMany(static one => one.State.ForgetfulVoters)
        from replica in placement.Replicas
        where replica.Replica == forgetful && placement.Replicas.Count >= Replicas
            && load.IsSteady(placement, except: replica.Node) && load.Catalog.Reaches(NodeDefinition.RepairLevel)
        orderby placement.Group
        select new RenewReplicaChange { Group = placement.Group, Epoch = placement.Epoch, Replica = forgetful })
        .FirstOrDefault();

    /// <summary>The next group that lacks a replica and can get one.</summary>
    public static PlaceGroupChange? NextRepair(ClusterLoad load) => load.Catalog.Placements.Values
        .Where(placement => NodeRules.IsPlaceable(placement, load.Catalog.Nodes.GetValueOrDefault))
        .OrderBy(static placement => placement.Group).Select(placement => Repair(placement, load))
        .FirstOrDefault(static change => change is not null);

    /// <summary>Replaces lost nodes and grows to three, as far as there are nodes for it.</summary>
    private static PlaceGroupChange? Repair(GroupPlacement placement, ClusterLoad load)
    {
        PlacedReplica[] staying = [.. placement.Replicas.Where(static replica => !replica.Leaving)];
        List<NodeDefinition> kept = [.. staying.Select(replica => load.Catalog.Nodes[replica.Node])
            .Where(node => !IsLost(node, placement, load)).OrderBy(static node => node.Id)];
        List<NodeDefinition> wanted = [.. kept];
        while (wanted.Count < Replicas && Candidate(placement, wanted, load) is { } candidate)
        {
            wanted.Add(candidate);
        }

        bool grows = wanted.Count == Replicas && wanted.Count > kept.Count;
        bool replacesAll = staying.Length == 1 && kept.Count == 0 && wanted.Count > 0;
        if (!grows && !replacesAll)
        {
            return null; // with only two nodes a group stays as it is, because two voters tolerate no failure either
        }

        PlaceGroupChange change = new() { Group = placement.Group, Epoch = placement.Epoch };
        change.Nodes.Add(wanted.Take(grows ? Replicas : 1).Select(static node => node.Id));
        return change;
    }

    /// <summary>A drain waits for a steady group, which it never becomes while it moves to an unreachable node.
    /// </summary>
    private static bool IsLost(NodeDefinition node, GroupPlacement placement, ClusterLoad load)
        => node is not { State: NodeState.Active, Storage: true, Evacuation: not Evacuation.Away }
            || (node.Evacuation == Evacuation.Draining && !load.IsUp(node.Id)
                && load.LeaderOf(placement.Group) is not null && !load.IsSteady(placement, except: node.Id));

    /// <summary>The emptiest node in a zone that has no replica yet. A replica that was to leave stays if no other
    /// node can take its place.</summary>
    private static NodeDefinition? Candidate(GroupPlacement placement, List<NodeDefinition> taken, ClusterLoad load)
        => load.Nodes.Where(node => node.TakesReplicas && taken.TrueForAll(other => other.Zone != node.Zone))
            .Where(node => MayReceive(node.Id, placement, load))
            .OrderByDescending(node => load.IsUp(node.Id))
            .ThenBy(node => placement.Replicas.Any(replica => replica.Node == node.Id))
            .ThenByDescending(node => load.CanTake(node.Id, placement.Group))
            .ThenBy(node => load.FullnessOf(node.Id, placement.Group, 1)).FirstOrDefault();

    /// <summary>A repair that no operator has requested must not overfill a healthy node.</summary>
    private static bool MayReceive(ulong node, GroupPlacement placement, ClusterLoad load)
        => load.CanTake(node, placement.Group) || placement.Replicas.Any(replica => replica.Node == node)
            || !placement.Replicas.Any(replica
                => load.Catalog.Nodes[replica.Node] is { State: NodeState.Active, Evacuation: Evacuation.Away });
}
