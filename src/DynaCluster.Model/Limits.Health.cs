namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>A node that has reached no group's quorum for this long is not ready, and fails requests at once.
    /// </summary>
    public static readonly TimeSpan IsolationDelay = TimeSpan.FromSeconds(10);

    /// <summary>A slow disk or a failed link must show in this many polls in a row before the node acts on it.
    /// </summary>
    public const int FaultPollsMin = 3;

    /// <summary>The default time between two verifications of a store's checksums.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromDays(1);

    /// <summary>A group's replicas are compared once in this many check intervals.</summary>
    public const int ChecksPerComparison = 7;

    /// <summary>The bytes that a node's background checks read at a time.</summary>
    public const int CheckPortionBytes = 64 * 1024;

    /// <summary>The longest pause between two attempts to reopen a replica whose store has failed.</summary>
    public static readonly TimeSpan ReopenDelayMax = TimeSpan.FromSeconds(30);
}
