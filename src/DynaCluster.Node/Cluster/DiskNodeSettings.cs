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

    /// <summary>
    /// False if the operator did not choose the port. The node then picks another port if this one is in use.
    /// </summary>
    public bool IsNodePortFixed { get; init; } = true;

    /// <summary>How the node joins or creates a cluster when its data directory is new.</summary>
    public required ClusterEntrySettings Entry { get; init; }

    /// <summary>The failure domain that the node is in.</summary>
    public string Zone { get; init; } = "zone-1";

    /// <summary>The value of --stretch. The timing of <see cref="Groups"/> must match it.</summary>
    public IReadOnlyList<string> StretchZones { get; init; } = [];

    /// <summary>
    /// Keeps the cluster at its feature level, so that a rollback to an older version stays possible.
    /// </summary>
    public bool HoldsLevel { get; init; }

    /// <summary>The node port prepares its services when it gets the first call, which shortens the start.</summary>
    public bool MapsOnFirstCall { get; init; }

    /// <summary>The certificates for TLS between nodes; null if nodes communicate in plaintext.</summary>
    public NodeCertificates? Certificates { get; init; }

    /// <inheritdoc cref="Certificates"/>
    public ChannelTls? Tls => ChannelTls.BetweenNodes(Certificates);

    public NodeKeys Keys { get; init; } = NodeKeys.None;

    /// <summary>The path of the keyring, which is encrypted with the other files; null if there is none.</summary>
    public string? KeyringFile { get; init; }

    /// <summary>Whether a cluster that this node creates requires authentication from the start.</summary>
    public required bool RequiresCredentials { get; init; }

    /// <summary>The throughput mode of a cluster that this node creates.</summary>
    public Protocol.ThroughputMode Throughput { get; init; }

    /// <inheritdoc cref="NodeSettings.DefaultProtection"/>
    public Protocol.DefaultProtection? DefaultProtection { get; init; }

    /// <summary>The version of the program.</summary>
    public string Version { get; init; } = "";

    /// <summary>The host name that other nodes use for this one; null to use the address that it listens on.</summary>
    public string? AdvertisedHost { get; init; }

    /// <summary>The value of --site; empty if it was omitted.</summary>
    public required string Site { get; init; }

    public required INodeOwner Owner { get; init; }

    public ElasticitySettings Elasticity { get; init; } = new();

    /// <summary>The memory of the whole process, which bounds the number of its replicas.</summary>
    public long MemoryBytes { get; init; } = long.MaxValue;

    /// <summary>The advertised host:port of the HTTP or gRPC API; empty if the node does not serve that API.</summary>
    public string HttpAddress { get; init; } = "";

    /// <inheritdoc cref="HttpAddress"/>
    public string GrpcAddress { get; init; } = "";

    /// <summary>Whether the node may hold replicas.</summary>
    public bool IsStorage { get; init; } = true;

    public required MemoryShares Memory { get; init; }

    public DescriptorShares Descriptors { get; init; } = DescriptorShares.Ample;

    /// <summary>The limit for snapshots, backups and checks together; null to derive it from the processors.</summary>
    public long? TransferBytesPerSecond { get; init; }

    /// <summary>Whether a part of the block cache's memory holds decrypted rows.</summary>
    public bool CachesRows { get; init; } = true;

    /// <summary>Whether the node has the replicator role. Other regions reach it through its gRPC API.</summary>
    public bool IsReplicator { get; init; }

    public GroupSettings Groups { get; init; } = new();

    public required TimeProvider Time { get; init; }

    /// <summary>Seeds all randomness in the node.</summary>
    public required Random Random { get; init; }

    /// <summary>
    /// The free space below which writes that add data are rejected; null to derive it from the size of the disk.
    /// </summary>
    public long? ReserveBytes { get; init; }

    public bool HasBallast { get; init; } = true;

    internal ClusterClients OpenClients(ulong run) => new(Time, Tls, run) { Timing = Groups.Timing };
}
