using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Cli.Views;

/// <summary>The reachable nodes of a zone that take replicas, and their disk space for data.</summary>
internal sealed record ZoneSize(string Name, int Nodes, long CapacityBytes)
{
    /// <summary>Groups are replicated in so many zones.</summary>
    public const int Needed = ZoneRule.Three;

    /// <summary>A zone above this part of the largest zone's space is not worth a note.</summary>
    private const double EvenShare = 0.8;

    /// <summary>The zones that have storage nodes, smallest first.</summary>
    public static ZoneSize[] Of(ClusterStatusResponse status) =>
    [
        .. from node in status.Nodes
           where node.Definition is { State: NodeState.Active, Storage: true }
           group node by node.Definition.Zone into zone
           let usable = zone.Where(static one => one is { Alive: true, Definition.TakesReplicas: true }).ToArray()
           let bytes = usable.Sum(static one => one.Load?.CapacityBytes ?? 0)
           orderby bytes, usable.Length
           select new ZoneSize(zone.Key, usable.Length, bytes),
    ];

    /// <summary>Each of exactly three zones stores all data, so the smallest one bounds the cluster.</summary>
    /// <returns>Null if no zone does, or a node's size is unknown.</returns>
    public static ZoneSize? FindLimiting(ClusterStatusResponse status)
        => status.Replicas != ZoneRule.Five // a zone with one node and a zone with two then hold different amounts
            && !status.Nodes.Any(static node => node is { Load: null, Definition.TakesReplicas: true })
            && Array.FindAll(Of(status), static zone => zone.Nodes > 0) is [var smallest, _, var largest]
            && smallest.CapacityBytes < EvenShare * largest.CapacityBytes
                ? smallest
                : null;
}
