using System.Net;
using DynaCluster.Model;
using DynaCluster.Node.Expiry;
using DynaCluster.Placement.Plans;
using DynaCluster.Protocol;
using DynaCluster.Router.Requests;

namespace DynaCluster.Server.Options;

/// <summary>The parsed and validated settings. They are not validated again.</summary>
public sealed record ServerOptions
{
    /// <summary>Full path; empty for an ephemeral server that is not started yet.</summary>
    public required string Data { get; init; }

    /// <summary>The data goes with the server, and <see cref="Data"/> is made for it.</summary>
    public required bool IsEphemeral { get; init; }

    /// <summary>A test has started the server. It prints its addresses as JSON, and exits when its input closes.
    /// </summary>
    public bool IsChild { get; init; }

    /// <summary>Null unless the server replaces DynamoDB Local.</summary>
    public LocalOptions? Local { get; init; }

    /// <summary>The gRPC API is probably unused, so preparing it at the start would waste time and memory.</summary>
    public bool DefersGrpc => IsEphemeral || (GrpcPort is null or 0 && Join is [] && IPAddress.IsLoopback(GrpcBind));

    /// <summary>Full paths of files and directories.</summary>
    public IReadOnlyList<string> Seeds { get; init; } = [];

    public IReadOnlyDictionary<string, string> SeedParameters { get; init; } = new Dictionary<string, string>();

    public required IPAddress Bind { get; init; }

    public required bool Insecure { get; init; }

    public required SecurityOptions Security { get; init; }

    /// <summary>What this node asks for, unless its cluster asks for more.</summary>
    public AuthMode Auth => Security.Auth
        ?? (Insecure || Local is not null
            || (IPAddress.IsLoopback(Bind) && Security is { Proxies: [], ProxyProtocolPort: null })
            ? AuthMode.Off
            : AuthMode.On);

    /// <summary>Whether the doors of applications take clear text from everybody who reaches them.</summary>
    public bool TakesClearText => Insecure || Security.ClearNodePort || Security.Certs is null;

    /// <summary>Whether callers of the HTTP API must use TLS, to this node or to one of its proxies.</summary>
    public bool HttpRequiresTls => !TakesClearText || (Security.Proxies.Count > 0 && !Insecure);

    /// <summary>Of the gRPC port and the node port: proxies stand before the DynamoDB door alone.</summary>
    public IPAddress GrpcBind
        => Insecure || Security.Certs is not null || IPAddress.IsLoopback(Bind) ? Bind : IPAddress.Loopback;

    /// <summary>How others name the host of those two ports.</summary>
    public string GrpcHost => GrpcBind.Equals(Bind) ? Host : GrpcBind.ToString();

    /// <summary>0: any free one.</summary>
    public required int Port { get; init; }

    /// <inheritdoc cref="NodePort"/>
    public required int? AdminPort { get; init; }

    public required IPAddress AdminBind { get; init; }

    /// <summary>Of web pages that may call, beside those of this machine; as browsers write them.</summary>
    public required IReadOnlyList<string> Origins { get; init; }

    /// <summary>0: any free one. Null: the default one, or any free one when that is taken.</summary>
    public required int? NodePort { get; init; }

    /// <inheritdoc cref="NodePort"/>
    public required int? GrpcPort { get; init; }

    /// <summary>The size of the read cache; null for none.</summary>
    public long? CacheBytes { get; init; }

    /// <summary>Null for no DAX listener, and 0 for any free port.</summary>
    public int? DaxPort { get; init; }

    /// <summary>Null for the node's own address and <see cref="DaxPort"/>.</summary>
    public IPEndPoint? DaxAdvertise { get; init; }

    public const int GrpcPortDefault = 8001;

    public const int NodePortDefault = 8002;

    public const int AdminPortDefault = 8003;

    /// <summary>Null: the address that it listens on.</summary>
    public required string? Advertise { get; init; }

    /// <summary>How others name this host.</summary>
    public string Host => Advertise
        ?? (Bind.Equals(IPAddress.Any) || Bind.Equals(IPAddress.IPv6Any) ? Environment.MachineName : Bind.ToString());

    public required string Zone { get; init; }

    /// <summary>Empty unless the node belongs to a stretch cluster.</summary>
    public IReadOnlyList<string> Stretch { get; init; } = [];

    /// <summary>Empty if it was omitted.</summary>
    public string Site { get; init; } = "";

    /// <summary>It may hold replicas.</summary>
    public required bool IsStorage { get; init; }

    /// <summary>It has a DynamoDB door.</summary>
    public required bool IsRouter { get; init; }

    /// <summary>It ships changes to other regions and takes theirs.</summary>
    public required bool IsReplicator { get; init; }

    /// <summary>host:port of other nodes' node ports.</summary>
    public required IReadOnlyList<string> Join { get; init; }

    /// <summary>The zone is specified or stored, and not the default.</summary>
    public bool HasZone { get; init; }

    public required bool Bootstrap { get; init; }

    /// <summary>A full path, or null.</summary>
    public string? BootstrapFile { get; init; }

    /// <summary>A cluster that this node creates has default protection.</summary>
    public bool ProtectsNewTables { get; init; }

    /// <summary>The schedule of that default protection is incremental.</summary>
    public bool HasIncrementalBackups { get; init; }

    /// <summary>For how long the server still serves requests after a signal.</summary>
    public TimeSpan StopDelay { get; init; }

    /// <summary>For how long a client's connection stays open without a request.</summary>
    public TimeSpan IdleTimeout { get; init; } = Limits.HttpIdleDuration;

    public required string Region { get; init; }

    public required string Account { get; init; }

    /// <summary>HTTP requests go to the region for which they are signed.</summary>
    public bool RoutesByRegion { get; init; }

    public bool AcceptsOtherRegions { get; init; }

    public bool HasConsole { get; init; } = true;

    public bool CountsPatterns { get; init; } = true;

    /// <summary>Only development servers list their recent requests, whose errors can quote values.</summary>
    public bool RecordsRequests => CountsPatterns && (IsEphemeral || Local is not null);

    public required ErrorStyle ErrorStyle { get; init; }

    /// <summary>The mode of a cluster that this node creates; null if the option is not given.</summary>
    public Protocol.ThroughputMode? Throughput { get; init; }

    public bool HasStrictValidation { get; init; }

    /// <summary>Null: as the folder has it, and <see cref="GroupsDefault"/> in a new one.</summary>
    public required int? Groups { get; init; }

    /// <summary>
    /// The free disk space below which writes that add data are rejected. Null selects the default: a quarter of the
    /// space available for data, capped at 1 GiB, or 5% of that space if this is more.
    /// </summary>
    public required long? DiskReserveBytes { get; init; }

    /// <summary>The limit of the process's memory; null for none.</summary>
    public long? MemoryBytes { get; init; }

    /// <summary>Null to derive it from the processors.</summary>
    public long? TransferBytesPerSecond { get; init; }

    public bool CachesRows { get; init; } = true;

    /// <summary>Requests that take at least this long are logged.</summary>
    public TimeSpan SlowRequestTime { get; init; } = RouterOptions.SlowRequestTimeDefault;

    public required TtlTiming Ttl { get; init; }

    public required TimeSpan ClockOffsetMax { get; init; }

    /// <summary>Zero for no background checks.</summary>
    public required TimeSpan CheckInterval { get; init; }

    /// <summary>Of one table in one group.</summary>
    public required long RegionBacklogBytes { get; init; }

    public ElasticitySettings Elasticity { get; init; } = new();

    public BackupOptions Backups { get; init; } = new();

    /// <summary>Null without --kinesis-endpoint.</summary>
    public KinesisOptions? Kinesis { get; init; }

    public required bool HoldsLevel { get; init; }

    /// <summary>The lowest severity that is logged: Debug, Information, Warning or Error.</summary>
    public LogLevel LogLevel { get; init; } = LogLevel.Information;

    /// <summary>One for two processors, 1 to 4. An entry of the log costs every replica the same however many writes it
    /// has, and more groups spread the same writes over more entries (docs/internals/adr/0015).</summary>
    public static int GroupsDefault => Math.Clamp(Environment.ProcessorCount / 2, 1, 4);
}
