using DynaCluster.Consensus;
using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Ports;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model.Files;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Control;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Hosting;
using DynaCluster.Node.Runs;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;
using DynaCluster.Routing;
using DynaCluster.Routing.Links;
using DynaCluster.Storage.Disks;
using DynaCluster.Storage.Folders;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// The server's node: a <see cref="ClusterMember"/> on a real data directory, node port and links. The member has the
/// order of the start and the stop.
/// </summary>
public sealed class ClusterNode : INodeEnvironment, IAsyncDisposable
{
    private readonly NodeMembership _membership;
    private readonly DiskNodeSettings _settings;
    private readonly ILoggerFactory _logging;
    private readonly MemberContext _context;
    private readonly ClusterClients _clients;
    private readonly ProgramCheck _programs;
    private readonly NodeLinks _links;
    private readonly DiskNode _disk;
    private readonly NodeMeter _meter;
    private readonly CatalogCopyFile _catalogCopy;
    private readonly ExchangeDrain _drain = new();
    private NodePortService[] _moreServices = [];
    private BoundPort? _port;

    private ClusterNode(
        NodeMembership membership, ComponentStack components, DiskNodeSettings settings, ILoggerFactory logging,
        FatalStop fatal)
    {
        (_membership, _settings, _logging, _port) = (membership, settings, logging, membership.Port);
        ILogger events = logging.CreateLogger("DynaCluster.Node");
        NodeClock clock = new(settings.Time, settings.Groups.ClockOffsetMax, settings.Groups.DeletionDelayMax)
        {
            IsCompared = true,
        };
        _context = new MemberContext(Identity.Cluster, membership.Definition, clock, events, fatal)
        {
            Environment = this,
            Ledger = RunsFile.OpenLedger(settings, events),
            Seeds = settings.Entry.Seeds,
            Groups = settings.Groups,
            Elasticity = settings.Elasticity,
            Site = settings.Site,
            HoldsLevel = settings.HoldsLevel,
            HasFixedAddress = settings.NodePort.Port != 0,
            Components = components,
        };
        settings.Keys.Required = () => _context.Catalog.Current.Cluster.Encryption?.Generation ?? 0;
        settings.Keys.IsAccepted = membership.Port is not null; // the node has just joined
        RecentMetrics = new RecentMetrics(settings.Time);
        _clients = components.AddDisposable(settings.OpenClients(Runs.Run));
        _programs = new ProgramCheck(Identity.Cluster, _clients);
        _links = components.Add(new NodeLinks(
            Identity.Cluster, Identity.Node, settings.Time, logging.CreateLogger("DynaCluster.Routing"), settings.Tls)
        {
            Run = Runs.Run,
            HasLeaderAsync = (group, token) => Member!.View.Partitions.HasLeaderAsync(group, token), // set below
        });

        // Replicas that have failed to stop may still use the log and the native cache.
        ComponentStack stores = new();
        components.OnStop(() => Member is { Host.HasClosed: false } ? default : stores.DisposeAsync());
        _disk = new DiskNode(settings, Identity, _context, logging, stores);
        _meter = new NodeMeter(Space, settings);
        _catalogCopy = new CatalogCopyFile(settings.Folder, settings.Keys);
        Member = new ClusterMember(_context); // after everything that it gets through this environment

        // The directory entry of groups/ must be durable, because the log may trim what is flushed there.
        DurableFile.SyncFolder(settings.Folder);
        Dax = new DaxNodes(Member.AskNodesAsync, settings.Time);
        ClusterMetrics.Observe(Member);
        components.Add(_port); // after the replicas, so that the port is released before they flush
    }

    public NodeIdentity Identity => _membership.Identity;

    /// <inheritdoc cref="ClusterMember.Host"/>
    public NodeHost Host => Member.Host;

    public IClusterView View => Member.View;

    /// <inheritdoc cref="MemberView.Partitions"/>
    public IPartitionChannel Partitions => Member.View.Partitions;

    /// <summary>The address at which other nodes reach this node.</summary>
    public string Address => _context.Self.NodeAddress;

    public FreeSpace Space => _disk.Space;

    /// <inheritdoc cref="DiskNode.LargeReads"/>
    public ReadScheduler LargeReads => _disk.LargeReads;

    /// <inheritdoc cref="DiskNode.Transfers"/>
    public TransferThrottle Transfers => _disk.Transfers;

    /// <inheritdoc cref="DiskNode.Memory"/>
    public MemoryBudget Memory => _disk.Memory;

    /// <inheritdoc cref="MemberContext.Ledger"/>
    public RunLedger Runs => _context.Ledger;

    /// <summary>Null unless the node is held, or disagrees with other nodes about a run record.</summary>
    public Doubt? Doubt => Member.Guard.Doubt;

    /// <inheritdoc cref="RunGuard.Held"/>
    public Task Held => Member.Guard.Held;

    /// <inheritdoc cref="RunExchange.ClusterUptime"/>
    public TimeSpan ClusterUptime => Member.Guard.Exchange.ClusterUptime;

    /// <summary>Set by the role that has the archive.</summary>
    public Func<CancellationToken, Task<ArchiveKeyUse>> SurveyArchiveKeys { get; set; } = static _
        => Task.FromResult(new ArchiveKeyUse { Problem = "The node is starting. Run the command again." });

    /// <summary>Set by the server, which knows the settings, the metrics and the log.</summary>
    public Func<NodeInspectionRequest, Task<NodeInspection>> InspectAsync { get; set; }
        = static _ => Task.FromResult(new NodeInspection());

    /// <summary>The Admin service, for the gRPC listener.</summary>
    public NodePortService AdminService => NodePortService.Of<AdminService>(AdminParts);

    /// <summary>The same service, for the console.</summary>
    public Admin.AdminBase Admin => new AdminService(AdminParts);

    /// <summary>Recent values of the metrics. It is empty until the server starts it.</summary>
    public RecentMetrics RecentMetrics { get; }

    public DaxNodes Dax { get; }

    internal ClusterMember Member { get; }

    internal DiskEncryption Encryption => _disk.Encryption;

    DiskProbe INodeEnvironment.Probe => _disk.Probe;

    SnapshotStore INodeEnvironment.Snapshots => _disk.Snapshots;

    RebuildPlan? INodeEnvironment.Rebuild => _membership.Rebuild?.Plan;

    PeerDirectory INodeEnvironment.ReplicaAddresses => _disk.Links.Directory;

    IEnumerable<ulong> INodeEnvironment.LostLinks => _links.Lost;

    private AdminServiceParts AdminParts
        => new(this, _clients, _settings.Time, _context.Events, _settings.RequiresCredentials);

    /// <summary>Determines the node's cluster, which may require waiting for other nodes, and opens the data directory.
    /// Nothing runs until <see cref="StartAsync"/>.</summary>
    /// <param name="fatal">Ends the process when a component cannot continue correctly.</param>
    /// <exception cref="FolderRefusedException">A directory cannot be used; the message says what to do.</exception>
    /// <exception cref="LogStoreException">The log cannot be used; the message says what to do.</exception>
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
                string[] seeds = [.. rebuild.Plan.Seeds.Union(settings.Entry.Seeds)];
                settings = settings with { Entry = settings.Entry with { Seeds = seeds, Bootstraps = false } };
            }

            membership = await NodeMembership.JoinAsync(settings, logging, token) with { Rebuild = rebuild };
            settings.Owner.NoteIdentified(membership.Identity);
            return new ClusterNode(membership, components, settings, logging, fatal);
        }
        catch
        {
            components.Add(membership?.Port); // only a constructor that completes adds the port
            await components.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc cref="ClusterMember.StartAsync"/>
    /// <param name="more">Additional services for the node port.</param>
    public async Task StartAsync(CancellationToken token, params NodePortService[] more)
    {
        _moreServices = more;
        await _programs.GuardAsync(
            Member.StartAsync, () => ProgramCheck.FindDoubtful(_context.Catalog.Current.Nodes.Values, Identity.Node),
            _settings.Time, token);
        _context.Components.Add(RecentMetrics); // the server starts it when all of its metrics exist
        _context.Components.Start(new ComparisonTask(
            Host, () => new NodeQueries(Identity, _context.Catalog.Current, _clients), _settings.Groups.CheckInterval,
            _settings.Time, _context.Failed));
    }

    /// <summary>Why a started node is not ready, or null if it is ready.</summary>
    public string? WhyNotReady()
    {
        string? reason = Member.Readiness.WhyNotReady() ?? Member.Fitness.FindFault();
        reason = reason is null ? null : Doubt?.Text ?? reason;
        return reason is not null && Space.IsCritical
            ? $"{reason}; the disk is nearly full, so free some space or enlarge it"
            : reason;
    }

    /// <summary>Whether the cluster is too small ever to have had three replicas of a group. A failure or the removal
    /// of nodes does not make this true again.</summary>
    public bool LacksZones => Host.Catalog.Current is var catalog
        && catalog.Placements.Values.All(static group => group.Replicas.Count < ZoneRule.Three)
        && ZoneRule.Capacity(
            catalog.Nodes.Values.Where(static node => node is { State: NodeState.Active, Storage: true }),
            ZoneRule.Three) < ZoneRule.Three;

    /// <returns>The id of the cluster that responds at a node address; null if none does.</returns>
    public async Task<string?> FindClusterAsync(string address, CancellationToken token)
    {
        try
        {
            HelloResponse hello = await _clients.To(address).IdentifyAsync(token);
            return hello.ClusterId.IsEmpty ? null : new Guid(hello.ClusterId.Span, bigEndian: true).ToString("D");
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <inheritdoc cref="ClusterMember.BeginStop"/>
    public void BeginStop() => Member.BeginStop();

    /// <summary>Drains the other nodes' requests after the member has transferred its leaderships.</summary>
    public ValueTask DisposeAsync()
    {
        _context.Components.OnStop(async () => await _drain.RunAsync(_settings.Time));
        return Member.DisposeAsync();
    }

    /// <inheritdoc cref="ProgramCheck.AdmitsAsync"/>
    internal Task<bool> AdmitsAsync(Greeting caller, CancellationToken token)
        => _programs.AdmitsAsync(caller, _context.Events, token);

    async Task INodeEnvironment.ListenAsync()
    {
        _port ??= _context.Components.Add(NodeMembership.TakePort(_settings));
        _context.Self.NodeAddress = NodeMembership.AddressOf(_settings, _port);
        List<NodePortService> services = NodePort.ServicesOf(
            _disk.Links, _disk.Snapshots,
            [
                NodePortService.Of<PartitionsService>(
                    new PartitionsServiceParts(Identity.Cluster, Host.Partitions.ForOtherNodes, Memory)
                    {
                        Link = _links.Find,
                        Drain = _drain,
                        LargeReads = LargeReads,
                    }),
                NodePortService.Of<ClusterService>(this) with { Gates = [new RunGate(Member.Guard).ServeAsync] },
                .. _moreServices,
            ]);
        _context.Components.Add(await NodePort.OpenAsync(
            _port, _logging, services, _disk.Links.Certificates, _settings.MapsOnFirstCall));
        _context.Components.OnStop(_port.CloseAsync); // rejects new connections while the listener finishes its calls
    }

    NodeHost INodeEnvironment.OpenHost(ClusterParts cluster, ILeaderFitness fitness)
        => _disk.OpenHost(cluster, fitness);

    CatalogCopy? INodeEnvironment.LoadCatalog() => _catalogCopy.Load();

    void INodeEnvironment.SaveCatalog(CatalogCopy copy) => _catalogCopy.Save(copy);

    void INodeEnvironment.PlanRebuild(RebuildPlan plan) => NodeRebuild.Save(_settings.Folder, plan);

    void INodeEnvironment.EndRebuild() => _membership.Rebuild?.End();

    IClusterPeer INodeEnvironment.Peer(string address) => _clients.To(address);

    Task INodeEnvironment.SetLinksAsync(IReadOnlyDictionary<ulong, string> addresses) => _links.SetAsync(addresses);

    IPartitionChannel? INodeEnvironment.LinkTo(ulong node, ulong relay)
        => relay == 0 ? _links.Find(node) : _links.FindRelayed(node, relay);

    void INodeEnvironment.NoteAdmitted() => LastPort.Save(_settings.Folder, _port!.Port); // the node listens

    void INodeEnvironment.NoteAccepted() => Encryption.NoteAccepted();

    NodeStatus INodeEnvironment.Complete(NodeStatus status)
    {
        status.StoresSetAside = (uint)_disk.StoresSetAside;
        status.NextStartBlocked = _settings.Owner.IsNextStartBlocked;
        (status.DaxAddress, status.Version) = (Dax.OwnAddress, _settings.Version);
        return _meter.Complete(status);
    }

    void INodeEnvironment.Restart() => _settings.Owner.Restart();
}
