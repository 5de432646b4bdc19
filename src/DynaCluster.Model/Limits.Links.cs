namespace DynaCluster.Model;

/// <summary>Bounds of the links between nodes.</summary>
public static partial class Limits
{
    /// <summary>The size of a frame with its header. The largest log entry fits in one frame.</summary>
    public const int FrameBytesMax = 16 * 1024 * 1024;

    /// <summary>The largest entry that may be appended to a log. It fits in a frame after a batch of smaller entries
    /// and their headers.</summary>
    public const int LogEntryBytesMax = 15 * 1024 * 1024;

    /// <summary>The most that one write may stage. The rest of its entry is table totals and the header.</summary>
    public const int WriteEffectBytesMax = LogEntryBytesMax - (256 * 1024);

    /// <summary>A group with more bytes than this to evaluate or to apply leaves the thread of the links.</summary>
    public const int LoopWorkBytesMax = 256 * 1024;

    /// <summary>The HTTP/2 flow control window in each direction.</summary>
    public const int LinkWindowBytes = 4 * 1024 * 1024;

    /// <summary>The timeout from the first packet to the peer's first response.</summary>
    public static readonly TimeSpan LinkConnectDuration = TimeSpan.FromSeconds(2);

    /// <summary>The first and the longest delay between connection attempts. It doubles after each failure.</summary>
    public static readonly TimeSpan LinkDelayFirst = TimeSpan.FromMilliseconds(50);
    public static readonly TimeSpan LinkDelayMax = TimeSpan.FromSeconds(1);

    /// <summary>The time without frames after which a ping is sent, and the time without a response to the ping after
    /// which the connection is considered dead.</summary>
    public static readonly TimeSpan LinkPingDelay = TimeSpan.FromSeconds(2);
    public static readonly TimeSpan LinkPingDuration = TimeSpan.FromSeconds(2);
}
