using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>Rejects a feature while a node is below its level, and such a node once the feature is in use.</summary>
public static class FeatureGates
{
    /// <returns>Null if the nodes reach the level.</returns>
    public static ApiError? Require(this IEnumerable<NodeDefinition> nodes, uint level)
        => nodes.Where(node => !node.Reaches(level)).Select(static node => node.Id).Order().ToArray() is [_, ..] ids
            ? ApiErrors.FeatureLevelMissing(level, $"node {string.Join(", ", ids)}")
            : null;

    /// <returns>Null if all nodes of these regions reach the level.</returns>
    public static ApiError? Require(this IEnumerable<RegionDefinition> regions, uint level)
        => regions.FirstOrDefault(region => region.Level < level) is { } held
            ? ApiErrors.FeatureLevelMissing(level, $"region {held.Name}")
            : null;

    /// <summary>Call it in a change that stores something which a lower level would misread. From then on, the catalog
    /// rejects the nodes below the level, and their versions reject the data directories.</summary>
    /// <returns>Null if the nodes reach the level.</returns>
    public static ApiError? EndRollbackBelow(this CatalogEdit edit, uint level)
    {
        ApiError? error = edit.ReadNodes().Require(level);
        if (error is null && edit.FindCluster() is { } cluster && cluster.UsedLevel < level)
        {
            edit.Define(new ClusterDefinition(cluster) { UsedLevel = level });
        }

        return error;
    }

    /// <summary>Some features need no request, such as what every write records. They begin when the last node has
    /// announced their level, so every change checks that.</summary>
    public static void StartPassiveFeatures(CatalogEdit edit)
    {
        if (edit.FindCluster() is { UsedLevel: < FeatureLevels.Safeguards } && edit.ReadNodes() is [_, ..])
        {
            _ = edit.EndRollbackBelow(FeatureLevels.Safeguards); // otherwise a later change does
        }
    }

    internal static ApiError? CheckNode(CatalogEdit edit, NodeDefinition node)
        => edit.FindCluster()?.UsedLevel is { } used && node.Level < used
            ? ApiErrors.FeatureLevelMissing(used, "this node")
            : null;

    /// <summary>Records the lowest level for the nodes that announced less. Every change does so, because it may use
    /// any feature of that level. The oldest supported version goes by these records, and would otherwise neglect the
    /// feature, or reject a node that is rolled back to it.</summary>
    public static void RaiseToLowest(CatalogEdit edit)
    {
        List<NodeDefinition> nodes = edit.ReadNodes();
        if (nodes.FindAll(static node => !node.Reaches(FeatureLevels.Lowest)) is [_, ..] held)
        {
            held.ForEach(static node => node.Level = FeatureLevels.Lowest);
            edit.Store(nodes);
        }
    }
}
