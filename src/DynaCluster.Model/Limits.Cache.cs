namespace DynaCluster.Model;

/// <summary>Limits of the read cache.</summary>
public static partial class Limits
{
    /// <summary>A cached read shows every write that was acknowledged this long before it began.</summary>
    public static readonly TimeSpan CacheLagMax = TimeSpan.FromSeconds(1);

    /// <summary>How long a watch response is valid after its request was sent. Clock rates may differ by 10%.</summary>
    public static readonly TimeSpan CacheLeaseDuration = 0.9 * CacheLagMax;

    /// <summary>The pause between watches of a group, so that other nodes' writes invalidate a hot key at most this
    /// often.</summary>
    public static readonly TimeSpan CacheWatchPause = TimeSpan.FromMilliseconds(10);

    /// <summary>A group that has had no read for this long is no longer watched.</summary>
    public static readonly TimeSpan CacheWatchIdle = TimeSpan.FromMinutes(1);

    /// <summary>No entry is used for longer, which limits the impact of a bug.</summary>
    public static readonly TimeSpan CacheEntryAgeMax = TimeSpan.FromMinutes(5);

    public const long CacheBytesMin = 1024 * 1024;

    /// <summary>The tags of the latest changes that a replica remembers.</summary>
    public const int RecentTagsMax = 65_536;
}
