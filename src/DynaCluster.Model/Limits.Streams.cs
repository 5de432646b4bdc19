namespace DynaCluster.Model;

/// <summary>Limits for change streams.</summary>
public static partial class Limits
{
    /// <summary>How long a stream's records can be read, and the stream itself after it was disabled, unless its
    /// table has a longer retention.</summary>
    public static readonly TimeSpan StreamRetention = TimeSpan.FromHours(24);

    /// <summary>An open shard is closed after so long, and its child begins.</summary>
    public static readonly TimeSpan ShardDuration = TimeSpan.FromHours(4);

    public static readonly TimeSpan ShardIteratorDuration = TimeSpan.FromMinutes(15);

    /// <summary>A table that has logged this much in a group is trimmed without waiting for its hourly turn.</summary>
    public const long ChangeTrimBytes = 1024 * 1024;

    /// <summary>Between two looks at which shards and records have passed.</summary>
    public static readonly TimeSpan ChangeKeepingPause = TimeSpan.FromSeconds(15);

    /// <summary>Of one GetRecords.</summary>
    public const int StreamRecordsMax = 1000;
    public const int StreamBytesMax = 1024 * 1024;

    /// <summary>Changes that one read of a stream passes over because they are not the stream's.</summary>
    public const int StreamSkippedMax = 10_000;

    /// <summary>The largest Limit of DescribeStream, and DynamoDB's default.</summary>
    public const int ShardsPageMax = 100;

    /// <summary>The shards of a DescribeStream without a Limit. As JSON, they take less than 1 MB.</summary>
    public const int ShardsUnlimitedPageMax = 3900;

    public const int StreamsPageMax = 100;
}
