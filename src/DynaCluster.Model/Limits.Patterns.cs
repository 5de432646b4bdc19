namespace DynaCluster.Model;

/// <summary>Bounds of access patterns and recent requests.</summary>
public static partial class Limits
{
    /// <summary>The patterns that a node keeps. At this limit, it drops the quarter with the fewest requests.</summary>
    public const int PatternsMax = 4096;

    /// <summary>The UTF-8 bytes of each expression of a pattern. Expressions that differ only after them count as one.
    /// </summary>
    public const int PatternExpressionBytesMax = 512;

    public const int PatternsListedDefault = 20;
    public const int PatternsListedMax = 1000;
    public const int FindingsOfKindMax = 50;

    /// <summary>The requests that an ephemeral or local-mode server remembers.</summary>
    public const int RecentRequestsMax = 200;
}
