namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>The size of a log segment file. A larger commit gets a larger file.</summary>
    public const int LogSegmentBytes = 16 * 1024 * 1024;

    /// <summary>The log is written in whole pages.</summary>
    public const int LogPageBytes = 4096;

    /// <summary>How stale a follower's data may be for eventually consistent reads.</summary>
    public static readonly TimeSpan FollowerLagMax = TimeSpan.FromSeconds(1);
}
