namespace DynaCluster.Model;

/// <summary>Limits for change streams.</summary>
public static partial class Limits
{
    /// <summary>How long a stream's records can be read, and the stream itself after it was disabled, unless its
    /// table has a longer retention.</summary>
    public static readonly TimeSpan StreamRetention = TimeSpan.FromHours(24);

    /// <summary>The records of one GetRecords response.</summary>
    public const int StreamRecordsMax = 1000;

    /// <summary>The largest Limit of DescribeStream, and DynamoDB's default.</summary>
    public const int ShardsPageMax = 100;

    public const int StreamsPageMax = 100;
}
