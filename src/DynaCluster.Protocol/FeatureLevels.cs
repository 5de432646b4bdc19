namespace DynaCluster.Protocol;

/// <summary>
/// The features that a supported earlier version would break. Each node announces the highest level that it supports,
/// and a feature is available once every node that is not removed has announced its level. The catalog's FeatureGates
/// has the checks, because clients load this assembly.
/// </summary>
public static class FeatureLevels
{
    /// <summary>The level of <see cref="OldestVersion"/>. Its features are always available, although that version
    /// announces a lower level while --hold-level keeps it there.</summary>
    public const uint Lowest = 27;

    /// <summary>The oldest version that can serve together with this one.</summary>
    public const string OldestVersion = "commit fe19441a";

    /// <summary>A deleted table keeps its recovery history, a deleted replica delivers its writes, transactions
    /// register their tokens, and a request for another region is rejected.</summary>
    public const uint Safeguards = 28;

    /// <summary>The feature that each level above the lowest adds, ascending.</summary>
    private static readonly string[] s_features = ["safeguards for deletions, tokens and regions"];

    /// <summary>The level that this version supports.</summary>
    public static uint Supported => Lowest + (uint)s_features.Length;

    /// <summary>Whether these nodes let the cluster use a level. True if there are none.</summary>
    public static bool Reach(this IEnumerable<NodeDefinition> nodes, uint level)
        => nodes.All(node => node.Reaches(level));

    /// <summary>The level that all these nodes reach; 0 before the cluster exists.</summary>
    public static uint Shared(IEnumerable<NodeDefinition> nodes)
        => nodes.Where(static node => node.State != NodeState.Removed).Min(static node => (uint?)node.Level) ?? 0;

    /// <summary>The level that a node announces so that the cluster neither gains nor loses a feature.</summary>
    public static uint OfCluster(IEnumerable<NodeDefinition> nodes) => Math.Clamp(Shared(nodes), Lowest, Supported);

    /// <summary>The features that are unavailable while a node announces this level.</summary>
    public static IEnumerable<string> Above(uint level) => s_features.Skip((int)(Math.Max(level, Lowest) - Lowest));
}
