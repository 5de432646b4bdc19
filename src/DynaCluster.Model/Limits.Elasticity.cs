namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>A group splits at this size, which is copied in 80 s.</summary>
    public const long SplitBytes = 8L * 1024 * 1024 * 1024;

    /// <summary>The number of finished tasks that the catalog keeps.</summary>
    public const int EndedTasksMax = 32;

    /// <summary>After a load-based or cancelled split, the groups do not split automatically for this long.</summary>
    public static readonly TimeSpan SplitRest = TimeSpan.FromMinutes(10);
}
