namespace DynaCluster.Model;

/// <summary>Bounds of access patterns and recent requests.</summary>
public static partial class Limits
{
    /// <summary>The patterns that a node keeps. At this limit, it drops the quarter with the fewest requests.</summary>
    public const int PatternsMax = 4096;

    public const int PatternsListedDefault = 20;
    public const int PatternsListedMax = 1000;
}
