using DynaCluster.Consensus;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Ports;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Model.Topology;
using DynaCluster.Node.Control;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Hosting;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Links;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// A cluster member: its replicas on disk, the node port listener, its copy of the catalog, channels to all groups, and
/// the tasks that reconcile these with the catalog. Starts the listener, the replicas, the catalog copy, then the tasks
/// that follow the copy; stops in reverse order.
/// </summary>
public sealed partial class ClusterNode : IClusterView, IAsyncDisposable
{
    /// <summary>The pause between a stopping node's attempts to transfer its leaderships.</summary>
    private static readonly TimeSpan s_handOverPause = TimeSpan.FromMilliseconds(200);

    private readonly ComponentStack _components;
    private readonly ExchangeDrain _drain = new();
    private readonly ClusterClients _clients;
    private readonly DiskNode _disk;
    private readonly NodeDirectory _directory;
    private readonly ILogger _events;
    private readonly ILoggerFactory _logging;
    private readonly FatalStop _fatal;
    private readonly NodeLinks _links;
    private readonly NodeDefinition _definition;
    private readonly DiskNodeSettings _settings;
    private readonly CatalogView _catalog = new();
    private readonly long _startedAt;
    private readonly CatalogFollower _follower;
    private readonly PlacementFollower _replicas;
    private readonly PlacementDriver _placement;
    private readonly NodeAnnouncer _announcer;
    private readonly FitnessMonitor _fitness;
    private readonly ReadinessMonitor _readiness;
    private readonly LastHeard _heard;
    private readonly NodeMeter _meter;
    private readonly NodeClock _clock;
    private readonly NodeMembership _membership;
    private readonly ClusterMetrics _metrics;
    private BoundPort? _port;
    private ClusterPartitions? _cluster;

    private ClusterNode(
        NodeMembership membership, ComponentStack components, DiskNodeSettings settings, ILoggerFactory logging,
        FatalStop fatal)
    {
        _membership = membership;
        _clock = new(settings.Time, settings.Groups.ClockOffsetMax, settings.Groups.DeletionDelayMax)
        {
            IsCompared = true,
        };
        (Identity, _definition, _port) = (membership.Identity, membership.Definition, membership.Port);
        (_components, _settings, _logging, _fatal) = (components, settings, logging, fatal);
        _startedAt = settings.Time.GetTimestamp();
        settings.Keys.Required = () => _catalog.Current.Cluster.Encryption?.Generation ?? 0;
        settings.Keys.IsAccepted = membership.Port is not null; // the node has just joined
        _heard = new LastHeard(settings.Time);
        RecentMetrics = new RecentMetrics(settings.Time);
        Dax = new DaxNodes(AskNodesAsync, settings.Time);
        Memory = MemoryBudget.OfProcess(settings.Memory.HeapBytes, settings.Time);
        _events = logging.CreateLogger("DynaCluster.Node");
        Runs = OpenLedger(settings, _events);
        _clients = components.AddDisposable(settings.OpenClients(Runs.Run));
        _guard = CreateGuard();
        _links = components.Add(new NodeLinks(
            Identity.Cluster, Identity.Node, settings.Time, logging.CreateLogger("DynaCluster.Routing"), settings.Tls)
        {
            Run = Runs.Run,
        });
        _disk = components.Add(DiskNode.Open(settings, DiskParts(), logging, fatal));
        _meter = new NodeMeter(Space, settings);
        _directory = new NodeDirectory(Identity.Node, _disk.Links.Directory, _links.SetAsync)
        {
            Locate = _guard.Exchange.Met.Locate,
        };
        _replicas = new PlacementFollower(
            _catalog, _directory, new ReplicaReconciler(Identity.Cluster, Identity.Node, Host, _events), settings.Time,
            Fail);
        _follower = CreateFollower();
        _placement = new PlacementDriver(
            new PlacementParts(Identity.Cluster, Identity.Node, _clients.To, () => Host.LeadsCatalog, Fail)
            {
                Settings = settings.Elasticity,
                OwnStatus = ReportStatus,
                Surveyed = statuses => _metrics?.NoteSurvey(statuses), // null only while composing
                To = ChannelTo,
            },
            _catalog, Partitions, settings.Time, _events);
        _announcer = new NodeAnnouncer(_definition, Partitions, FailAsRejected, settings.Time, _events)
        {
            LevelSource = settings.HoldsLevel ? _catalog : null,
        };
        _fitness = CreateFitness();
        _readiness = new ReadinessMonitor(Identity.Node, _catalog, () => Host.Replicas, settings.Time, Fail)
        {
            IsUnreached = () => _fitness.IsUnreached,
        };
        _metrics = new ClusterMetrics(Host, _fitness, _readiness, () => _disk.StoresSetAside, _guard);
        components.Add(_port); // after the disk, so that the port is released before the replicas flush
    }

    public NodeIdentity Identity { get; }

    public ClusterTiming Timing => _settings.Groups.Timing;

    /// <summary>The replicas on this node.</summary>
    public NodeHost Host => _disk.Host;

    /// <summary>The channel to all groups of the cluster.</summary>
    public IPartitionChannel Partitions => _cluster!; // set while the constructor opens the disk

    /// <inheritdoc cref="ClusterPartitions.To"/>
    public IPartitionChannel? ChannelTo(ulong node) => _cluster!.To(node); // as above

    /// <inheritdoc cref="DiskNode.LargeReads"/>
    public ReadScheduler LargeReads => _disk.LargeReads;

    /// <summary>The address at which other nodes reach this node.</summary>
    public string Address => _definition.NodeAddress;

    public PartitionMap? Map => _catalog.Current.Map;

    public TableDefinition? FindTable(string name) => _catalog.Current.Find(name)?.Definition;

    public uint SchemaVersionOf(uint table) => _catalog.Current.Find(table)?.Schema.Version ?? 0;

    public Task WaitForRevisionAsync(long revision, CancellationToken token) => _catalog.WaitForAsync(revision, token);

    public bool Leads(uint group) => Host.Leads(group);

    /// <summary>The last known leader of a group, or 0 if none is known.</summary>
    public ulong LeaderOf(uint group) => Host.LeaderOf(group) is var own and not 0 ? own : _cluster!.LeaderOf(group);

    /// <summary>Whether another node has not responded to this one for a duration.</summary>
    public bool IsUnreachable(ulong node, TimeSpan duration)
        => node != Identity.Node && _heard.SilenceOf(node) >= duration;

    /// <inheritdoc cref="NodeReach.IsIsolated"/>
    public bool IsIsolated => _fitness.Reach.IsIsolated;

    public FreeSpace Space => _disk.Disks.Own;

    /// <summary>Set by the role that has the archive.</summary>
    public Func<CancellationToken, Task<ArchiveKeyUse>> SurveyArchiveKeys { get; set; } = static _
        => Task.FromResult(new ArchiveKeyUse { Problem = "The node is starting. Run the command again." });

    /// <summary>Set by the server, which knows the settings, the metrics and the log.</summary>
    public Func<NodeInspectionRequest, Task<NodeInspection>> InspectAsync { get; set; }
        = static _ => Task.FromResult(new NodeInspection());

    /// <inheritdoc cref="DiskNode.Transfers"/>
    public TransferThrottle Transfers => _disk.Transfers;

    /// <summary>The memory budget that all requests of the process share.</summary>
    public MemoryBudget Memory { get; }

    /// <summary>The Admin service, for the gRPC listener.</summary>
    public NodePortService AdminService => NodePortService.Of<AdminService>(AdminParts);

    /// <summary>The same service, for the console.</summary>
    public Admin.AdminBase Admin => new AdminService(AdminParts);

    /// <summary>Recent values of the metrics. It is empty until the server starts it.</summary>
    public RecentMetrics RecentMetrics { get; }

    public DaxNodes Dax { get; }

    internal DiskEncryption Encryption => _disk.Encryption;

    private AdminServiceParts AdminParts => new(Identity, _catalog, _clients, Partitions, _settings.Time)
    {
        SurveyArchiveKeys = token => SurveyArchiveKeys(token),
        InspectAsync = request => InspectAsync(request),
        Heard = _heard,
        Guard = _guard,
        Events = _events,
        RequiresCredentials = _settings.RequiresCredentials,
    };

    private RoutingTable Table => _directory?.Table ?? RoutingTable.Empty; // null only while composing

    /// <summary>Determines the node's cluster, which may require waiting for other nodes, and opens the data directory.
    /// Nothing runs until <see cref="StartAsync"/>.</summary>
    /// <param name="fatal">Ends the process when a component cannot continue correctly.</param>
    /// <inheritdoc cref="DiskNode.Open" path="/exception"/>
    /// <exception cref="IOException">The node port cannot be bound.</exception>
    public static async Task<ClusterNode> OpenAsync(
        DiskNodeSettings settings, ILoggerFactory logging, FatalStop fatal, CancellationToken token)
    {
        ComponentStack components = new();
        NodeMembership? membership = null;
        try
        {
            NodeRebuild? rebuild = NodeRebuild.Begin(settings.Folder);
            if (rebuild is not null)
            {
                string[] seeds = [.. rebuild.Seeds.Union(settings.Entry.Seeds)];
                settings = settings with { Entry = settings.Entry with { Seeds = seeds, Bootstraps = false } };
            }

            membership = await NodeMembership.JoinAsync(settings, logging, token) with { Rebuild = rebuild };
            settings.Identified(membership.Identity);
            return new ClusterNode(membership, components, settings, logging, fatal);
        }
        catch
        {
            components.Add(membership?.Port); // only a constructor that completes adds the port
            await components.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc cref="NodeHost.StartAsync(CancellationToken)"/>
    /// <param name="more">Additional services for the node port.</param>
    public async Task StartAsync(CancellationToken token, params NodePortService[] more)
    {
        _follower.LoadSaved();
        _membership.CheckZone(_catalog.Current);
        _port ??= _components.Add(NodeMembership.TakePort(_settings));
        _definition.NodeAddress = NodeMembership.AddressOf(_settings, _port);
        List<NodePortService> services = NodePort.ServicesOf(
            _disk.Links, _disk.Snapshots,
            [
                NodePortService.Of<PartitionsService>(
                    new PartitionsServiceParts(Identity.Cluster, Host.ForOtherNodes, Memory)
                    {
                        Link = _links.Find,
                        Drain = _drain,
                    }),
                NodePortService.Of<ClusterService>(ServiceParts()) with { Gates = [new RunGate(_guard).ServeAsync] },
                .. more,
            ]);
        _components.Add(await NodePort.OpenAsync(
            _port, _logging, services, _disk.Links.Certificates, _settings.MapsOnFirstCall));
        _components.OnStop(_port.CloseAsync); // rejects new connections while the listener finishes its calls
        await _guard.AdmitAsync(_components, token);
        LastPort.Save(_settings.Folder, _port.Port);
        await _directory.FollowAsync(_catalog.Current);
        _components.Start(_replicas);
        _components.Start(_disk.Probe);
        _components.Start(_fitness); // before the first election
        await Host.StartAsync(() => _components.Start(_follower), token);
        _components.Add(_announcer).Start();
        _components.Start(_placement);
        await WaitForCatalogAsync(token);
        await (_membership.Rebuild?.FinishAsync(_catalog.Current, Partitions, _settings.Time, token)
            ?? Task.CompletedTask);
        _components.Add(RecentMetrics); // the server starts it when all of its metrics exist
        _components.Start(_readiness);
        _components.Start(new ComparisonTask(Host, Queries, _settings.Groups.CheckInterval, _settings.Time, Fail));
    }

    /// <summary>Why a started node is not ready, or null if it is ready.</summary>
    public string? WhyNotReady()
    {
        string? reason = _readiness.WhyNotReady() ?? _fitness.FindFault();
        reason = reason is null ? null : Doubt?.Text ?? reason;
        return reason is not null && Space.IsCritical
            ? $"{reason}; the disk is nearly full, so free some space or enlarge it"
            : reason;
    }

    /// <summary>The node continues to serve, but declines leadership and ends all waits for table transitions.
    /// </summary>
    public void BeginStop()
    {
        _fitness.NoteNodeStop();
        Host.EndWaits();
    }

    /// <summary>Transfers this node's leaderships and drains the other nodes' requests while all components still run,
    /// and then stops them.</summary>
    public async ValueTask DisposeAsync()
    {
        _components.OnStop(async () => await _drain.RunAsync(_settings.Time));
        _components.OnStop(HandOverAsync);
        await _components.DisposeAsync();
    }

    private DiskNodeParts DiskParts() => new()
    {
        Memory = Memory,
        Identity = Identity,
        Definition = _definition,
        Runs = new PeerRuns(Runs.Run, node => Runs.Current.Others.Any(record => record.Node == node)),
        Catalog = _catalog,
        MayLead = () => _fitness is not { MayLead: false }, // null only while composing
        MustStepDown = members => _fitness?.MustStepDown(members) == true,
        Clock = _clock,
        PausesFollower = replica => _fitness?.Disks.PausedReplicas.Contains(replica) == true,
        TermFloor = () => Runs.Current.TermFloor,
        Voters = snapshots => new CatalogVoterPlan(_catalog, snapshots),
        ReachCluster = own => _cluster = new ClusterPartitions(() => Table, LinkTo, own)
        {
            Learn = _catalog.Learn,
            Heard = group => _disk?.Host.LeaderOf(group) ?? 0, // null only while composing
        },
        AskNodesAsync = AskNodesAsync,
    };

    private Task<IReadOnlyList<NodeStatus>> AskNodesAsync(CancellationToken token) => Queries().StatusesAsync(token);

    private NodeQueries Queries() => new(Identity, _catalog.Current, _clients);

    private IPartitionChannel? LinkTo(ulong node)
        => _fitness?.Reach.RelayFor(node) is { } relay and not 0 ? _links.FindRelayed(node, relay) : _links.Find(node);

    private CatalogFollower CreateFollower()
    {
        CatalogCopyFile copy = new(_settings.Folder, _settings.Keys);
        CatalogSource source =
            new(Identity.Cluster, Identity.Node, _settings.Entry.Seeds, _clients.To, () => Host.IsCatalogFresh)
            {
                Load = copy.Load,
                Save = copy.Save,
                Locate = _guard.Exchange.Met.Locate,
            };
        return new CatalogFollower(_catalog, source, _settings.Time, _events, Fail);
    }

    private FitnessMonitor CreateFitness() => new(
        new FitnessMonitorParts(Identity, _clients.To, _clock, Host.HandOverAsync, Fail)
        {
            Disks = _disk.Disks,
            Sync = () => _disk.Probe.Current,
            PostponesDeletions = () => Host.Clock.PostponesDeletions,
            HasFreshReplica = () => Host.HasFreshReplica,
            Heard = _heard.Note,
            Locate = _guard.Exchange.Met.Locate,
        },
        _catalog, _settings.Time, _events);

    private async ValueTask HandOverAsync()
    {
        BeginStop();
        using CancellationTokenSource timeout = new(_settings.Groups.HandOverDuration, _settings.Time);
        bool[] first = await Host.HandOverAsync(timeout.Token);
        if (first.Contains(false))
        {
            // A transfer to or from this node that is already in progress briefly blocks a new one.
            await Task.Delay(s_handOverPause, _settings.Time, CancellationToken.None);
        }

        int left = (await Host.HandOverAsync(timeout.Token)).Count(static isTaken => !isTaken);
        int taken = Math.Max(0, first.Length - left);
        if (taken + left > 0)
        {
            _events.HandedOver(taken, left);
        }
    }

    private NodeStatus ReportStatus()
    {
        NodeStatus status = NodeStatuses.Of(Identity.Node, Host, _fitness, _readiness, _heard);
        status.UptimeMs = (long)_settings.Time.GetElapsedTime(_startedAt).TotalMilliseconds;
        status.StoresSetAside = (uint)_disk.StoresSetAside;
        (status.DaxAddress, status.Version) = (Dax.OwnAddress, _settings.Version);
        return _meter.Complete(status);
    }

    private ClusterServiceParts ServiceParts() => new(Identity, _catalog, Partitions)
    {
        Run = Runs.Run,
        Meet = _guard.Exchange.Respond,
        HasCatalog = () => Host.HasCatalog,
        IsCatalogFresh = () => Host.IsCatalogFresh,
        Space = Space,
        Unreached = () => _links.Lost,
        Time = _settings.Time,
        Clients = _clients,
        Status = ReportStatus,
        RecentMetrics = RecentMetrics,
        Encryption = Encryption.Survey,
        InspectAsync = request => InspectAsync(request),
        TransferAsync = Host.TransferLeadershipAsync,
        DigestAsync = Host.Digests.ComputeAsync,
        RecordVerdict = Host.Digests.Record,
        Describe = _fitness.Describe,
    };

    /// <summary>The catalog in the data directory may lack changes that were acknowledged before a crash. A node that
    /// served from that copy would report existing tables as missing.</summary>
    private async Task WaitForCatalogAsync(CancellationToken token)
    {
        await _catalog.WaitForAsync(await _announcer.Heard.WaitAsync(token), token);
        Encryption.NoteAccepted();
        while (true)
        {
            Task replaced = _catalog.Replaced;
            if (_catalog.Current.Map is not null)
            {
                return;
            }

            await replaced.WaitAsync(token);
        }
    }

    private void Fail(Exception fault) => _fatal("A component of the node failed. Restart the node.", fault);

    private void FailAsRejected(string reason) => _fatal(
        "The cluster rejected this node.", new InvalidOperationException(reason));
}
