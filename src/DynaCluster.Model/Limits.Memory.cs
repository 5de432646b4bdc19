namespace DynaCluster.Model;

/// <summary>Limits on the process memory that in-flight requests may hold.</summary>
public static partial class Limits
{
    /// <summary>All requests together may use the process's memory divided by the share, capped per processor: more
    /// concurrent full batches finish no sooner, and delay small requests. The minimum is what the largest request
    /// needs.</summary>
    public const int RequestMemoryShare = 3;
    public const long RequestMemoryBytesPerProcessor = 64 * 1024 * 1024;
    public const long RequestMemoryBytesMin = 64 * 1024 * 1024;

    /// <summary>A request uses at most this many times its own length: as received, decoded, with the items that it
    /// replaces, and in the log.</summary>
    public const int RequestMemoryFactor = 4;

    /// <summary>Requests that use no more than this have priority, and an additional reserve: the request memory
    /// divided by the share.</summary>
    public const int SmallRequestMemoryBytes = 256 * 1024;
    public const int SmallRequestMemoryShare = 8;

    /// <summary>Requests, and responses between nodes, up to this size are not counted, because the limits on
    /// connections and calls bound their number.</summary>
    public const int UncountedBytesMax = 8 * 1024;

    /// <summary>Requests that may wait, unread, until other requests release memory.</summary>
    public const int MemoryLineMax = 256;

    /// <summary>The longest wait for memory, and the longest wait while no request releases any.</summary>
    public static readonly TimeSpan MemoryLineDuration = TimeSpan.FromSeconds(20);
    public static readonly TimeSpan MemoryLineStall = TimeSpan.FromSeconds(3);

    /// <summary>Larger arrays are not pooled, because a pool keeps as many arrays of each size as were ever in use at
    /// once.</summary>
    public const int PooledArrayBytesMax = 1024 * 1024;
}
