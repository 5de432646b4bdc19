namespace DynaCluster.Model;

/// <summary>Limits for time to live (TTL).</summary>
public static partial class Limits
{
    /// <summary>Items that expired longer ago are not deleted, because the value is probably not a time.</summary>
    public const long TtlAgeMaxSeconds = 5L * 365 * 24 * 3600;
}
