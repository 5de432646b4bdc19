namespace DynaCluster.Model;

/// <summary>Limits for change streams.</summary>
public static partial class Limits
{
    /// <summary>How long a stream's records can be read, and the stream itself after it was disabled, unless its
    /// table has a longer retention.</summary>
    public static readonly TimeSpan StreamRetention = TimeSpan.FromHours(24);

    public static readonly TimeSpan ShardIteratorDuration = TimeSpan.FromMinutes(15);

    /// <summary>The limits of one GetRecords response.</summary>
    public const int StreamRecordsMax = 1000;
    public const int StreamBytesMax = 1024 * 1024;

    /// <summary>The largest Limit of DescribeStream, and DynamoDB's default.</summary>
    public const int ShardsPageMax = 100;

    /// <summary>The shards of a DescribeStream without a Limit. As JSON, they take less than 1 MB.</summary>
    public const int ShardsUnlimitedPageMax = 3900;

    public const int StreamsPageMax = 100;
}
