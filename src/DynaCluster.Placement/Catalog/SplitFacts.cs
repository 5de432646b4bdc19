using System.Collections.Frozen;
using DynaCluster.Model;
using DynaCluster.Model.Topology;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>Derives the partition map and the placements from the cluster's groups and splits.</summary>
public static class SplitFacts
{
    /// <summary>The number of data groups that the cluster was created with.</summary>
    public static int FoundingGroups(this ClusterDefinition cluster) => cluster.Groups.Count - cluster.Splits.Count;

    internal static PartitionMap MapOf(ClusterDefinition cluster) => new(cluster.Groups.Select(
        static range => (range.Group, range.LowHash, Math.Max(range.Epoch, PartitionMap.FoundingEpoch))));

    /// <summary>The catalog as it will be when these splits are recorded, as far as it has issued their ids.</summary>
    /// <param name="splits">Ascending by range epoch.</param>
    internal static CatalogSnapshot Amend(CatalogSnapshot stored, IReadOnlyList<GroupSplit> splits)
    {
        if (splits.Count == 0 || stored.Map is null)
        {
            return stored;
        }

        ClusterDefinition cluster = stored.Cluster.Clone();
        Dictionary<uint, GroupPlacement> placements = stored.Placements.ToDictionary();
        foreach (GroupSplit split in splits)
        {
            if (TryAdd(cluster, split) && placements.ContainsKey(split.Parent))
            {
                placements[split.Child] = PlacementOf(split);
            }
        }

        return stored with
        {
            Cluster = cluster,
            Map = MapOf(cluster),
            Placements = placements.ToFrozenDictionary(),
            NodesByReplica = placements.Values.SelectMany(static placement => placement.Replicas)
                .ToFrozenDictionary(static replica => replica.Replica, static replica => replica.Node),
        };
    }

    internal static bool TryAdd(ClusterDefinition cluster, GroupSplit split)
    {
        PartitionMap map = MapOf(cluster);
        if (split.Child > cluster.LastGroupId || map.EpochOf(split.Parent) != split.RangeEpoch)
        {
            return false;
        }

        Invariant.That(map.Find(split.Parent) == (split.LowHash, split.HighHash));
        int at = map.PositionOf(split.Hash);
        cluster.Groups[at].Epoch = split.RangeEpoch + 1;
        cluster.Groups.Insert(at + 1, new(cluster.Groups[at]) { Group = split.Child, LowHash = split.Hash });
        cluster.Splits.Add(split);
        foreach (ClusterTask task in cluster.Tasks.Where(one => one.State == ClusterTaskState.Running
            && one.Group == split.Parent && one.RangeEpoch == split.RangeEpoch))
        {
            (task.Child, task.Hash, task.Note) = (split.Child, split.Hash, "");
        }

        return true;
    }

    internal static GroupPlacement PlacementOf(GroupSplit split) => new()
    {
        Group = split.Child,
        Epoch = 1,
        Replicas =
        {
            split.Founders.Select(static one => new PlacedReplica { Replica = one.Replica, Node = one.Node }),
        },
    };
}
