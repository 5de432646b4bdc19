using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Placement.Plans;

/// <summary>Plans the moves that can wait: first those that drain a node, then those that even out the nodes' fullness.
/// A node sends one copy and receives one copy at a time.</summary>
/// <param name="resting">The replicas that balancing leaves alone.</param>
internal sealed class MovePlan(ClusterLoad load, ICollection<(uint Group, ulong Node)> resting)
{
    /// <summary>Nodes whose fullness differs by less than this part are even.</summary>
    private const double Tolerance = 0.1;

    /// <summary>Above this share of its disk, a node gives replicas away without resting or pausing.</summary>
    private const double UrgentShare = 0.85;

    /// <summary>A copy of this size does not disturb a busy machine.</summary>
    private const long SmallGroupBytes = 64 * 1024 * 1024;

    private readonly HashSet<ulong> _sending = [];
    private readonly HashSet<ulong> _receiving = [];

    /// <summary>The nodes that could have the group's replica instead of one node, as far as zones go.</summary>
    /// <param name="only">The only node to consider; 0 for all.</param>
    public static IEnumerable<ulong> TargetsOf(ClusterLoad load, GroupPlacement group, ulong from, ulong only = 0)
    {
        NodeDefinition[] members = load.MembersOf(group);
        NodeDefinition[] others = Array.FindAll(members, member => member.Id != from);
        return load.Nodes.Where(node => node.TakesReplicas && node.Id != from && (only == 0 || node.Id == only)
                && !others.Contains(node) && ZoneRule.Admits(others, node.Zone, members.Length))
            .Select(static node => node.Id);
    }

    public PlaceGroupChange? Next()
    {
        foreach (GroupPlacement moving in load.Catalog.Placements.Values)
        {
            if (moving.Replicas.Any(static replica => replica.Leaving))
            {
                _sending.Add(SenderOf(moving));
                _receiving.Add(moving.Replicas[^1].Node);
            }
        }

        return Drains().Concat(MayBalance() ? Balances() : []).FirstOrDefault();
    }

    private static PlaceGroupChange Move(GroupPlacement group, ulong from, ulong to) => new()
    {
        Group = group.Group,
        Epoch = group.Epoch,
        Nodes = { group.Replicas.Select(static replica => replica.Node).Where(node => node != from), to },
    };

    private ulong SenderOf(GroupPlacement group) => load.LeaderOf(group.Group)?.Node ?? 0;

    private IEnumerable<GroupPlacement> MovableOn(ulong node)
        => load.GroupsOn(node).Where(group => load.IsSteady(group, node) && !_sending.Contains(SenderOf(group)));

    /// <summary>A replica waits for its best target, so that balancing need not move it again.</summary>
    private IEnumerable<PlaceGroupChange> Drains()
        => from node in load.Nodes
           where node.Evacuation == Evacuation.Draining
           from placement in MovableOn(node.Id).OrderByDescending(one => load.BytesOf(one.Group))
           from target in TargetsOf(load, placement, node.Id, node.Standing.Replacement)
               .Where(one => load.CanTake(one, placement.Group))
               .OrderBy(one => load.FullnessOf(one, placement.Group, 1)).Take(1)
           where !_receiving.Contains(target)
           select Move(placement, node.Id, target);

    /// <summary>Not while a node may come back (hazard E28), or a split makes sizes misleading.</summary>
    private bool MayBalance() => load.Nodes.All(node => !node.TakesReplicas || load.IsUp(node.Id))
        && !load.Catalog.Placements.Keys.Any(load.IsCleaning);

    /// <summary>The fullest node comes first, with the move that brings it closest to the mean. A group with one
    /// replica stays, because spreading such groups makes every node a single point of failure.</summary>
    private IEnumerable<PlaceGroupChange> Balances()
        => from node in load.Nodes.Where(static one => one.TakesReplicas).Select(static one => one.Id)
               .OrderByDescending(one => load.FullnessOf(one))
           from move in
               from placement in MovableOn(node)
               where placement.Replicas.Count >= ZoneRule.Three
               let targets = TargetsOf(load, placement, node).Where(one => load.CanTake(one, placement.Group)).ToArray()
               let mean = targets.Append(node).Average(one => load.FullnessOf(one))
               where load.FullnessOf(node) > mean
               from target in Emptiest(targets, mean)
               where Helps(placement.Group, node, target)
               orderby Math.Abs(load.FullnessOf(node, placement.Group, -1) - mean), load.FullnessOf(target)
               select Move(placement, node, target)
           select move;

    /// <summary>Only the emptiest targets count, so that no replica takes a detour while they are busy.</summary>
    private IEnumerable<ulong> Emptiest(ulong[] targets, double mean)
    {
        double bound = (targets.Min(one => load.FullnessOf(one)) + mean) / 2;
        return targets.Where(one => load.FullnessOf(one) <= bound && !_receiving.Contains(one));
    }

    /// <summary>The target must stay clearly below the source's present fullness, so the moves come to an end.
    /// </summary>
    private bool Helps(uint group, ulong from, ulong to)
    {
        double fullness = load.FullnessOf(from);
        bool isPaused = resting.Contains((group, from))
            || (load.BytesOf(group) > SmallGroupBytes && load.StatusOf(to)?.Load?.Cpu > ClusterLoad.HighShare);
        return (!isPaused || load.DiskShareOf(from) > UrgentShare)
            && fullness > (1 + Tolerance) * load.FullnessOf(to)
            && fullness - load.FullnessOf(from, group, -1) is > 0 and var relief
            && load.FullnessOf(to, group, 1) < fullness - (Tolerance * relief);
    }
}
