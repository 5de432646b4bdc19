using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using DynaCluster.Capacity.Metering;
using DynaCluster.Capacity.Services;
using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Expressions;
using DynaCluster.Model;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Time;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Keys;
using DynaCluster.Node.Kinesis;
using DynaCluster.Node.Recovery;
using DynaCluster.Node.Regions;
using DynaCluster.Node.Salvage;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Protocol.Channels;
using DynaCluster.Replication;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Owners;
using DynaCluster.Router.Forwarding;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;
using DynaCluster.Routing;
using DynaCluster.Routing.Caching;
using DynaCluster.Routing.Items;
using DynaCluster.Server.Folders;
using DynaCluster.Server.Logging;
using DynaCluster.Server.Listeners;
using DynaCluster.Server.Options;
using DynaCluster.Server.Security;
using DynaCluster.Storage.Disks;
using DynaCluster.Storage.Folders;
using DynaCluster.Storage.Partitions;
using DynaCluster.Telemetry.Audit;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Server.Composition;

/// <summary>
/// Creates this process's roles from the settings: the storage node, the router in front of it, and the region
/// replicator.
/// </summary>
public static class Roles
{
    /// <summary>Finds out which cluster the node belongs to and opens its stores; nothing runs yet. Where it has to
    /// join others it waits until they answer.</summary>
    /// <exception cref="StartRefusedException">The folder's content or the node port cannot be used.</exception>
    internal static async Task<ClusterNode> OpenNodeAsync(
        ServerOptions options, DataFolder folder, int grpcPort, ServerSecrets secrets, IKinesisEndpoint? kinesis,
        SiteGuard site, NodeOwner owner, ILoggerFactory logging, Random random, CancellationToken token)
    {
        DiskNodeSettings settings = new()
        {
            Folder = folder.Path,
            Region = options.Region,
            Account = options.Account,
            NodePort = new IPEndPoint(options.GrpcBind, options.NodePort ?? ServerOptions.NodePortDefault),
            IsNodePortFixed = options.NodePort is not null,
            Entry = new ClusterEntrySettings(
                options.Join, options.Bootstrap || BootstrapFile.Exists(options),
                options.Groups ?? ServerOptions.GroupsDefault),
            Zone = options.Zone,
            StretchZones = options.Stretch,
            Site = options.Site,
            Owner = owner,
            IsStorage = options.IsStorage,
            IsReplicator = options.IsReplicator,
            AdvertisedHost = options.GrpcHost,
            Certificates = secrets.Node,
            Keys = secrets.Keys,
            KeyringFile = secrets.KeyringFile,
            RequiresCredentials = options.Auth == Protocol.AuthMode.On,
            Throughput = options.Throughput ?? Protocol.ThroughputMode.Off,
            DefaultProtection = !options.ProtectsNewTables
                ? null
                : new(Protocol.DefaultProtection.Standard)
                {
                    Schedule = { IsIncremental = options.HasIncrementalBackups },
                },
            Version = ServerVersion.Text,
            HoldsLevel = options.HoldsLevel,
            MapsOnFirstCall = (options.DefersGrpc || options.Local is not null) && options.Join.Count == 0,
            GrpcAddress = NodeAddresses.Format(options.GrpcHost, grpcPort),
            HttpAddress = options.Port == 0 || !options.IsRouter
                ? ""
                : NodeAddresses.Format(options.Host, options.Port),
            Memory = ProcessMemory.Divide(options.MemoryBytes, options.CacheBytes ?? 0),
            Descriptors = new DescriptorShares(OpenFileLimit.Read()),
            TransferBytesPerSecond = options.TransferBytesPerSecond,
            CachesRows = options.CachesRows,
            Groups = GroupSettingsOf(options, kinesis),
            Elasticity = options.Elasticity,
            MemoryBytes = options.MemoryBytes ?? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes,
            Time = new BootTime(),
            Random = random,
            ReserveBytes = options.DiskReserveBytes,
        };
        try
        {
            site.Check(secrets.Keys.Master, token);
            return await ClusterNode.OpenAsync(settings, logging, ProcessEnd.Now, token);
        }
        catch (Exception e) when (RefusalOf(e, folder) is { } refusal)
        {
            throw refusal;
        }
    }

    /// <summary>Recovers the groups, which reads their logs; completes when all of them serve.</summary>
    /// <inheritdoc cref="OpenNodeAsync" path="/exception"/>
    internal static async Task StartNodeAsync(
        ClusterNode node, KeyEditor keys, DataFolder folder, SiteGuard site, CancellationToken token)
    {
        try
        {
            await node.StartAsync(token, keys.ForNodes);
            site.NoteStarted(node.Host.Catalog.Current.Cluster);
        }
        catch (Exception e) when (RefusalOf(e, folder) is { } refusal)
        {
            throw refusal;
        }
    }

    public static KeyEditor CreateKeys(ServerOptions options, ClusterNode node, ServerSecrets secrets, Random random)
    {
        AccessState state = new(node.Host.Catalog, secrets.Keyring, options.Auth, TimeProvider.System)
        {
            IsOperatorLocal = options.Security.MasterKeys.Count > 0,
        };
        secrets.Meter.Observe(MetricList.AuthRefusals, () => state.Refusals.Total);
        return new KeyEditor(node.Identity, state, CreateClient(node, random), ChannelTls.BetweenNodes(secrets.Node));
    }

    internal static AuditLog CreateAudit(
        ServerOptions options, ClusterNode node, AccessState state, Meter meter, Random random)
    {
        AuditSettings settings = new(
            () => options.Security.Audit ?? (state.Mode == Protocol.AuthMode.On ? AuditMode.Changes : AuditMode.Off),
            Path.Combine(options.Data, "audit"), options.Region, options.Account)
        {
            Node = node.Identity.Node,
            FileBytes = Math.Min(
                AuditSettings.FileBytesMax, new DiskShares(DiskSpace.Of(options.Data).Total).AuditFileBytes),
        };
        AuditLog audit = new(settings, TimeProvider.System, new Random(random.Next()));
        meter.Observe(MetricList.AuditWritten, () => audit.Written);
        meter.Observe(MetricList.AuditDropped, () => audit.Dropped);
        return audit;
    }

    public static RouterOptions RouterOptionsOf(ServerOptions options) => new()
    {
        Region = options.Region,
        Account = options.Account,
        ErrorStyle = options.ErrorStyle,
        SlowRequestTime = options.SlowRequestTime,
        KmsKeys = options.Security.KmsKeys ?? (options.IsEphemeral || options.Local is not null ? ["*"] : []),
        IsEphemeral = options.IsEphemeral,
        IsStrict = options.HasStrictValidation,
        AcceptsOtherRegions = options.AcceptsOtherRegions,
        Origins = new PageOrigins(options.Origins),
    };

    internal static RouterContext CreateRouter(
        ServerOptions options, ClusterNode node, ArchiveStores stores, CachingChannel? cache, GatewayCall gateways,
        ILoggerFactory logging, Random random)
        => new()
        {
            Options = RouterOptionsOf(options),
            Node = node.Identity.Node,
            Catalog = node.Host.Catalog,
            Partitions = CreateClient(node, random, cache),
            Cache = cache,
            Gateways = gateways,
            Expressions = new ExpressionCompiler(),
            Memory = node.Memory,
            Capacity = node.Host.Partitions.Capacity,
            LargeReads = node.LargeReads,
            Buckets = stores.OpenBuckets(node.Space),
            HasArchive = options.IsStorage || options.Backups.Archive is not null,
            Time = TimeProvider.System,
            Random = random,
            Log = logging.CreateLogger("DynaCluster.Router"),
        };

    /// <returns>Null without --cache.</returns>
    internal static CachingChannel? CreateCache(
        ServerOptions options, ClusterNode node, Meter meter, Random random, Action<Exception> failed)
    {
        if (options.CacheBytes is not { } bytes)
        {
            return null;
        }

        CachingChannel cache = new(node.Partitions, new CacheSettings(bytes, new BootTime(), failed)
        {
            CountGroups = () => node.Host.Catalog.Current.Map?.Count ?? 1,
            IsAlone = group
                => node.Host.Catalog.Current.Placements.GetValueOrDefault(group) is not { Replicas.Count: > 1 },
            Seed = random.NextInt64(),
        });
        meter.Observe(MetricList.CacheReads, () =>
            [Instruments.Of(cache.Hits, "hit"), Instruments.Of(cache.Misses, "miss"),
                Instruments.Of(cache.Bypasses, "bypass")]);
        meter.Observe(MetricList.CacheSize, () => cache.Bytes);
        return cache;
    }

    public static CapacityTasks CreateCapacity(
        ClusterNode node, ILoggerFactory logging, Random random, Action<Exception> failed)
    {
        CapacityContext context = new()
        {
            Catalog = node.Host.Catalog,
            Channel = node.Partitions,
            Partitions = CreateClient(node, random),
            Process = (ulong)random.NextInt64(),
            Time = TimeProvider.System,
            Log = logging.CreateLogger("DynaCluster.Capacity"),
            Failed = failed,
        };
        return new CapacityTasks(node.Host.Partitions.Capacity, context, node.LargeReads);
    }

    public static RegionReplicator CreateReplicator(
        ClusterNode node, RegionTrust trust, GatewayCall gateways, ILoggerFactory logging, Random random)
        => new(new ReplicatorParts
        {
            Node = node.Identity.Node,
            Catalog = node.Host.Catalog,
            Partitions = node.Partitions,
            Client = CreateClient(node, random),
            GatewayClient = CreateClient(node, random, retriesMax: Limits.GatewayRetriesMax),
            Gateways = gateways,
            Trust = trust,
            Meters = node.Host.Partitions.Capacity.Meters,
            Runs = node.Runs,
            Connect = region => new RegionClient(
                EndpointOrder.Of(region, node.Identity.Node), TimeProvider.System, trust.TlsTo(region)),
            Time = TimeProvider.System,
            Random = new Random(random.Next()),
            Log = logging.CreateLogger("DynaCluster.Replication"),
        });

    internal static GatewayClient CreateGateways(ClusterNode node, RegionTrust trust) => new(
        node.Host.Catalog, region => new RegionClient(region.Endpoints, TimeProvider.System, trust.TlsTo(region)),
        node.Runs, TimeProvider.System);

    internal static RegionForwarder CreateForwarder(RouterContext router, Gatekeeper gate, RegionTrust trust) => new(
        router, gate, region => new RegionRoute(region, EndpointOrder.Of(region, router.Node), trust.TlsTo(region)));

    internal static ReplicaPolicySource ReplicaPoliciesOf(RouterContext router, RegionTrust trust)
        => async (region, table, token) =>
        {
            using RegionClient client = new(EndpointOrder.Of(region, router.Node), router.Time, trust.TlsTo(region));
            return await client.FindReplicaPolicyAsync(
                new() { Region = RegionId.Of(router.Options.Region), Table = table }, token);
        };

    public static PartitionClient CreateClient(
        ClusterNode node, Random random, IPartitionChannel? through = null, int retriesMax = Limits.RoutingRetriesMax)
        => new(through ?? node.Partitions, node.View, TimeProvider.System, new Random(random.Next()), retriesMax);

    private static GroupSettings GroupSettingsOf(ServerOptions options, IKinesisEndpoint? kinesis) => new()
    {
        Timing = ClusterTiming.Of(options.Stretch),
        Ttl = options.Ttl,
        ClockOffsetMax = options.ClockOffsetMax,
        DeletionDelayMax = options.IsEphemeral ? TimeSpan.Zero : Limits.DeletionDelayMax,
        CheckInterval = options.CheckInterval,
        Regions = new RegionBounds { BacklogBytesMax = options.RegionBacklogBytes },
        Journal = new JournalTimes { MarkerInterval = options.Backups.JournalInterval },
        Kinesis = kinesis is null || options.Kinesis is null
            ? new KinesisSettings()
            : new KinesisSettings { Endpoint = kinesis, BacklogBytesMax = options.Kinesis.BacklogBytes },
    };

    /// <summary>What of the folder's content prevents a start, in words for the operator; null: something
    /// else.</summary>
    private static StartRefusedException? RefusalOf(Exception fault, DataFolder folder) => fault switch
    {
        FolderRefusedException or LogStoreException or NewerStateException or MasterKeyException or SalvageException
            => StartRefusedException.CannotStart(fault.Message),
        IOException { InnerException: SocketException } => StartRefusedException.CannotStart(
            $"{fault.Message}{Environment.NewLine}Stop the process that uses the port, or choose another port with "
            + $"--{OptionTable.NodePort.Name} N (0 selects a free port)."),
        IOException or UnauthorizedAccessException => StartRefusedException.CannotStart(
            $"Cannot open the data directory {folder.Path}: {fault.Message}"
            + $"{Environment.NewLine}Check its disk and its permissions, or restore it from a copy."),
        DllNotFoundException => StartRefusedException.CannotStart(
            $"Cannot load the RocksDB library: {fault.Message.Split('\n')[0]}{Environment.NewLine}"
            + "The library must be in the same directory as the binary. Extract the whole release archive."),
        _ => null,
    };
}
