namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>The current master key and the one that it replaces.</summary>
    public const int MasterKeysMax = 2;

    /// <summary>Nodes of one cluster that are not removed.</summary>
    public const int NodesMax = 100;

    public const int NodeIncarnationBytes = 16;
    public const int NodeAddressLengthMax = 260;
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

    public const int PartitionFragmentBytes = 1024 * 1024;

    /// <summary>How often a node is pinged while requests wait for it, and how long it may be unresponsive before they
    /// go to other nodes: two election timeouts.</summary>
    public static readonly TimeSpan PartitionPulse = TimeSpan.FromMilliseconds(200);
    public static readonly TimeSpan PartitionSilenceMax = TimeSpan.FromMilliseconds(1_200);

    /// <summary>The timeouts of a status call to another node, and of a call that changes something.</summary>
    public static readonly TimeSpan ClusterAnswerDuration = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan ClusterJoinDuration = TimeSpan.FromSeconds(10);

    /// <summary>How long a node may take to read all of a group's data for its digest.</summary>
    public static readonly TimeSpan ClusterDigestDuration = TimeSpan.FromMinutes(10);

    /// <summary>The attempts to get the digests of a group's replicas at one common log index, how far beyond the
    /// highest applied index the first attempt aims, and how long a replica waits to reach that index.</summary>
    public const int DigestAttemptsMax = 6;
    public const int DigestLead = 64;
    public static readonly TimeSpan DigestWaitDuration = TimeSpan.FromSeconds(2);

    /// <summary>The pause between the two samples that show whether a group is receiving writes.</summary>
    public static readonly TimeSpan DigestLookPause = TimeSpan.FromMilliseconds(100);

    /// <summary>How long an eventually consistent read waits for a write that its router has acknowledged, before it
    /// tries another replica. This is slightly longer than a commit notification takes.</summary>
    public static readonly TimeSpan FollowerWait = TimeSpan.FromMilliseconds(30);

    /// <summary>The pause between attempts to find a node that has the catalog.</summary>
    public static readonly TimeSpan CatalogWatchPause = TimeSpan.FromMilliseconds(250);

    /// <summary>How often a node that serves a catalog watch checks that it still hears from the leader.</summary>
    public static readonly TimeSpan CatalogSourceLook = TimeSpan.FromSeconds(2);

    /// <summary>The interval between checks for replicas and leaders that should move.</summary>
    public static readonly TimeSpan PlacementPause = TimeSpan.FromMilliseconds(300);

    /// <summary>The minimum time between two leadership transfers of a group.</summary>
    public static readonly TimeSpan LeaderRest = TimeSpan.FromSeconds(10);

    /// <summary>The pause between a stopping node's attempts to transfer them.</summary>
    public static readonly TimeSpan HandOverPause = TimeSpan.FromMilliseconds(200);

    /// <summary>How long a caught-up node waits until all others can reach it: twice the DNS cache time of Kubernetes.
    /// A peer that still cannot reach it has a problem of its own.</summary>
    public static readonly TimeSpan UnreachedPatience = TimeSpan.FromMinutes(1);

    /// <summary>The pause between a node's attempts to join or to register its address.</summary>
    public static readonly TimeSpan JoinPause = TimeSpan.FromMilliseconds(250);
}
