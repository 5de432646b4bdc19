using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Placement.Plans;

/// <summary>
/// Plans replica placement. A group has one replica while the storage nodes span fewer than three zones, and otherwise
/// three or five, as the <see cref="ZoneRule"/> allows. Repairs and changes of size come first, then the moves of
/// <see cref="MovePlan"/>. The plan is a pure function of the catalog and the nodes' reports, so another node can
/// continue it.
/// </summary>
public static class PlacementPlan
{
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
        where replica.Replica == forgetful && placement.Replicas.Count >= ZoneRule.Three
            && load.IsSteady(placement, except: replica.Node)
        orderby placement.Group
        select new RenewReplicaChange { Group = placement.Group, Epoch = placement.Epoch, Replica = forgetful })
        .FirstOrDefault();

    /// <summary>The next group that lacks a replica and can get one, or that has too many.</summary>
    public static PlaceGroupChange? NextRepair(ClusterLoad load) => load.Catalog.Placements.Values
        .Where(placement => NodeRules.IsPlaceable(placement, load.Catalog.Nodes.GetValueOrDefault))
        .OrderBy(static placement => placement.Group)
        .Select(placement => ResizePlan.Shrink(placement, load) ?? Repair(placement, load))
        .FirstOrDefault(static change => change is not null);

    /// <summary>Replaces lost nodes and grows to the target, as far as there are nodes for it. With only two nodes a
    /// group stays as it is, because two voters tolerate no failure either.</summary>
    private static PlaceGroupChange? Repair(GroupPlacement placement, ClusterLoad load)
    {
        NodeDefinition[] members = load.MembersOf(placement);
        NodeDefinition[] kept = [.. members.Where(one => !IsLost(one, placement, load)).OrderBy(static one => one.Id)];
        if (kept.Length >= load.Target && kept.Length == members.Length)
        {
            return null;
        }

        if (members.Length == ZoneRule.Five)
        {
            // A lost member that has no successor stays, so that the number of voters remains odd.
            List<NodeDefinition> filled = Fill(kept, ZoneRule.Five, Candidates(placement, load).Except(members));
            NodeDefinition[] lost = [.. members.Except(kept).OrderByDescending(one => load.IsUp(one.Id))];
            return filled.Count > kept.Length
                ? ChangeOf(placement, Fill(filled, ZoneRule.Five, lost).Union(lost).Take(ZoneRule.Five))
                : null;
        }

        IEnumerable<NodeDefinition> roomy =
            Candidates(placement, load).Where(one => load.CanTake(one.Id, placement.Group));
        if (load.Target == ZoneRule.Five && members.Length == ZoneRule.Three
            && Fill(kept, ZoneRule.Five, roomy) is { Count: ZoneRule.Five } grown)
        {
            return ChangeOf(placement, grown);
        }

        List<NodeDefinition> wanted = Fill(kept, ZoneRule.Three, Candidates(placement, load));
        return wanted.Count == ZoneRule.Three && wanted.Count > kept.Length ? ChangeOf(placement, wanted)
            : members.Length == 1 && kept.Length == 0 && wanted.Count > 0 ? ChangeOf(placement, wanted.Take(1))
            : null;
    }

    /// <summary>Adds the first candidates that the zones admit, up to a size.</summary>
    internal static List<NodeDefinition> Fill(
        IEnumerable<NodeDefinition> kept, int size, IEnumerable<NodeDefinition> candidates)
    {
        List<NodeDefinition> nodes = [.. kept];
        foreach (NodeDefinition node in candidates.TakeWhile(_ => nodes.Count < size))
        {
            if (!nodes.Contains(node) && ZoneRule.Admits(nodes, node.Zone, size))
            {
                nodes.Add(node);
            }
        }

        return nodes;
    }

    internal static PlaceGroupChange ChangeOf(GroupPlacement placement, IEnumerable<NodeDefinition> nodes)
        => new() { Group = placement.Group, Epoch = placement.Epoch, Nodes = { nodes.Select(static one => one.Id) } };

    /// <summary>A drain waits for a steady group, which it never becomes while it moves to an unreachable node.
    /// </summary>
    private static bool IsLost(NodeDefinition node, GroupPlacement placement, ClusterLoad load)
        => node is not { State: NodeState.Active, Storage: true, Evacuation: not Evacuation.Away }
            || (node.Evacuation == Evacuation.Draining && !load.IsUp(node.Id)
                && load.LeaderOf(placement.Group) is not null && !load.IsSteady(placement, except: node.Id));

    /// <summary>The emptiest nodes come first. A replica that was to leave stays if no other node can take its place.
    /// </summary>
    private static IEnumerable<NodeDefinition> Candidates(GroupPlacement placement, ClusterLoad load)
        => load.Nodes.Where(static node => node.TakesReplicas)
            .Where(node => MayReceive(node.Id, placement, load))
            .OrderByDescending(node => load.IsUp(node.Id))
            .ThenBy(node => placement.Replicas.Any(replica => replica.Node == node.Id))
            .ThenByDescending(node => load.CanTake(node.Id, placement.Group))
            .ThenBy(node => load.FullnessOf(node.Id, placement.Group, 1));

    /// <summary>A repair that no operator has requested must not overfill a healthy node.</summary>
    private static bool MayReceive(ulong node, GroupPlacement placement, ClusterLoad load)
        => load.CanTake(node, placement.Group) || placement.Replicas.Any(replica => replica.Node == node)
            || !placement.Replicas.Any(replica
                => load.Catalog.Nodes[replica.Node] is { State: NodeState.Active, Evacuation: Evacuation.Away });
}
