using System.Diagnostics.Metrics;
using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Capacity.Patterns;
using DynaCluster.Capacity.Services;
using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Keys;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using DynaCluster.Protocol.Security;
using DynaCluster.Replication;
using DynaCluster.Replication.Links;
using DynaCluster.Router.Forwarding;
using DynaCluster.Router.Grpc;
using DynaCluster.Router.Http;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Seeding;
using DynaCluster.Routing.Caching;
using DynaCluster.Routing.Items;
using DynaCluster.Server.Folders;
using DynaCluster.Server.Inspection;
using DynaCluster.Server.Listeners;
using DynaCluster.Server.Logging;
using DynaCluster.Server.Options;
using DynaCluster.Server.Security;
using DynaCluster.Telemetry;
using DynaCluster.Telemetry.Audit;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Server.Composition;

/// <summary>
/// One running server. Start order: secrets, data directory lock, admin listener, node, capacity, jobs, keys, seed,
/// DynamoDB listener, gRPC listener, replicator. To stop, it drains the API listeners and then stops the other
/// components in reverse order.
/// </summary>
public sealed class ServerHost(ServerOptions options, SettingsSource settings, ProcessLog processLog) : IAsyncDisposable
{
    private static readonly TimeSpan s_statusDelay = TimeSpan.FromSeconds(5);

    private readonly ILoggerFactory _logging = processLog.Logging;
    private readonly ILogger _log = ConsoleLogging.CreateServerLogger(processLog.Logging, processLog.Level);
    private readonly ILogger _startupLog = ConsoleLogging.CreateStartupLogger(processLog.Logging);
    private readonly MetricsEndpoint _metrics = new(TimeProvider.System);
    private readonly TaskCompletionSource<string> _stop = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _starting = new();
    private readonly Meter _meter = new("DynaCluster.Server");
    private readonly HealthCheckers _checkers = new(TimeProvider.System);
    private readonly ComponentStack _components = new();
    private readonly List<Func<Task>> _apiDrains = [];

    /// <summary>Null with --console off, which keeps all operator calls off the HTTP port.</summary>
    private readonly SharedPort? _sharedPort =
        options.HasConsole ? new(options.HttpRequiresTls) { IdleTimeout = options.IdleTimeout } : null;
    private Seed _seed = new();
    private ClusterNode? _node;
    private RegionReplicator? _replicator;
    private RegionForwarder? _forwarder;
    private ReservedPort? _grpcPort;
    private ClientRelease? _release;
    private DaxListener? _dax;
    private string? _daxUrl;
    private volatile bool _ready;
    private volatile bool _restarts;

    private Readiness Readiness => new(WhyNotReady, () => _node?.LacksZones == true);

    /// <summary>Runs until a signal or a fault of the node.</summary>
    /// <returns>The exit code; null if the node has asked to be started again.</returns>
    /// <exception cref="StartRefusedException">It did not start.</exception>
    public async Task<int?> RunAsync()
    {
        using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        if (options.IsChild)
        {
            InputEnd.Watch(() => BeginStop("standard input was closed"));
        }

        try
        {
            await StartAsync(_starting.Token);
        }
        catch (OperationCanceledException) when (_starting.IsCancellationRequested)
        {
            // a signal during the start: what has begun is stopped below
        }
        catch (SeedException e)
        {
            throw StartRefusedException.CannotStart("Cannot apply the seed. " + e.Message);
        }
        catch (Exception e) when (DescriptorShares.AreExhausted(e.Message))
        {
            // Any step can meet this, and its own advice on further lines would mislead.
            string cause = e.Message.Replace(DescriptorShares.Remedy, "").Split(Environment.NewLine)[0];
            throw StartRefusedException.CannotStart(cause + Environment.NewLine + DescriptorShares.Remedy);
        }

        if (!options.DefersGrpc) // otherwise there is little garbage, and compacting the heap would touch unused pages
        {
            await ProcessMemory.ReleaseStartupGarbageAsync(_stop.Task);
        }

        string reason = await _stop.Task;
        TimeSpan delay = _ready && !_restarts ? options.StopDelay : TimeSpan.Zero;
        _ready = false;
        _log.Stopping(reason);
        await Task.WhenAll(_dax?.LeaveAsync() ?? Task.CompletedTask, Task.Delay(delay, TimeProvider.System));
        Task stopping = DisposeAsync().AsTask();
        TimeSpan limit = (_restarts ? 5 : 1) * Limits.StopDuration; // no supervisor waits for the end of a restart
        if (!await stopping.EndsWithinAsync(limit, TimeProvider.System))
        {
            _log.StopTimedOut(limit.TotalSeconds);
            return ExitCodes.StopTimedOut;
        }

        await stopping;
        _log.Stopped();
        return _restarts ? null : ExitCodes.Clean;
    }

    /// <summary>After a stop that timed out, a second call stops the components behind the one that hangs.</summary>
    public async ValueTask DisposeAsync()
    {
        _components.OnStop(DrainApisAsync);
        await _components.DisposeAsync();
    }

    /// <summary>The listeners drain concurrently, so that they share one grace period for requests in progress.
    /// </summary>
    private async ValueTask DrainApisAsync()
    {
        Func<Task>[] drains = [.. _apiDrains];
        _apiDrains.Clear();
        Interlocked.Exchange(ref _node, null)?.BeginStop();
        await Task.WhenAll(drains.Select(static drain => drain()));
    }

    private async Task StartAsync(CancellationToken token)
    {
        _startupLog.Starting(ServerVersion.Text);
        _components.AddDisposable(_starting);
        _components.AddDisposable(_meter);
        _seed = Seed.Read(options.Seeds, new(Roles.RouterOptionsOf(options), options.SeedParameters, _log.SeedWarning));
        ServerSecrets secrets =
            _components.Add(new ServerSecrets(options, _log, await StartupKeys.ReadAsync(options, _log, token)));
        ArchiveStores stores = _components.AddDisposable(new ArchiveStores(options));
        KinesisClient? kinesis = _components.AddDisposable(options.Kinesis is { } to ? new KinesisClient(to) : null);
        DataFolder folder = _components.AddDisposable(DataFolder.Open(options));
        PortCheck.Run(options);
        DescriptorCheck.Run(options, folder.IsNew, OpenFileLimit.Read(), _log);
        string admin = await OpenAdminListenerAsync(secrets);
        Random random = new();
        _grpcPort = _components.AddDisposable(ReservedPort.Take(
            options.GrpcBind, options.GrpcPort, ServerOptions.GrpcPortDefault, OptionTable.GrpcPort.Name));
        ComponentStack outlivesNode = _components.Reserve(); // the node writes to the audit log until it has stopped
        SiteGuard site = new(options, _log);
        NextStartMonitor nextStart = _components.Add(new NextStartMonitor(options, settings, secrets, _log));
        NodeOwner owner = new(folder, secrets.Keys, site, nextStart, Restart);
        ClusterNode node = _node = _components.Add(await Roles.OpenNodeAsync(
            options, folder, _grpcPort.EndPoint.Port, secrets, kinesis, site, owner, _logging, random, token));
        BootstrapFile.Remove(options, _log);
        StartInspection(node, secrets, nextStart);
        KeyEditor keys = Roles.CreateKeys(options, node, secrets, random);
        AuditLog audit = outlivesNode.AddDisposable(Roles.CreateAudit(options, node, keys.State, _meter, random));
        node.Host.Audit = audit;
        Task starting = Roles.StartNodeAsync(node, keys, folder, site, token);
        await ReportWhileWaitingAsync(node, starting, keys, secrets, stores, audit);
        ComponentStack keyTasks = _components.Reserve(); // they follow the catalog for as long as jobs can change it
        Gatekeeper gate = new(keys.State, Roles.RouterOptionsOf(options)) { Audit = audit };
        RegionTrust trust =
            new(secrets.Node, options.TakesClearText) { AsksForCredentials = () => gate.Mode == AuthMode.On };
        GatewayCall gateways = _components.AddDisposable(Roles.CreateGateways(node, trust)).CallAsync;
        RouterContext router =
            Roles.CreateRouter(options, node, stores, StartCache(node, random), gateways, _logging, random);
        CapacityTasks capacity = StartCapacity(node, random);
        JobSetup setup = new(folder, stores, capacity, _logging, random) { Keys = secrets.Keys, Identities = keys };
        JobRole jobs = _components.Add(new JobRole(options, node, router, setup, Fail));
        jobs.Start();
        await StartKeyTasksAsync(keyTasks, node, folder, keys, secrets).WaitAsync(token);
        WriteOperatorFile(keys.State.Operator, _grpcPort.EndPoint);
        List<GrpcListenerService> services = OperatorServicesOf(node, keys, jobs, capacity, router);
        router.ReplicaPolicies = Roles.ReplicaPoliciesOf(router, trust);
        _forwarder = _components.AddDisposable(
            options.RoutesByRegion ? Roles.CreateForwarder(router, gate, trust) : null);
        if (options.IsReplicator)
        {
            _replicator = _components.Add(Roles.CreateReplicator(node, trust, gateways, _logging, random));
            services.Add(ServiceOf(_replicator));
        }

        OperatorServices operators =
            new(node.Admin, keys.ForConsole, _replicator?.Admin, jobs.Service, capacity.Service);
        await jobs.WaitForFirstReportAsync(token);
        _release = _components.Add(new ClientRelease(WhyNotReady, TimeProvider.System, Fail, _starting.Token));
        string? endpoint = await OpenApisAsync(operators, secrets, gate, router, services);
        WebApplication listener = GrpcListener.Build(
            _grpcPort, _logging, services, secrets,
            new CallGate(gate, options.TakesClearText) { Regions = new(router), Memory = router.Memory },
            options.DefersGrpc, _sharedPort);
        string grpc = await StartApiAsync(listener, _grpcPort.EndPoint, OptionTable.GrpcPort.Name);
        _replicator?.Start();
        node.RecentMetrics.Start();
        _ready = true;
        _release.Start();
        WarnIfNodePortIsOpen(node, gate, secrets);
        Announce(node, gate, endpoint, grpc, admin);
    }

    private void StartInspection(ClusterNode node, ServerSecrets secrets, NextStartMonitor nextStart)
    {
        nextStart.Start(node.Host.Catalog);
        _meter.Observe(OperationMetricList.RequestMemory, () => node.Memory.Taken + node.Memory.Reserve.Taken);
        _meter.Observe(OperationMetricList.RequestMemoryLimit, () => node.Memory.BytesMax);
        _meter.Observe(OperationMetricList.NextStartBlocked, () => nextStart.IsBlocked ? 1 : 0);
        node.InspectAsync = new NodeInspector(options, processLog, node, secrets, _metrics)
        {
            NextStart = nextStart,
            Checkers = _checkers,
        }.InspectAsync;
    }

    /// <param name="endpoint">Null if the node is no router.</param>
    private void Announce(ClusterNode node, Gatekeeper gate, string? endpoint, string grpc, string admin)
    {
        if (endpoint is not null)
        {
            new Announcement(options, _startupLog, _log).Make(endpoint, grpc, admin, _daxUrl, gate.Mode == AuthMode.On);
        }
        else
        {
            _startupLog.ListeningToNodes(node.Address, admin, options.Data);
        }
    }

    private void WarnIfNodePortIsOpen(ClusterNode node, Gatekeeper gate, ServerSecrets secrets)
    {
        if (gate.Mode == AuthMode.On && !IPAddress.IsLoopback(options.GrpcBind)
            && secrets.Node is not { AllowsClearText: false })
        {
            _log.NodePortOpen(node.Address);
        }
    }

    /// <summary>A node cannot finish its start while it is held, or without the catalog's quorum. It serves the
    /// cluster's status and confirmations meanwhile, and authorizes them by its last copy of the catalog.</summary>
    private async Task ReportWhileWaitingAsync(
        ClusterNode node, Task start, KeyEditor keys, ServerSecrets secrets, ArchiveStores stores, AuditLog audit)
    {
        await ((Task)Task.WhenAny(start, node.Held)).WaitAsync(s_statusDelay, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (start.IsCompleted || (node.Host.Catalog.Current.Nodes.Count < 2 && !node.Held.IsCompleted)
            || _grpcPort is not { } port)
        {
            await start;
            return;
        }

        RouterContext router =
            Roles.CreateRouter(options, node, stores, cache: null, GatewayCalls.None, _logging, new Random());
        Gatekeeper gate = new(keys.State, router.Options) { Audit = audit };
        GrpcListenerService[] services =
        [
            new(() => [Admin.Descriptor], node.AdminService.Add, node.AdminService.Map),
            GrpcListenerService.Of(new OperatorInterceptor(router)),
        ];
        WebApplication listener = GrpcListener.Build(
            port, _logging, services, secrets, new CallGate(gate, options.TakesClearText) { IsStarting = true },
            mapsOnFirstCall: true);
        try
        {
            WriteOperatorFile(keys.State.Operator, port.EndPoint);
            await HttpHost.StartAsync(listener, port.EndPoint, OptionTable.GrpcPort.Name);
            await start;
        }
        finally
        {
            await HttpHost.StopAsync(listener);
        }

        port.Renew(OptionTable.GrpcPort.Name);
    }

    private static GrpcListenerService ServiceOf(RegionReplicator replicator) => new(
        () => [Regions.Descriptor, RegionAdmin.Descriptor], replicator.AddServices, RegionReplicator.MapServices);

    private static List<GrpcListenerService> OperatorServicesOf(
        ClusterNode node, KeyEditor keys, JobRole jobs, CapacityTasks capacity, RouterContext router) =>
    [
        new(() => [Admin.Descriptor], node.AdminService.Add, node.AdminService.Map),
        new(() => [Access.Descriptor], keys.ForOperators.Add, keys.ForOperators.Map),
        jobs.GrpcService,
        GrpcListenerService.Of(capacity.Service),
        GrpcListenerService.Of(new OperatorInterceptor(router)),
    ];

    /// <summary>The catalog has been heard by now, so no listener opens with keys that were disabled while this node
    /// was away.</summary>
    /// <returns>Completes when the node has the access keys that it can get soon.</returns>
    private Task StartKeyTasksAsync(
        ComponentStack tasks, ClusterNode node, DataFolder folder, KeyEditor keys, ServerSecrets secrets)
    {
        if (options.Security.MasterKeys.Count > 0 && node.Host.Catalog.Current is { Cluster.Encryption: null } catalog
            && EncryptionFacts.ObstacleOf(catalog.Nodes.Values) is { } obstacle)
        {
            _log.EncryptionWaits(obstacle);
        }

        KeyringSynchronizer synchronizer = new(keys, secrets.FirstKey, _log, Fail);
        tasks.Start(new FolderGuard(node.Host.Catalog, folder, Fail));
        tasks.Start(synchronizer);
        tasks.Start(new EncryptionConverter(node, secrets.Keys, keys, _logging.CreateLogger("DynaCluster.Node"), Fail));
        return synchronizer.Settled;
    }

    /// <returns>Null without --cache.</returns>
    private CachingChannel? StartCache(ClusterNode node, Random random)
    {
        CachingChannel? cache = _components.Add(Roles.CreateCache(options, node, _meter, random, Fail));
        if (cache is not null)
        {
            _components.Start(new CacheCollector(cache, options.CacheBytes ?? 0, Fail));
        }

        return cache;
    }

    private CapacityTasks StartCapacity(ClusterNode node, Random random)
    {
        WarnOfCreationOptions(node.Host.Catalog.Current.Cluster);
        NodeCapacity counts = node.Host.Partitions.Capacity;
        (counts.Patterns.IsOff, counts.HasLostPatterns) = (!options.CountsPatterns, node.Runs.HasRunBefore);
        counts.Recent = options.RecordsRequests ? new RecentRequests(TimeProvider.System) : null;
        CapacityTasks capacity = _components.Add(Roles.CreateCapacity(node, _logging, random, Fail));
        capacity.Start();
        return capacity;
    }

    /// <summary>These options take effect only when a cluster is created.</summary>
    private void WarnOfCreationOptions(ClusterDefinition cluster)
    {
        if (options.Throughput is { } wanted && cluster.Throughput is var mode && mode != wanted)
        {
            _log.ThroughputDiffers(mode.ToString().ToLowerInvariant(), wanted.ToString().ToLowerInvariant());
        }

        if (options.ProtectsNewTables && cluster.DefaultProtection is null)
        {
            _log.ProtectionDiffers(options.HasIncrementalBackups ? "--on --incremental" : "--on");
        }
        else if (options.HasIncrementalBackups && cluster.DefaultProtection is { Schedule.IsIncremental: false })
        {
            _log.IncrementalDiffers();
        }
    }

    /// <returns>Where it listens.</returns>
    private async Task<string> OpenAdminListenerAsync(ServerSecrets secrets)
    {
        _meter.Observe(MetricList.Ready, () => WhyNotReady() is null ? 1 : 0);
        _meter.Observe(OperationMetricList.BuildInfo, static () => [Instruments.Of(1, ServerVersion.Text)]);
        _meter.Observe(OperationMetricList.InvariantViolations, static () => StepInvariants.Violations);
        _meter.Observe(MetricList.HeapLimit, static () => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
        ReservedPort port = _components.AddDisposable(ReservedPort.Take(
            options.AdminBind, options.AdminPort, ServerOptions.AdminPortDefault, OptionTable.AdminPort.Name));
        if (options.AdminPort is null && port.EndPoint.Port != ServerOptions.AdminPortDefault)
        {
            _log.AdminPortMoved(ServerOptions.AdminPortDefault, port.EndPoint.Port);
        }

        AdminAddress address = new(
            new(Loopback.InPlaceOfAny(options.AdminBind), port.EndPoint.Port), RandomNumberGenerator.GetHexString(16));
        WebApplication admin =
            AdminListener.Build(options, port, address.Process, _logging, secrets, Readiness, _metrics);
        _components.OnStop(async () => await HttpHost.StopAsync(admin));
        address.TryWrite(options.Data);
        return await HttpHost.StartAsync(admin, port.EndPoint, OptionTable.AdminPort.Name, OptionTable.AdminBind.Name);
    }

    /// <param name="services">What the gRPC door is to have.</param>
    /// <returns>Where the HTTP API listens; null without the router role.</returns>
    private async Task<string?> OpenApisAsync(
        OperatorServices operators, ServerSecrets secrets, Gatekeeper gate, RouterContext router,
        List<GrpcListenerService> services)
    {
        OperationTable operations =
            OperationTable.Of(router, options.HasConsole ? new OperatorBridge(router, operators) : null);
        DynamoEndpoint endpoint = new(router, operations) { Gate = gate, Forwarder = _forwarder };
        Seeder seeder = new(router, operations, Interlocked.Exchange(ref _seed, new())); // only a reset keeps the items
        await seeder.ApplyAsync(router.Log, _starting.Token);
        if (_replicator is not null && options.Stretch.Count == 0)
        {
            // Other regions know only the replicators, so these serve forwarded requests even if they are no routers.
            services.Add(GrpcListenerService.Of(
                new ForwardingReceiver(router.Catalog, endpoint, _replicator.AdmitRegion, options.HttpRequiresTls)));
        }

        if (!options.IsRouter)
        {
            return null;
        }

        ItemsService items = new(router, operations) { Gate = gate };
        services.Add(GrpcListenerService.Of(items));
        GrpcLocation grpc = new(
            _grpcPort!.EndPoint.Port, // reserved before the node started
            GrpcLocation.FingerprintOf(router.Catalog.Current.Cluster.ClusterId),
            IsOnHttpPort: _sharedPort is not null)
        {
            IsFreePort = options.Local is not null
                || (options.GrpcPort is null && _grpcPort.EndPoint.Port != ServerOptions.GrpcPortDefault),
        };
        if (options.DaxPort is not null)
        {
            DaxListener dax = _dax = new DaxListener(options, _node!); // it has started
            _apiDrains.Add(async () => await dax.DisposeAsync());
            _daxUrl = await dax.StartAsync(router, operations, gate, _logging, secrets.ForClients);
        }

        DatabaseReset? reset = options.IsEphemeral ? new(router, operations, seeder) : null;
        WebApplication listener = DynamoListener.Build(
            options, _logging, secrets, endpoint, Readiness, _release!, // it precedes the listeners
            _checkers, grpc, _sharedPort, reset);
        string url = await StartApiAsync(listener, new IPEndPoint(options.Bind, options.Port), OptionTable.Port.Name);

        // Kestrel does not know about the TLS of a LoopConnection.
        return secrets.ForClients is null ? url : url.Replace("http:", "https:", StringComparison.Ordinal);
    }

    /// <inheritdoc cref="HttpHost.StartAsync"/>
    private Task<string> StartApiAsync(WebApplication listener, IPEndPoint address, string portOption)
    {
        HttpHost.SetIdleTimeout(listener, options.IdleTimeout);
        _release!.Watch(listener); // it precedes the listeners
        _apiDrains.Add(() => HttpHost.DrainAsync(listener));
        _components.OnStop(listener.DisposeAsync); // the HTTP port's connections may still use the gRPC services
        return HttpHost.StartAsync(listener, address, portOption);
    }

    private static void Fail(Exception fault) => ProcessEnd.Now("A background task failed. Restart the node.", fault);

    /// <summary>A full disk is no reason not to serve.</summary>
    private void WriteOperatorFile(AccessCredentials root, IPEndPoint grpc)
    {
        OperatorFile file = new(
            root, options.Region, new IPEndPoint(Loopback.InPlaceOfAny(grpc.Address), grpc.Port).ToString(),
            options.Security.Certs is { } certs ? Path.Combine(certs, CertificateFiles.AuthorityName) : null);
        try
        {
            DurableFile.ReplaceSecret(
                Path.Combine(options.Data, OperatorFile.FileName), Encoding.UTF8.GetBytes(file.Format()));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _log.OperatorFileUnwritten(e.Message);
        }
    }

    private string? WhyNotReady()
        => _ready && _node is { } node ? node.WhyNotReady() : _node?.Doubt?.Text ?? "starting or stopping";

    /// <summary>A second signal finds that it has begun and takes its default course: the process ends at once. A
    /// signal during a restart makes that a stop.</summary>
    private void OnSignal(PosixSignalContext context)
        => context.Cancel = Interlocked.Exchange(ref _restarts, false) | BeginStop(context.Signal.ToString());

    private void Restart()
    {
        _restarts = !_stop.Task.IsCompleted;
        BeginStop("the node restarts, because it is held or rebuilt");
    }

    /// <returns>Whether it had not begun yet.</returns>
    private bool BeginStop(string reason)
    {
        // The start is cancelled before the stop begins, which disposes of its source.
        if (!_stop.Task.IsCompleted)
        {
            _starting.Cancel();
        }

        return _stop.TrySetResult(reason);
    }
}
