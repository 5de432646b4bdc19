namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>A node that has reached no group's quorum for this long is not ready, and fails requests at once.
    /// </summary>
    public static readonly TimeSpan IsolationDelay = TimeSpan.FromSeconds(10);

    /// <summary>A slow disk or a failed link must show in this many polls in a row before the node acts on it.
    /// </summary>
    public const int FaultPollsMin = 3;

    /// <summary>A disk is slow if its syncs take at least this long, and <see cref="SlowDiskFactor"/> times as long as
    /// those of a quorum of the other disks.</summary>
    public static readonly TimeSpan SlowSyncMin = TimeSpan.FromMilliseconds(200);
    public const int SlowDiskFactor = 10;

    /// <summary>A disk hangs while a sync has waited for this long.</summary>
    public static readonly TimeSpan HungSyncMin = TimeSpan.FromSeconds(2);

    /// <summary>A voter is stalled if it has not been up to date for this long.</summary>
    public static readonly TimeSpan StallDuration = TimeSpan.FromSeconds(3);

    /// <summary>The default time between two verifications of a store's checksums.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromDays(1);

    /// <summary>A group's replicas are compared once in this many check intervals.</summary>
    public const int ChecksPerComparison = 7;

    /// <summary>The rate at which a node's background checks read, and the bytes that they read at a time.</summary>
    public const long CheckBytesPerSecond = 16 * 1024 * 1024;
    public const int CheckPortionBytes = 64 * 1024;

    /// <summary>The first and the longest pause between two attempts to reopen a replica whose store has failed.
    /// </summary>
    public static readonly TimeSpan ReopenDelayFirst = TimeSpan.FromMilliseconds(500);
    public static readonly TimeSpan ReopenDelayMax = TimeSpan.FromSeconds(30);
}
