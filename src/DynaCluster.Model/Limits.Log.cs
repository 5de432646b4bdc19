namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>Records of all groups that wait for the node log's next sync. Further appends are rejected.</summary>
    public const int NodeLogQueueRecordsMax = 16_384;
    public const int NodeLogQueueBytesMax = 64 * 1024 * 1024;

    /// <summary>Applied entries that a group keeps in memory; older ones are read from the store.</summary>
    public const int GroupLogRecentBytesMax = 1024 * 1024;
    public const int GroupLogRecentEntriesMax = 1024;

    /// <summary>A group's entries that are appended but not yet applied. Further appends are rejected.</summary>
    public const int GroupLogUnappliedBytesMax = 32 * 1024 * 1024;

    /// <summary>Entries that are applied to a group's state in one call.</summary>
    public const int ApplyEntriesMax = 256;
    public const int ApplyBytesMax = 4 * 1024 * 1024;

    /// <summary>The log that one group, and a whole node, may retain before a state flush is requested.</summary>
    public const long GroupLogPinnedBytesMax = 32L * 1024 * 1024;
    public const long NodeLogPinnedBytesMax = 40L * 1024 * 1024;

    /// <summary>A node may retain this much log per group if the total exceeds the node's limit above. Smaller flushes
    /// cost the disk more than they free.</summary>
    public const long NodeLogPinnedBytesPerGroup = 1024 * 1024;

    /// <summary>The log that a group keeps for replicas that fetch it, or an eighth of its state if that is more. A
    /// replica that falls further behind must start over.</summary>
    public const long GroupLogHeldBytesMax = 1024L * 1024 * 1024;

    /// <summary>The log tail that a group keeps for lagging voters. A voter that lags more needs a snapshot.</summary>
    public const long GroupLogTailBytesMax = 64L * 1024 * 1024;

    /// <summary>The distance between the points at which the log's prefix can be truncated.</summary>
    public const long LogCutBytes = 256 * 1024;

    /// <summary>The node checks its groups' log retention each time this much has been written.</summary>
    public const long NodeLogWeighBytes = 1024 * 1024;

    /// <summary>The size of a log segment file. A larger commit gets a larger file.</summary>
    public const int LogSegmentBytes = 16 * 1024 * 1024;

    /// <summary>Segments without live entries that are kept for reuse.</summary>
    public const int LogSegmentsSpare = 3;

    /// <summary>This many segments may contain live entries, however few, without being compacted.</summary>
    public const int LogSegmentsMin = 4;

    /// <summary>The log is written in whole pages.</summary>
    public const int LogPageBytes = 4096;

    /// <summary>The largest buffer for assembling a commit that is kept for the next commit.</summary>
    public const int LogFrameKeptBytesMax = 2 * 1024 * 1024;

    /// <summary>How stale a follower's data may be for eventually consistent reads.</summary>
    public static readonly TimeSpan FollowerLagMax = TimeSpan.FromSeconds(1);
}
