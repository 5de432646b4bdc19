using System.Diagnostics.Metrics;
using System.Net;
using System.Runtime.InteropServices;
using System.Text;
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
using DynaCluster.Server.Folders;
using DynaCluster.Server.Listeners;
using DynaCluster.Server.Logging;
using DynaCluster.Server.Options;
using DynaCluster.Server.Security;
using DynaCluster.Telemetry.Audit;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Server.Composition;

/// <summary>
/// One running server. Start order: secrets, data directory lock, admin listener, node, capacity, jobs, keys, seed,
/// DynamoDB listener, gRPC listener, replicator. Stop order: the API listeners (requests in progress may finish),
/// replicator, jobs, capacity, node, admin listener, data directory lock.
/// </summary>
public sealed class ServerHost(ServerOptions options, ILoggerFactory logging) : IAsyncDisposable
{
    private readonly ILogger _log = ConsoleLogging.CreateServerLogger(logging, options.LogLevel);
    private readonly ILogger _startupLog = ConsoleLogging.CreateStartupLogger(logging);
    private readonly TaskCompletionSource<string> _stop = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _starting = new();
    private readonly Meter _meter = new("DynaCluster.Server");
    private BackgroundTask[] _duties = [];
    private ServerSecrets? _secrets;
    private Seed _seed = new();
    private DataFolder? _folder;
    private ArchiveStores? _stores;
    private KinesisClient? _kinesis;
    private ClusterNode? _node;
    private AuditLog? _audit;
    private CapacityTasks? _capacity;
    private JobRole? _jobs;
    private RegionReplicator? _replicator;
    private RegionForwarder? _forwarder;
    private WebApplication? _admin;
    private WebApplication? _door;
    private WebApplication? _grpc;
    private ReservedPort? _grpcPort;
    private CachingChannel? _cache;
    private CacheCollector? _collector;
    private DaxListener? _dax;
    private string? _daxUrl;
    private volatile bool _ready;

    /// <summary>Runs until a signal or a fault of the node.</summary>
    /// <returns>The exit code.</returns>
    /// <exception cref="StartRefusedException">It did not start.</exception>
    public async Task<int> RunAsync()
    {
        using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        if (options.IsEphemeral)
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

        if (!options.DefersGrpc) // otherwise there is little garbage, and compacting the heap would touch unused pages
        {
            await ProcessMemory.ReleaseStartupGarbageAsync(_stop.Task);
        }

        string reason = await _stop.Task;
        _ready = false;
        _log.Stopping(reason);
        await (_dax?.LeaveAsync() ?? Task.CompletedTask);
        Task stopping = DisposeAsync().AsTask();
        if (await Task.WhenAny(stopping, Task.Delay(Limits.StopDuration, TimeProvider.System)) != stopping)
        {
            _log.StopTimedOut(Limits.StopDuration.TotalSeconds);
            return ExitCodes.StopTimedOut;
        }

        await stopping;
        _log.Stopped();
        return ExitCodes.Clean;
    }

    public async ValueTask DisposeAsync()
    {
        _node?.BeginStop();
        await Task.WhenAll(
            Interlocked.Exchange(ref _dax, null)?.DisposeAsync().AsTask() ?? Task.CompletedTask,
            HttpHost.StopAsync(Interlocked.Exchange(ref _door, null)),
            HttpHost.StopAsync(Interlocked.Exchange(ref _grpc, null)));
        Interlocked.Exchange(ref _grpcPort, null)?.Dispose();
        Interlocked.Exchange(ref _forwarder, null)?.Dispose();
        if (Interlocked.Exchange(ref _replicator, null) is { } replicator)
        {
            await replicator.DisposeAsync();
        }

        await (Interlocked.Exchange(ref _jobs, null)?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (Interlocked.Exchange(ref _capacity, null)?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (Interlocked.Exchange(ref _collector, null)?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (Interlocked.Exchange(ref _cache, null)?.DisposeAsync() ?? ValueTask.CompletedTask);
        Interlocked.Exchange(ref _stores, null)?.Dispose();
        foreach (BackgroundTask duty in Interlocked.Exchange(ref _duties, []))
        {
            await duty.DisposeAsync();
        }

        if (Interlocked.Exchange(ref _node, null) is { } node)
        {
            await node.DisposeAsync();
        }

        Interlocked.Exchange(ref _kinesis, null)?.Dispose();
        Interlocked.Exchange(ref _audit, null)?.Dispose();
        await HttpHost.StopAsync(Interlocked.Exchange(ref _admin, null));
        Interlocked.Exchange(ref _folder, null)?.Dispose();
        await (Interlocked.Exchange(ref _secrets, null)?.DisposeAsync() ?? ValueTask.CompletedTask);
        _meter.Dispose();
        _starting.Dispose();
    }

    private async Task StartAsync(CancellationToken token)
    {
        _seed = Seed.Read(options.Seeds, new(Roles.RouterOptionsOf(options), options.SeedParameters, _log.SeedWarning));
        ServerSecrets secrets = _secrets =
            new ServerSecrets(options, _log, await StartupKeys.ReadAsync(options, _log, token));
        ArchiveStores stores = _stores = new ArchiveStores(options);
        _kinesis = options.Kinesis is { } kinesis ? new KinesisClient(kinesis) : null;
        _folder = DataFolder.Open(options);
        PortCheck.Run(options);
        string admin = await OpenAdminListenerAsync(secrets);
        Random random = new();
        _grpcPort = ReservedPort.Take(
            options.GrpcBind, options.GrpcPort, ServerOptions.GrpcPortDefault, OptionTable.GrpcPort.Name);
        _node = await Roles.OpenNodeAsync(
            options, new NodeSetup(_folder, _grpcPort.EndPoint.Port, secrets, _kinesis), logging, random, token);
        KeyEditor keys = Roles.CreateKeys(options, _node, secrets, random);
        _node.Host.Audit = _audit = Roles.CreateAudit(options, _node, keys.State, _meter, random);
        await Roles.StartNodeAsync(_node, keys, _folder, token);
        _cache = Roles.CreateCache(options, _node, _meter, random, Fail);
        _collector = _cache is null ? null : new CacheCollector(_cache, options.CacheBytes ?? 0, Fail);
        _collector?.Start();
        RouterContext router = Roles.CreateRouter(options, _node, (stores, _cache), logging, random);
        CapacityTasks capacity = StartCapacity(_node, random);
        JobSetup jobs = new(_folder, stores, capacity, logging, random) { Keys = secrets.Keys, Identities = keys };
        _jobs = new JobRole(options, _node, router, jobs, Fail);
        _jobs.Start();
        await StartKeyTasksAsync(_node, _folder, keys, secrets).WaitAsync(token);
        WriteOperatorFile(keys.State.Operator, _grpcPort.EndPoint);
        Gatekeeper gate = new(keys.State, Roles.RouterOptionsOf(options)) { Audit = _audit };
        List<GrpcListenerService> services = OperatorServicesOf(_node, keys, _jobs, capacity, router);
        RegionTrust trust =
            new(secrets.Node, options.TakesClearText) { AsksForCredentials = () => gate.Mode == AuthMode.On };
        router.ReplicaPolicies = Roles.ReplicaPoliciesOf(router, trust);
        _forwarder = options.RoutesByRegion ? Roles.CreateForwarder(router, gate, trust) : null;
        if (options.IsReplicator)
        {
            _replicator = Roles.CreateReplicator(_node, trust, logging, random);
            services.Add(new(
                () => [Regions.Descriptor, RegionAdmin.Descriptor], _replicator.AddServices,
                RegionReplicator.MapServices));
        }

        OperatorServices operators =
            new(_node.Admin, keys.ForConsole, _replicator?.Admin, _jobs.Service, capacity.Service);
        await _jobs.WaitForFirstReportAsync(token);
        string? endpoint = await OpenApisAsync(operators, secrets, gate, router, services);
        _grpc = GrpcListener.Build(
            _grpcPort, logging, services, secrets, (new CallGate(gate, options.TakesClearText), options.DefersGrpc));
        string grpc = await HttpHost.StartAsync(_grpc, _grpcPort.EndPoint, OptionTable.GrpcPort.Name);
        _replicator?.Start();
        _node.History.Start();
        _ready = true;
        if (gate.Mode == AuthMode.On && !IPAddress.IsLoopback(options.GrpcBind)
            && secrets.Node is not { AllowsClearText: false })
        {
            _log.NodePortOpen(_node.Address);
        }

        if (endpoint is not null)
        {
            Announce(endpoint, grpc, admin, gate.Mode == AuthMode.On);
        }
        else
        {
            _startupLog.ListeningToNodes(_node.Address, admin, options.Data);
        }
    }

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
    private Task StartKeyTasksAsync(ClusterNode node, DataFolder folder, KeyEditor keys, ServerSecrets secrets)
    {
        if (options.Security.MasterKeys.Count > 0 && node.Host.Catalog.Current is { Cluster.Encryption: null } catalog
            && EncryptionFacts.ObstacleOf(catalog.Nodes.Values) is { } obstacle)
        {
            _log.EncryptionWaits(obstacle);
        }

        KeyringSynchronizer synchronizer = new(keys, secrets.FirstKey, _log, Fail);
        _duties =
        [
            new FolderGuard(node.Host.Catalog, folder, Fail), synchronizer,
            new EncryptionConverter(node, secrets.Keys, keys, logging.CreateLogger("DynaCluster.Node"), Fail),
        ];
        Array.ForEach(_duties, static duty => duty.Start());
        return synchronizer.Settled;
    }

    private CapacityTasks StartCapacity(ClusterNode node, Random random)
    {
        if (options.Throughput is { } wanted && node.Host.Catalog.Current.Cluster.Throughput is var mode
            && mode != wanted)
        {
            _log.ThroughputDiffers(mode.ToString().ToLowerInvariant(), wanted.ToString().ToLowerInvariant());
        }

        _capacity = Roles.CreateCapacity(node, logging, random, Fail);
        _capacity.Start();
        return _capacity;
    }

    /// <returns>Where it listens.</returns>
    private async Task<string> OpenAdminListenerAsync(ServerSecrets secrets)
    {
        _meter.Observe(MetricList.Ready, () => WhyNotReady() is null ? 1 : 0);
        _meter.Observe(MetricList.HeapLimit, static () => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
        _admin = AdminListener.Build(options, logging, secrets, WhyNotReady);
        return await HttpHost.StartAsync(
            _admin, new IPEndPoint(options.AdminBind, options.AdminPort), OptionTable.AdminPort.Name,
            OptionTable.AdminBind.Name);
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
        if (_replicator is not null)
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
            GrpcLocation.FingerprintOf(router.Catalog.Current.Cluster.ClusterId));
        if (options.DaxPort is not null)
        {
            _dax = new DaxListener(options, _node!); // it has started
            _daxUrl = await _dax.StartAsync(router, operations, gate, logging, secrets.ForClients);
        }

        DatabaseReset? reset = options.IsEphemeral ? new(router, operations, seeder) : null;
        _door = DynamoListener.Build(options, logging, secrets, endpoint, (WhyNotReady, grpc, reset));
        return await HttpHost.StartAsync(_door, new IPEndPoint(options.Bind, options.Port), OptionTable.Port.Name);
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

    private string? WhyNotReady() => _ready && _node is { } node ? node.WhyNotReady() : "starting or stopping";

    private void Announce(string endpoint, string grpc, string admin, bool asksForCredentials)
    {
        string firstTable = Banner.FirstTable(endpoint, options, asksForCredentials);
        if (options.IsEphemeral)
        {
            Console.Out.WriteLine(Banner.Addresses(endpoint, grpc, _daxUrl));
        }
        else if (Console.IsOutputRedirected)
        {
            _startupLog.Listening(endpoint, grpc, admin, options.Data);
            _startupLog.FirstTable(firstTable);
        }
        else
        {
            Console.Out.WriteLine(Banner.Terminal(endpoint, grpc, admin, options, firstTable));
        }

        if (_daxUrl is not null && !options.IsEphemeral)
        {
            _startupLog.ListeningToDax(_daxUrl);
        }

        if (!IPAddress.IsLoopback(options.Bind) && !asksForCredentials)
        {
            _log.Insecure(endpoint);
        }

        if (!IPAddress.IsLoopback(options.AdminBind) && options.Security.MetricsToken is null)
        {
            _log.Insecure(admin);
        }
    }

    /// <summary>A second signal finds that it has begun and takes its default course: the process ends at once.
    /// </summary>
    private void OnSignal(PosixSignalContext context) => context.Cancel = BeginStop(context.Signal.ToString());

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
