using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>The catalog's part in a split: it issues ids before, and records the result afterwards. Only the parent's
/// log decides whether the split happens.</summary>
public static class SplitRules
{
    /// <summary>Ids that are not used are lost.</summary>
    public static Outcome<CatalogResponse> Issue(CatalogEdit edit, GroupSplit planned)
    {
        ClusterDefinition cluster = edit.FindCluster()!; // it is defined before any change
        if (CheckCount(cluster) is { } error)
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
        if (edit.FindCluster() is { } cluster && SplitFacts.TryAdd(cluster, split))
        {
            edit.Define(cluster);
            if (edit.FindPlacement(split.Parent) is not null)
            {
                edit.Store(SplitFacts.PlacementOf(split));
            }
        }
    }

    /// <returns>Why the cluster may not have another group; null if it may.</returns>
    internal static string? FindLimit(ClusterDefinition cluster) => cluster.Groups.Count >= Limits.DataGroupsMax
        ? $"the cluster has reached the limit of {Limits.DataGroupsMax} groups"
        : null;

    internal static ApiError? CheckCount(ClusterDefinition cluster)
        => FindLimit(cluster) is { } limit ? ApiErrors.TaskRejected($"No group can split, because {limit}.") : null;
}
