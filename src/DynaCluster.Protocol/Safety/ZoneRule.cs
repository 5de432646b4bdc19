namespace DynaCluster.Protocol.Safety;

/// <summary>How a group's replicas are spread. Each is on another node, and no zone has a majority of them.</summary>
public static class ZoneRule
{
    /// <summary>The default number of replicas, and the fewest zones of a replicated group.</summary>
    public const int Three = 3;

    public const int Five = 5;

    /// <param name="setting">The value of <see cref="ClusterDefinition.Replicas"/>.</param>
    public static int TargetOf(uint setting) => setting == Five ? Five : Three;

    /// <summary>Whether a group of this size may have a replica in a zone, in addition to those in other nodes.
    /// </summary>
    public static bool Admits(IEnumerable<NodeDefinition> others, string zone, int size)
        => others.Count(other => other.Zone == zone) < PerZone(size);

    /// <summary>How many replicas of one group of this size the nodes can hold.</summary>
    public static int Capacity(IEnumerable<NodeDefinition> nodes, int size)
        => nodes.CountBy(static node => node.Zone).Sum(zone => Math.Min(zone.Value, PerZone(size)));

    /// <summary>Whether the usable nodes can replace a member. A group of five replaces its members one by one, and a
    /// smaller group only if all its replicas then have a node.</summary>
    public static bool CanReplace(
        IReadOnlyCollection<NodeDefinition> members, ulong member, IEnumerable<NodeDefinition> usable)
        => members.Count == Five
            ? usable.Any(node => members.All(one => one.Id != node.Id)
                && Admits(members.Where(one => one.Id != member), node.Zone, Five))
            : Capacity(usable, members.Count) >= members.Count;

    private static int PerZone(int size) => size > Three ? 2 : 1;
}
