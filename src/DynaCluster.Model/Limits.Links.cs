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

    /// <summary>Queued frames are batched up to this many bytes. Larger messages fall out of the CPU cache as they pass
    /// through HTTP/2, and cost more per frame.</summary>
    public const int LinkBatchBytesMax = 128 * 1024;

    /// <summary>A frame of at least this size is sent alone, so that no others wait while it is copied.</summary>
    public const int LinkFrameAloneBytes = 64 * 1024;

    /// <summary>The size of one link's send queue. If it is full, a call fails immediately.</summary>
    public const int LinkQueueBytesMax = 16 * 1024 * 1024;

    /// <summary>The part of the queue that long frames may fill. The rest is left for votes and heartbeats.</summary>
    public const int LinkQueueLongBytesMax = 12 * 1024 * 1024;

    /// <summary>A frame above this size is a long frame.</summary>
    public const int LinkFrameLongBytes = 4 * 1024;

    /// <summary>The pending calls of one link. Further calls fail immediately.</summary>
    public const int LinkCallsMax = 16_384;

    /// <summary>Read barriers in one frame.</summary>
    public const int LinkConfirmsMax = 4_096;

    /// <summary>How long new read barriers wait for the response to the previous ones, so that one frame at a time
    /// carries them all. After this time, the response is considered lost.</summary>
    public static readonly TimeSpan LinkConfirmPatience = TimeSpan.FromMilliseconds(10);

    /// <summary>The bytes of received messages that frames in progress may retain. Beyond this, frames are copied, so
    /// that each retains only its own bytes.</summary>
    public const int LinkHeldBytesMax = 32 * 1024 * 1024;

    /// <summary>The frames of one group that are queued or in progress. Further frames are rejected.</summary>
    public const int GroupInboxFramesMax = 1_024;
    public const int GroupInboxBytesMax = 32 * 1024 * 1024;

    /// <summary>The largest message of any service on the node port: a full batch followed by the largest request.
    /// </summary>
    public const int NodePortMessageBytesMax = 2 * FrameBytesMax;

    /// <summary>The HTTP/2 flow control window in each direction.</summary>
    public const int LinkWindowBytes = 4 * 1024 * 1024;

    /// <summary>Connections from other nodes. Further connections are closed immediately.</summary>
    public const int NodePortConnectionsMax = 1_024;

    /// <summary>The timeout from the first packet to the peer's first response.</summary>
    public static readonly TimeSpan LinkConnectDuration = TimeSpan.FromSeconds(2);

    /// <summary>The first and the longest delay between connection attempts. It doubles after each failure.</summary>
    public static readonly TimeSpan LinkDelayFirst = TimeSpan.FromMilliseconds(50);
    public static readonly TimeSpan LinkDelayMax = TimeSpan.FromSeconds(1);

    /// <summary>The time without frames after which a ping is sent, and the time without a response to the ping after
    /// which the connection is considered dead.</summary>
    public static readonly TimeSpan LinkPingDelay = TimeSpan.FromSeconds(2);
    public static readonly TimeSpan LinkPingDuration = TimeSpan.FromSeconds(2);

    /// <summary>How long a stopping node waits for the other nodes to close their request streams.</summary>
    public static readonly TimeSpan LinkDrainDuration = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the node port's connections have to end once the port is being closed.</summary>
    public static readonly TimeSpan NodePortStopDuration = TimeSpan.FromSeconds(1);

    /// <summary>The most bytes in one read from another node.</summary>
    public const int LinkBlockBytes = 64 * 1024;

    /// <summary>Blocks of that size that are kept for the next reads.</summary>
    public const int LinkBlocksKept = 64;

    /// <summary>Another node may be unreachable for this long, as in a restart, before a warning is logged.</summary>
    public static readonly TimeSpan OutageWarningDelay = TimeSpan.FromSeconds(20);
}
