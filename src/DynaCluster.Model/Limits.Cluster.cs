namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>The current master key and the one that it replaces.</summary>
    public const int MasterKeysMax = 2;

    /// <summary>Nodes of one cluster that are not removed.</summary>
    public const int NodesMax = 100;

    public const int ZoneNameLengthMax = 64;

    /// <summary>Pending requests to one other node, and requests from one other node that are being served. Further
    /// requests fail as not applied.</summary>
    public const int PartitionCallsMax = 8_192;

    /// <summary>Queued requests or responses are batched up to this many bytes.</summary>
    public const int PartitionBatchBytes = 128 * 1024;

    /// <summary>The largest message between nodes: a full batch followed by the largest request or response.</summary>
    public const int PartitionMessageBytesMax = 32 * 1024 * 1024;

    /// <summary>The largest request or response that fits after a full batch and its framing. A larger request is
    /// rejected before it is sent, and a larger response is sent in fragments.</summary>
    public const int PartitionCallBytesMax = PartitionMessageBytesMax - (4 * PartitionBatchBytes);

    /// <summary>The interval between checks for replicas and leaders that should move.</summary>
    public static readonly TimeSpan PlacementPause = TimeSpan.FromMilliseconds(300);

    /// <summary>The minimum time between two leadership transfers of a group.</summary>
    public static readonly TimeSpan LeaderRest = TimeSpan.FromSeconds(10);

    /// <summary>The pause between a node's attempts to join or to register its address.</summary>
    public static readonly TimeSpan JoinPause = TimeSpan.FromMilliseconds(250);
}
