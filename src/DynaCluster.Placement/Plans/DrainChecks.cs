using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Placement.Plans;

/// <summary>Finds what keeps a node from being drained.</summary>
public static class DrainChecks
{
    /// <returns>Why the other nodes cannot take the node's replicas; null if they can.</returns>
    /// <param name="replacement">The only node that may take them; 0 for any.</param>
    public static string? FindObstacle(ClusterLoad load, ulong node, ulong replacement)
    {
        (HashSet<ulong> all, long bytes) = ([], 0);
        foreach (GroupPlacement group in load.GroupsOn(node)
            .Where(one => one.Replicas.Any(replica => replica.Node == node && !replica.Leaving)))
        {
            ulong[] targets = [.. MovePlan.TargetsOf(load, group, node, replacement)];
            if (targets.Length == 0)
            {
                return (replacement == 0 ? "no other node can" : $"node {replacement} cannot")
                    + $" take the replica of group {group.Group}, because a group's replicas need "
                    + (load.MembersOf(group).Length == ZoneRule.Five
                        ? "different nodes, with at most two in a zone; "
                        : "different zones; ")
                    + $"add a storage node in {load.Catalog.Nodes[node].Zone}";
            }

            if (!targets.Any(target => load.CanTake(target, group.Group)))
            {
                return $"the nodes that could take group {group.Group} ({string.Join(", ", targets)}) "
                    + (targets.Any(load.IsUp) ? "lack disk space or memory" : "are unreachable")
                    + "; repair them, or add a node";
            }

            all.UnionWith(targets.Where(load.IsUp));
            bytes += load.BytesOf(group.Group);
        }

        return bytes > all.Sum(target => Math.Max(0, load.RoomOf(target)))
            ? "the other nodes' disks would be more than 80 % full; add a node, or enlarge their disks"
            : null;
    }

    /// <summary>Names the files that only this node has, and that a drain does not move (hazard E50).</summary>
    public static IEnumerable<string> LocalFiles(CatalogSnapshot catalog, ulong node)
    {
        RecoveryState recovery = catalog.Recovery;
        if (recovery.ArchiveId != 0 && RecoveryFacts.StorageNodes(catalog.Nodes.Values).Select(static one => one.Id)
            .Where(one => RecoveryFacts.ProblemOf(recovery, recovery.ArchiveId, one) is null).SequenceEqual([node]))
        {
            yield return "the only archive of backups";
        }

        foreach (ImportJob import in catalog.Imports.Where(one => one.EndedAtMs == 0 && one.Bucket?.Node == node))
        {
            yield return $"the running import into {import.TableName}";
        }

        foreach (Job export in catalog.Jobs.Where(one => one.IsActive && one.Node == node))
        {
            yield return $"the running export of {export.Table.Name}";
        }
    }
}
