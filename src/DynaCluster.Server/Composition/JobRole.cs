using System.Diagnostics.Metrics;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Capacity.Services;
using DynaCluster.Consensus.Ports;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Services;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Keys;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.Requests;
using DynaCluster.Server.Folders;
using DynaCluster.Server.Listeners;
using DynaCluster.Server.Options;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Server.Composition;

/// <summary>This node's share of the backups, restores, exports, imports and bulk puts. Every node has one, whatever
/// its roles. Start it after the node, and dispose of it before the node.</summary>
internal sealed class JobRole : IJobHost, IAsyncDisposable
{
    private static readonly TimeSpan s_firstReportWait = TimeSpan.FromSeconds(5);

    private readonly Meter _meter = new("DynaCluster.Jobs");
    private readonly ClusterNode _node;
    private readonly JobSetup _setup;
    private readonly JobPacer _pacer;
    private readonly JobContext _context;
    private readonly JobService _jobs;

    public JobRole(
        ServerOptions options, ClusterNode node, RouterContext router, JobSetup setup, Action<Exception> failed)
    {
        (_node, _setup) = (node, setup);
        TransferThrottle busy = new(JobPacer.BusyBytesPerSecond(Environment.ProcessorCount), TimeProvider.System);
        _pacer = new(() => node.Host.Partitions.Activity, busy.WaitAsync, TimeProvider.System);
        _context = new JobContext
        {
            Node = node.Identity.Node,
            Catalog = node.Host.Catalog,
            Partitions = Roles.CreateClient(node, setup.Random),
            Host = this,
            Router = new JobRouter(router, setup.Identities.State),
            Store = new EncryptedStore(setup.Stores.OpenArchive(node.Space), setup.Keys)
            {
                AcceptsPlain = path
                    => options.Security.AllowsPlainArchive || MayBePlain(node.Host.Catalog.Current, path),
            },
            S3 = options.Backups.S3,
            FindObjectLockDaysAsync = setup.Stores.FindObjectLockDaysAsync,
            IsArchiveNamed = options.Backups.Archive is not null,
            Runs = node.Runs,
            Gateways = router.Gateways,
            SortSpace = new SortSpace(setup.Folder.OpenScratch, node.Space)
            {
                IsEncrypted = setup.Keys.Master.Primary != 0,
            },
            Buckets = router.Buckets,
            Settings = new JobSettings { Period = options.Backups.JournalInterval },
            Time = node.Host.Clock,
            Clock = node.Host.Clock,
            Random = new Random(setup.Random.Next()),
            Log = setup.Logging.CreateLogger("DynaCluster.Jobs"),
            Failed = failed,
        };
        _jobs = new JobService(_context);
        node.SurveyArchiveKeys = _jobs.Keys.SurveyAsync;
        new JobMetrics(_context, _jobs).Observe(_meter);
        _meter.Observe(MetricList.JournalInterval, () => options.Backups.JournalInterval.TotalSeconds);
        NodePortService grpc = NodePortService.Of<BackupsGrpc>(_jobs.Grpc);
        GrpcService = new GrpcListenerService(() => [Backups.Descriptor], grpc.Add, grpc.Map);
    }

    /// <summary>The service Backups, for the gRPC listener.</summary>
    public GrpcListenerService GrpcService { get; }

    /// <summary>The same service, for the console.</summary>
    public Backups.BackupsBase Service => _jobs.Grpc;

    public TimeSpan ClusterUptime => _node.ClusterUptime;

    public void Start() => _jobs.Driver.Start();

    public Task<string?> FindClusterAsync(string address, CancellationToken token)
        => _node.FindClusterAsync(address, token);

    public async ValueTask ThrottleAsync(int bytes, CancellationToken token)
    {
        await WaitWhileStrainedAsync(token);
        await _pacer.WaitAsync(bytes, token);
        await _node.Transfers.WaitAsync(bytes, token);
    }

    public ValueTask WaitWhileStrainedAsync(CancellationToken token) => _setup.Capacity.WaitWhileStrainedAsync(token);

    public IdentityExport ExportIdentities() => _setup.Identities.Export();

    public Task<Outcome<AccessChangeResponse>> ImportIdentitiesAsync(
        IdentityExport identities, RequestOrigin? origin, CancellationToken token)
        => _setup.Identities.ImportAsync(identities, origin, token);

    /// <summary>Waits a short time until a new storage node has reported its archive. Until then, the cluster rejects
    /// backups, which a script that has just started a server would not expect.</summary>
    public async Task WaitForFirstReportAsync(CancellationToken token)
    {
        long begun = _context.Time.GetTimestamp();
        while (s_firstReportWait - _context.Time.GetElapsedTime(begun) is { Ticks: > 0 } left)
        {
            Task replaced = _context.Catalog.Replaced;
            CatalogSnapshot catalog = _context.Catalog.Current;
            if (catalog.Nodes.GetValueOrDefault(_context.Node) is not { Storage: true }
                || RecoveryFacts.ReportOf(catalog.Recovery, _context.Node) is not null)
            {
                return;
            }

            await _context.WaitAsync(replaced, left, token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _meter.Dispose();
        await _jobs.Driver.DisposeAsync();
    }

    /// <summary>An encrypted cluster reads only its own plain files, and only until the last one is gone.</summary>
    private static bool MayBePlain(CatalogSnapshot catalog, string path)
        => catalog.Cluster.Encryption is not { } state
            || (state.Archive.HasPlainFiles && path.Split('/')[0] == catalog.Recovery.Timeline.Split('/')[0]);
}

/// <summary>Dependencies of <see cref="JobRole"/>.</summary>
internal sealed record JobSetup(
    DataFolder Folder, ArchiveStores Stores, CapacityTasks Capacity, ILoggerFactory Logging, Random Random)
{
    public required NodeKeys Keys { get; init; }

    public required KeyEditor Identities { get; init; }
}
