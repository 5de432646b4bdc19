namespace DynaCluster.Server.Options;

/// <summary>Every setting of the server. A name that is not listed here is rejected, whatever its source.</summary>
public static class OptionTable
{
    public static readonly OptionDefinition Config =
        new("config", "FILE", "The settings file (JSON). Default: ./dynacluster.json, if it exists.");

    public static readonly OptionDefinition Data =
        new("data", "DIR", "The data directory. It is created if it does not exist. Default: ./data.");

    public static readonly OptionDefinition Ephemeral =
        new("ephemeral", "", "Starts a temporary database for tests. It uses a temporary data directory and free ports "
            + "(unless you set ports), and does not sync to disk. The server prints its addresses as one line of JSON. "
            + "If its standard input is a pipe, it exits when the pipe closes. POST /reset deletes its tables and "
            + "applies --seed again.");

    public static readonly OptionDefinition Seed =
        new("seed", "PATH,...", "Creates tables and loads items at the start. Each PATH is a file or a directory with "
            + "CreateTable JSON, describe-table output, CloudFormation, SAM or Serverless Framework templates, NoSQL "
            + "Workbench models, dynamodump directories, or items. Tables that already exist are not changed.");

    public static readonly OptionDefinition SeedParameters =
        new("seed-parameters", "NAME=VALUE,...", "Values for the parameters and variables of the templates in --seed, "
            + "including AWS::StackName and the stage. Default: the templates' defaults.");

    public static readonly OptionDefinition Bind =
        new("bind", "ADDRESS", "The IP address of the HTTP, gRPC and node listeners. An address other than loopback "
            + "requires --certs, --proxies or --insecure. Default: 127.0.0.1.");

    public static readonly OptionDefinition Insecure =
        new("insecure", "", "Allows plaintext connections from other machines, without authentication unless --auth "
            + "enables it.");

    public static readonly OptionDefinition Auth =
        new("auth", "MODE", "Whether requests must be signed: on requires signatures, observe checks them but rejects "
            + "nothing, and off checks nothing. Default: off with --insecure, or on loopback without --proxies "
            + "and --proxy-protocol-port; otherwise on.");

    public static readonly OptionDefinition Audit =
        new("audit", "MODE", "What the audit log in the data directory records: changes records changes, denials and "
            + "new sessions, all also records reads and item requests, and off records nothing. Default: changes if "
            + "authentication is on, otherwise off.");

    public static readonly OptionDefinition FirstKey =
        new("first-key", "FILE", "An AWS credentials file with the first administrator's access key. It is used only "
            + "if the cluster has no key.");

    public static readonly OptionDefinition Keyring =
        new("keyring", "FILE", "The file with the keys that encrypt the secrets of access keys. Default: keyring in "
            + "the data directory.");

    public static readonly OptionDefinition MasterKey =
        new("master-key", "SOURCE,...", "Encrypts the data directory and the archive with a key from file:PATH, "
            + "env:NAME or exec:COMMAND. `dyna encryption keygen` creates one. Losing the key loses the data. During a "
            + "rotation, give the option twice: the first key encrypts, and both decrypt.");

    public static readonly OptionDefinition KmsKeys =
        new("kms-keys", "ARN,...", "The KMS key ARNs that tables may name in SSESpecification, with the wildcards * "
            + "and ?. Each is only a name for the master key. Default: any key with --ephemeral, otherwise none.");

    public static readonly OptionDefinition AllowPlainArchive =
        new("allow-plain-archive", "", "Lets an encrypted cluster read unencrypted archive files that it has not "
            + "written, such as the backups of an unencrypted cluster.");

    public static readonly OptionDefinition Certs =
        new("certs", "DIR", "The directory with ca.crt, tls.crt and tls.key, as written by `dyna certs create`. "
            + "Enables TLS. Changed files take effect without a restart.");

    public static readonly OptionDefinition PublicCerts =
        new("public-certs", "DIR", "The directory with a tls.crt and tls.key from a public certificate authority, "
            + "which the server presents to clients. Requires --certs.");

    public static readonly OptionDefinition ClearNodePort =
        new("clear-node-port", "", "Accepts both plaintext and TLS on all ports while a running cluster migrates to "
            + "TLS. Requires --certs.");

    public static readonly OptionDefinition Proxies =
        new("proxies", "CIDR,...", "The addresses of TLS-terminating proxies. The HTTP port accepts plaintext only "
            + "from them. Without --certs or --insecure, the gRPC and node listeners stay on loopback.");

    public static readonly OptionDefinition ProxyProtocolPort =
        new("proxy-protocol-port", "N", "A further port of the HTTP API, usually 8004, for load balancers that pass "
            + "TLS through and name the caller with the PROXY protocol (version 1 or 2). Requires --certs and "
            + "--proxy-protocol-from. Default: no such port.");

    public static readonly OptionDefinition ProxyProtocolFrom =
        new("proxy-protocol-from", "CIDR,...", "The addresses that may connect to --proxy-protocol-port. List only "
            + "load balancers, because a sender can name any caller.");

    public static readonly OptionDefinition MetricsToken =
        new("metrics-token", "FILE", "A file with the token that /metrics requires in the header Authorization: Bearer "
            + "TOKEN.");

    public static readonly OptionDefinition Port =
        new("port", "N", "The port of the DynamoDB HTTP API and the console. 0 selects a free port. Default: 8000.");

    public static readonly OptionDefinition AdminPort =
        new("admin-port", "N", "The port of /metrics, /healthz and /readyz. 0 selects a free port. Default: 8003, or "
            + "a free port if that is in use.");

    public static readonly OptionDefinition AdminBind =
        new("admin-bind", "ADDRESS", "The IP address of the admin listener. An address other than loopback requires "
            + "both --certs and --metrics-token, or --insecure. Default: 127.0.0.1.");

    public static readonly OptionDefinition Origins =
        new("origins", "ORIGIN,...", "Web origins that may call the HTTP API (CORS) in addition to localhost and "
            + "loopback addresses, for example https://app.example.com, or file:// for desktop applications.");

    public static readonly OptionDefinition Console =
        new("console", "MODE", "Whether the HTTP port serves the web console, the IAM API and the calls of dyna: "
            + "on or off. "
            + "Default: on.");

    public static readonly OptionDefinition Region =
        new("region", "NAME", "The region name in ARNs and signatures. Default: that of the last start, or "
            + "us-east-1.");

    public static readonly OptionDefinition Account =
        new("account", "ID", "The 12-digit account ID in ARNs. Default: that of the last start, or 000000000000.");

    public static readonly OptionDefinition RouteByRegion =
        new("route-by-region", "", "Forwards HTTP requests that are signed for another connected region to that "
            + "region, so that one endpoint serves all regions. Terraform needs this for global tables.");

    public static readonly OptionDefinition AcceptOtherRegions =
        new("accept-other-regions", "", "Applies a request that is signed for another connected region to this "
            + "region's tables, instead of rejecting it. It has no effect with --auth on.");

    public static readonly OptionDefinition ErrorStyle =
        new("error-style", "STYLE", "The wording of validation errors: current follows DynamoDB's current messages, "
            + "and earlier its older ones. Default: current.");

    public static readonly OptionDefinition StrictValidation =
        new("strict-validation", "", "Rejects requests that work here but that DynamoDB rejects. Use it to test an "
            + "application that will run on AWS.");

    public static readonly OptionDefinition Groups =
        new("groups", "N", "The number of partition groups that a new cluster starts with, from 1 to 512. "
            + "Default: one per two processors, from 1 to 4.");

    public static readonly OptionDefinition Throughput =
        new("throughput", "MODE", "Whether a new cluster throttles requests above the provisioned units and "
            + "on-demand maximums of its tables: off, on or strict, which adds DynamoDB's limits per partition and "
            + "per table. For an existing cluster, use dyna capacity. Default: off.");

    public static readonly OptionDefinition DiskReserve =
        new("disk-reserve", "SIZE", "The free disk space below which writes that add data are rejected, for example "
            + "100MB. Default: a quarter of the space available for data, at most 1 GiB; or 5% of that space if this "
            + "is more.");

    public static readonly OptionDefinition Memory =
        new("memory", "SIZE", "The memory that the process may use, at least 512MiB, for example 8GiB. The block "
            + "cache gets what requests and writes do not need: about half of 2GiB or more. Default: no limit, and "
            + "caches that are sized from the machine's or container's memory.");

    public static readonly OptionDefinition RowCache =
        new("row-cache", "MODE", "Whether a storage node keeps recently read items decrypted in memory, in up to half "
            + "of the block cache's share: on or off. Reads return the same results either way. Default: on.");

    public static readonly OptionDefinition SlowRequestTime =
        new("slow-request-time", "TIME", "Requests for items that take at least this long are logged, without keys or "
            + "values, and at most once in 10 s. Default: 500ms.");

    public static readonly OptionDefinition Patterns =
        new("patterns", "MODE", "Whether this node counts its requests by access pattern, for dyna patterns and the "
            + "console: on or off. Default: on.");

    public static readonly OptionDefinition NodePort =
        new("node-port", "N", "The port for traffic between the nodes of a cluster. 0 selects a free port. Default: "
            + "8002, or a free port if that is in use.");

    public static readonly OptionDefinition GrpcPort =
        new("grpc-port", "N", "The port of the gRPC API, used by DynaCluster.Client, dyna and other regions. 0 selects "
            + "a free port. Default: 8001, or a free port if that is in use.");

    public static readonly OptionDefinition Cache =
        new("cache", "SIZE", "The size of a cache for eventually consistent reads, at least 1MiB, for example 256MiB. "
            + "It follows every write within a second. Default: no cache.");

    public static readonly OptionDefinition DaxPort =
        new("dax-port", "N", "The port for DAX clients, usually 8111, or 9111 with TLS. 0 selects a free port. "
            + "Default: no DAX listener.");

    public static readonly OptionDefinition DaxAdvertise =
        new("dax-advertise", "IP:PORT", "Where DAX clients reach this node, for example behind a port mapping. "
            + "Default: the IP address of --advertise or --bind, and --dax-port.");

    public static readonly OptionDefinition Advertise =
        new("advertise", "HOST", "The host name or address at which other nodes and clients reach this node. Default: "
            + "the --bind address, or the machine's name if that address is a wildcard.");

    public static readonly OptionDefinition Zone =
        new("zone", "NAME", "The node's availability zone. The replicas of a group are placed in different zones. "
            + "Default: that of the last start, or zone-1. A new storage node with --join must specify it.");

    public static readonly OptionDefinition Stretch =
        new("stretch", "REGION,...", "Makes the node part of a stretch cluster, which strongly consistent global "
            + "tables need. Lists its three regions in the preferred order of leadership; --zone must be one of them. "
            + "The node has no router role. The list cannot change. Default: that of the last start.");

    public static readonly OptionDefinition Roles =
        new("roles", "ROLE,...", "The node's roles: storage holds replicas, router serves the DynamoDB API, and "
            + "replicator exchanges changes with other regions. Default: all three.");

    public static readonly OptionDefinition Join =
        new("join", "HOST:NODEPORT,...", "The addresses of other nodes' node ports. A node with an empty data "
            + "directory waits until one of them responds, and joins its cluster.");

    public static readonly OptionDefinition Bootstrap =
        new("bootstrap", "", "Creates a new cluster if the data directory is empty and every node in --join reports "
            + "that it belongs to none. Without --join, a node with an empty data directory always creates a cluster.");

    public static readonly OptionDefinition BootstrapFile =
        new("bootstrap-file", "FILE", "Acts as --bootstrap while this file exists. The node deletes the file as soon "
            + "as it belongs to a cluster, so it never creates a second one. Requires --join.");

    public static readonly OptionDefinition ProtectNewTables =
        new("protect-new-tables", "", "Makes a new cluster give every new table point-in-time recovery for 35 days, "
            + "and a daily backup of which 7 are kept. For an existing cluster, use dyna backup defaults.");

    public static readonly OptionDefinition IncrementalBackups =
        new("incremental-backups", "", "Makes the daily backups of --protect-new-tables incremental, so that most of "
            + "them store only what has changed.");

    public static readonly OptionDefinition IdleTimeout =
        new("idle-timeout", "TIME", "How long a client's connection stays open without a request. It should exceed "
            + "the idle timeout of a load balancer in front of the node: 10s to 24h. Default: 130s.");

    public static readonly OptionDefinition StopDelay =
        new("stop-delay", "TIME", "How long the node still serves requests after SIGTERM, while /readyz returns 503, "
            + "so that a load balancer can move its clients first: 0 to 5m. Default: 0.");

    public static readonly OptionDefinition TtlSweepInterval =
        new("ttl-sweep-interval", "TIME", "The interval between checks for expired items, for example 500ms. Default: "
            + "3s.");

    public static readonly OptionDefinition TtlChangeInterval =
        new("ttl-change-interval", "TIME", "The minimum time between two UpdateTimeToLive calls for one table. An "
            + "earlier call is rejected. Default: 1h.");

    public static readonly OptionDefinition ClockOffsetMax =
        new("clock-offset-max", "TIME", "The largest offset from the other nodes' clocks at which this node may be a "
            + "leader, for example 5s. Default: 500ms.");

    public static readonly OptionDefinition Split =
        new("split", "MODE", "When partition groups split by themselves: off, size, or on, which is by size and by "
            + "heat. Give all storage nodes the same options of this section. Default: on.");

    public static readonly OptionDefinition SplitSize =
        new("split-size", "SIZE", "The size on disk at which a group splits. Default: 8GiB, or 32GiB on a single node "
            + "and when there are more groups than processors.");

    public static readonly OptionDefinition SplitBusy =
        new("split-busy", "PERCENT", "A group is hot while it spends more than this part of the time on evaluating "
            + "writes, and its machine has idle processors. Default: 70.");

    public static readonly OptionDefinition SplitAfter =
        new("split-after", "TIME", "How long a group must be hot before it splits. Default: 5m.");

    public static readonly OptionDefinition ReplaceAfter =
        new("replace-after", "TIME", "How long a storage node must be unreachable before other nodes take over its "
            + "replicas, or 0 for never. Until then, the log that it has missed is kept if there is room. "
            + "Default: 15m.");

    public static readonly OptionDefinition CheckInterval =
        new("check-interval", "TIME", "How often the node verifies the checksums of each replica, or 0 for never. "
            + "Replicas are compared at seven times this interval. Default: 1d, or 0 with --ephemeral.");

    public static readonly OptionDefinition TransferRate =
        new("transfer-rate", "SIZE", "The bytes per second that the node may read for copies of replicas, backups and "
            + "checks together, at least 1MiB. Default: 25MiB per processor, from 100MiB to 600MiB.");

    public static readonly OptionDefinition RegionBacklog =
        new("region-backlog", "SIZE", "The maximum replication backlog kept for an unavailable region, per table and "
            + "partition group. If it is exceeded, the two regions are compared and resynchronized when the other one "
            + "returns. Default: 4GiB.");

    public static readonly OptionDefinition Archive =
        new("archive", "LOCATION", "Where backups and the data for point-in-time recovery are stored: a directory or "
            + "s3://BUCKET/PREFIX. All storage nodes of a cluster must use the same archive. Without --master-key, "
            + "anyone who can read the archive can read the items. Default: archive in the data directory, which "
            + "works for a single node only and is lost with its disk.");

    public static readonly OptionDefinition JournalInterval =
        new("journal-interval", "TIME", "How often the changes of tables with point-in-time recovery are written to "
            + "the archive, from 100ms to 5m. If the whole cluster is lost, so are the changes of about this long. "
            + "Default: 1m.");

    public static readonly OptionDefinition Buckets =
        new("buckets", "LOCATION", "The buckets that imports read and exports write: the subdirectories of a "
            + "directory, or s3:// for the buckets that the server's S3 credentials can access. Without it, imports "
            + "and exports are rejected.");

    public static readonly OptionDefinition KinesisEndpoint =
        new("kinesis-endpoint", "URL", "The Kinesis-compatible service that receives the changes of tables with a "
            + "Kinesis destination. Every storage node needs it. Default: none, so enabling a destination fails.");

    public static readonly OptionDefinition KinesisRegion =
        new("kinesis-region", "NAME", "The region of the Kinesis endpoint. Default: the value of --region.");

    public static readonly OptionDefinition KinesisCredentials =
        new("kinesis-credentials", "SOURCE", "The source of the credentials for Kinesis: standard or instance, as for "
            + "--s3-credentials. Default: standard.");

    public static readonly OptionDefinition KinesisBacklog =
        new("kinesis-backlog", "SIZE", "The maximum size of the changes that wait for Kinesis, per table and partition "
            + "group. If it is exceeded, the oldest changes are not sent. At least 16MiB. Default: no limit.");

    public static readonly OptionDefinition S3Endpoint =
        new("s3-endpoint", "URL", "The S3-compatible store of --archive and --buckets, for example "
            + "https://s3.example.com:9000. Default: Amazon S3.");

    public static readonly OptionDefinition S3Region =
        new("s3-region", "NAME", "The region of the S3 buckets. Default: the value of --region.");

    public static readonly OptionDefinition S3Credentials =
        new("s3-credentials", "SOURCE", "The source of the credentials for S3: standard uses an access key in the "
            + "environment, a web identity, an AWS profile or the container's role, and instance uses the EC2 instance "
            + "metadata service. Default: standard.");

    public static readonly OptionDefinition Site =
        new("site", "NAME", "A name for the place where the node runs, such as its Kubernetes namespace. After it "
            + "changes, the node may be a clone and waits for `dyna node confirm`. Default: that of the last start.");

    public static readonly OptionDefinition HoldLevel =
        new("hold-level", "", "Keeps the cluster at its current feature level, so that an upgrade can be rolled back. "
            + "Features of higher levels are rejected until no node has this option.");

    public static readonly OptionDefinition LogLevel =
        new("log-level", "LEVEL", "The lowest severity that is logged: debug, information, warning or error. debug "
            + "adds connection and TLS handshake events. The start-up messages appear at every level. Default: "
            + "information.");

    public static OptionSection Security { get; } = new(
        "Security",
        [
            Auth, Audit, Insecure, Certs, PublicCerts, ClearNodePort, Proxies, ProxyProtocolPort, ProxyProtocolFrom,
            Origins, FirstKey, Keyring, MetricsToken,
        ]);

    public static OptionSection Encryption { get; } =
        new("Encryption at rest", [MasterKey, KmsKeys, AllowPlainArchive]);

    public static OptionSection Cluster { get; } = new(
        "Cluster",
        [
            Zone, Stretch, Roles, Join, Bootstrap, BootstrapFile, Throughput, ProtectNewTables, IncrementalBackups,
            ClockOffsetMax, Site,
            HoldLevel,
        ]);

    /// <summary>The settings by subject, as in --help and docs/reference/configuration.md.</summary>
    public static IReadOnlyList<OptionSection> Sections { get; } =
    [
        new("General", [Config, LogLevel, SlowRequestTime, Patterns, StopDelay, IdleTimeout]),
        new("Storage", [Data, Groups, DiskReserve, Memory, RowCache]),
        new("Backups, exports and imports", [Archive, JournalInterval, Buckets, S3Endpoint, S3Region, S3Credentials]),
        new("Kinesis destinations", [KinesisEndpoint, KinesisRegion, KinesisCredentials, KinesisBacklog]),
        new("Network", [Bind, Advertise, Port, GrpcPort, NodePort, AdminPort, AdminBind, Console]),
        Security,
        new("Cache and DAX", [Cache, DaxPort, DaxAdvertise]),
        Encryption,
        Cluster,
        new("Splits and repairs", [Split, SplitSize, SplitBusy, SplitAfter, ReplaceAfter, CheckInterval, TransferRate]),
        new("Region and account", [Region, Account, RegionBacklog, RouteByRegion, AcceptOtherRegions]),
        new("Time to live (TTL)", [TtlSweepInterval, TtlChangeInterval]),
        new("Testing and compatibility", [Ephemeral, Seed, SeedParameters, StrictValidation, ErrorStyle]),
    ];

    /// <summary>In the order that they are shown.</summary>
    public static IReadOnlyList<OptionDefinition> All { get; } =
        [.. Sections.SelectMany(static section => section.Options)];

    /// <summary>By its name or its variable's, however people write those.</summary>
    public static OptionDefinition? Find(string name)
        => All.FirstOrDefault(o => OptionNames.AreSame(o.Name, name) || OptionNames.AreSame(o.Variable, name));
}
