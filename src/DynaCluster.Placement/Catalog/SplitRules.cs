using System.Collections.Frozen;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Topology;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>The catalog's part in a split: it issues ids before, and records the result afterwards. Only the parent's
/// log decides whether the split happens.</summary>
public static class SplitRules
{
    /// <summary>Ids that are not used are lost.</summary>
    public static Outcome<CatalogResponse> Issue(CatalogEdit edit, GroupSplit planned)
    {
        ClusterDefinition cluster = edit.FindCluster()!; // it is defined before any change
        if ((TaskRules.CheckLevel(edit.ReadNodes()) ?? CheckCount(cluster)) is { } error)
        {
            return error;
        }

        cluster.LastGroupId = Math.Max(cluster.LastGroupId, (uint)cluster.Groups.Count) + 1;
        GroupSplit split = new(planned) { Child = cluster.LastGroupId };
        CatalogCounters counters = edit.ReadCounters();
        foreach (SplitFounder founder in split.Founders)
        {
            founder.Replica = ++counters.LastReplicaId;
        }

        edit.Define(cluster);
        edit.Store(counters);
        return new CatalogResponse { Split = split };
    }

    /// <summary>Records a split that its parent has applied. Idempotent.</summary>
    public static void Record(CatalogEdit edit, GroupSplit split)
    {
        if (edit.FindCluster() is { } cluster && TryAdd(cluster, split))
        {
            edit.Define(cluster);
            if (edit.FindPlacement(split.Parent) is not null)
            {
                edit.Store(PlacementOf(split));
            }
        }
    }

    /// <summary>The number of data groups that the cluster was created with.</summary>
    public static int FoundingGroups(this ClusterDefinition cluster) => cluster.Groups.Count - cluster.Splits.Count;

    internal static PartitionMap MapOf(ClusterDefinition cluster) => new(cluster.Groups.Select(
        static range => (range.Group, range.LowHash, Math.Max(range.Epoch, PartitionMap.FoundingEpoch))));

    internal static ApiError? CheckCount(ClusterDefinition cluster) => cluster.Groups.Count < Limits.DataGroupsMax
        ? null
        : ApiErrors.TaskRejected($"The cluster already has {Limits.DataGroupsMax} groups, which is the limit.");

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

    private static bool TryAdd(ClusterDefinition cluster, GroupSplit split)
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

    private static GroupPlacement PlacementOf(GroupSplit split) => new()
    {
        Group = split.Child,
        Epoch = 1,
        Replicas =
        {
            split.Founders.Select(static one => new PlacedReplica { Replica = one.Replica, Node = one.Node }),
        },
    };
}
