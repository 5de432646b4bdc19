namespace DynaCluster.Model;

/// <summary>Limits of the read cache.</summary>
public static partial class Limits
{
    /// <summary>A cached read shows every write that was acknowledged this long before it began.</summary>
    public static readonly TimeSpan CacheLagMax = TimeSpan.FromSeconds(1);

    public const long CacheBytesMin = 1024 * 1024;
}
