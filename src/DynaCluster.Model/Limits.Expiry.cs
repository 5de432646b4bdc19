namespace DynaCluster.Model;

/// <summary>Limits for time to live (TTL).</summary>
public static partial class Limits
{
    /// <summary>Items that expired longer ago are not deleted, because the value is probably not a time.</summary>
    public const long TtlAgeMaxSeconds = 5L * 365 * 24 * 3600;

    /// <summary>Tables that metrics report separately; the others are counted together.</summary>
    public const int MetricTablesMax = 500;

    /// <summary>The range that the server's TTL options accept.</summary>
    public static readonly TimeSpan TtlSweepIntervalMin = TimeSpan.FromMilliseconds(10);
    public static readonly TimeSpan TtlIntervalMax = TimeSpan.FromDays(1);
}
