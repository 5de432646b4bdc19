using System.Net;
using DynaCluster.Model;
using DynaCluster.Model.Encryption;
using DynaCluster.Node.Groups;
using DynaCluster.Placement.Plans;
using DynaCluster.Protocol.Channels;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Node.Cluster;

/// <summary>The location of a node's data, and the initial settings for a new data directory.</summary>
public sealed record DiskNodeSettings
{
    public required string Folder { get; init; }

    public required string Region { get; init; }

    public required string Account { get; init; }

    /// <summary>Where other nodes reach this one; port 0 picks a free one.</summary>
    public required IPEndPoint NodePort { get; init; }

    /// <summary>False: when the port is taken another one is picked, since nobody typed it.</summary>
    public bool IsNodePortFixed { get; init; } = true;

    /// <summary>How the node comes to a cluster when its folder is new.</summary>
    public required ClusterEntrySettings Entry { get; init; }

    /// <summary>The failure domain that the node is in.</summary>
    public string Zone { get; init; } = "zone-1";

    /// <summary>The cluster is not to do what would end the way back to an older program.</summary>
    public bool HoldsLevel { get; init; }

    /// <summary>The node port prepares its services when it gets the first call, which shortens the start.</summary>
    public bool MapsOnFirstCall { get; init; }

    /// <summary>Null: nodes speak clear text.</summary>
    public NodeCertificates? Certificates { get; init; }

    /// <inheritdoc cref="Certificates"/>
    public ChannelTls? Tls => ChannelTls.BetweenNodes(Certificates);

    public NodeKeys Keys { get; init; } = NodeKeys.None;

    /// <summary>The path of the keyring, which is encrypted with the other files; null if there is none.</summary>
    public string? KeyringFile { get; init; }

    /// <summary>A cluster that this node makes asks for credentials from its start.</summary>
    public bool RequiresCredentials { get; init; }

    /// <summary>The mode of a cluster that this node creates.</summary>
    public Protocol.ThroughputMode Throughput { get; init; }

    /// <summary>How other nodes name this one's host; null: by the address that it listens on.</summary>
    public string? AdvertisedHost { get; init; }

    /// <summary>Called when it is known who the node is, before anything in its folder is made.</summary>
    public Action<NodeIdentity> Identified { get; init; } = static _ => { };

    /// <summary>Called before the node takes a group that an earlier version would ignore (hazard E22).</summary>
    public Action? TakingSplitGroup { get; init; }

    public ElasticitySettings Elasticity { get; init; } = new();

    /// <summary>The memory of the whole process, which bounds the number of its replicas.</summary>
    public long MemoryBytes { get; init; } = long.MaxValue;

    /// <summary>host:port of the doors of applications, as they are told; empty: there is none.</summary>
    public string HttpAddress { get; init; } = "";

    /// <inheritdoc cref="HttpAddress"/>
    public string GrpcAddress { get; init; } = "";

    /// <summary>Whether the node may hold replicas.</summary>
    public bool IsStorage { get; init; } = true;

    public required MemoryShares Memory { get; init; }

    /// <summary>Other regions find a replicator at its gRPC door.</summary>
    public bool IsReplicator { get; init; }

    public GroupSettings Groups { get; init; } = new();

    public required TimeProvider Time { get; init; }

    /// <summary>Seeds everything that needs chance.</summary>
    public required Random Random { get; init; }

    /// <summary>Free space below which growing writes are refused; null: by the size of the disk.</summary>
    public long? ReserveBytes { get; init; }

    public bool HasBallast { get; init; } = true;
}
