namespace DynaCluster.Model;

/// <summary>Limits for time to live (TTL).</summary>
public static partial class Limits
{
    /// <summary>Items that expired longer ago are not deleted, because the value is probably not a time.</summary>
    public const long TtlAgeMaxSeconds = 5L * 365 * 24 * 3600;

    /// <summary>Expired items of one table that one group deletes in one step.</summary>
    public const int ExpiryStepItemsMax = 128;

    /// <summary>A sweep that lags by this much does not pause between its steps.</summary>
    public const long ExpiryLagRelaxedSeconds = 20;

    /// <summary>The items, and their bytes, that one step of the expiry entry backfill scans.</summary>
    public const int ExpiryBackfillItemsMax = 512;
    public const long ExpiryBackfillBytesMax = 1024 * 1024;

    /// <summary>Tables that metrics report separately; the others are counted together.</summary>
    public const int MetricTablesMax = 500;

    /// <summary>The pause after a step is the step's duration times this factor, up to the maximum.</summary>
    public const int ExpiryRestFactor = 2;
    public static readonly TimeSpan ExpiryRestMax = TimeSpan.FromMilliseconds(100);

    /// <summary>The range that the server's TTL options accept.</summary>
    public static readonly TimeSpan TtlSweepIntervalMin = TimeSpan.FromMilliseconds(10);
    public static readonly TimeSpan TtlIntervalMax = TimeSpan.FromDays(1);
}
