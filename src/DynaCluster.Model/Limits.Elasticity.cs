namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>A group splits at this size, which is copied in 80 s.</summary>
    public const long SplitBytes = 8L * 1024 * 1024 * 1024;

    /// <summary>A node takes no further replica by a split or a move beyond one for so much of its memory.</summary>
    public const long MemoryPerGroupBytes = 32 * 1024 * 1024;

    /// <summary>The catalog keeps so many tasks that have ended.</summary>
    public const int EndedTasksMax = 32;

    /// <summary>After a split by heat, or a cancelled split, the groups do not split by themselves for so long.
    /// </summary>
    public static readonly TimeSpan SplitRest = TimeSpan.FromMinutes(10);

    /// <summary>Balancing does not move a replica again for so long.</summary>
    public static readonly TimeSpan MoveRest = TimeSpan.FromHours(1);
}
