using System.Collections.Immutable;
using DynaCluster.Capacity.Services;
using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Telemetry.Audit;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Hosting;

/// <summary>
/// A storage node whose replicas can be added and removed at run time. Group 0 holds the catalog; the others hold data.
/// Writes and strongly consistent reads return "not applied" on a replica that is not the leader, or if the node has no
/// replica of the group. Start order: states, logs, sequencers, catalog, table lifecycle. Stop order: requests,
/// lifecycle, sequencers, logs, flush, states.
/// </summary>
public sealed class NodeHost : IAsyncDisposable
{
    private static readonly TimeSpan s_bootstrapPause = TimeSpan.FromMilliseconds(5);

    private readonly NodeSettings _settings;
    private readonly NodeParts _parts;
    private readonly ReplicaComposer _composer;
    private readonly CatalogAuthority _catalog;
    private readonly PartitionService _partitions;

    /// <summary>The node's background tasks, in the order in which they start.</summary>
    private readonly IReadOnlyList<BackgroundTask> _backgroundTasks;

    private readonly SemaphoreSlim _replicaChangeLock = new(1);
    private volatile ImmutableSortedDictionary<uint, HostedReplica> _hosted =
        ImmutableSortedDictionary<uint, HostedReplica>.Empty;

    private volatile bool _defined;
    private volatile bool _stopped;

    /// <summary>
    /// Receives a record for each change that this node decides as the catalog's leader. Set it before the node starts.
    /// </summary>
    public AuditLog? Audit
    {
        get => _catalog.Audit.Log;
        set => _catalog.Audit.Log = value;
    }

    /// <summary>Opens the replicas' states. If the engine factory throws, closes them again and rethrows.</summary>
    public NodeHost(NodeSettings settings, NodeParts parts)
    {
        Invariant.That(settings.DataGroups is > 0 and <= Limits.DataGroupsMax);
        _settings = settings;
        _parts = parts;
        ILogger events = parts.Logging.CreateLogger("DynaCluster.Node");
        _composer = new ReplicaComposer(settings, parts, Catalog, events);
        try
        {
            foreach (ReplicaPlacement placement in settings.Replicas.OrderBy(static one => one.Identity.Group))
            {
                HostedReplica hosted = new(placement, _composer);
                _hosted = _hosted.Add(placement.Identity.Group, hosted);
                hosted.Compose();
            }
        }
        catch
        {
            foreach (HostedReplica hosted in _hosted.Values)
            {
                hosted.Open?.State.Dispose();
            }

            throw;
        }

        _catalog = new CatalogAuthority(
            _composer.Replicas, Catalog, parts.Time, parts.Groups.Ttl.ChangeInterval, parts.Groups.SeedHold)
        {
            AskNodesAsync = parts.AskNodesAsync,
            Events = events,
        };
        Capacity = new NodeCapacity(Catalog, parts.Time, group => _composer.Replicas.Find(group)?.Sequencer.Leadership);
        _partitions = new PartitionService(_composer.Replicas, _catalog, Catalog, Metrics)
        {
            Capacity = Capacity,
        };
        IPartitionChannel cluster = parts.ReachCluster(Partitions);
        _composer.Cluster = cluster;
        _composer.Children.OpenAsync = (child, token) => OpenAsync(child, isChild: true, token);
        _composer.ObserveReplicas();
        BackgroundTask[] voters =
            parts.Voters is { } plan ? [new VoterDriver(_composer.Replicas, plan, parts, events)] : [];
        _backgroundTasks =
        [
            .. voters,
            new TableLifecycle(cluster, _catalog, Catalog, parts, events),
            new ChangeLogMaintainer(_composer.Replicas, new(_composer.Replicas, _catalog, parts), parts),
            new SplitRecorder(_catalog, parts),
            _composer.Children,
            new ReplicaChecker(_composer),
        ];
    }

    public CatalogView Catalog => _parts.Catalog;

    public NodeMetrics Metrics => _composer.Metrics;

    public IPartitionChannel Partitions => _partitions;

    public ReplicaDigests Digests => field ??= new(_composer);

    /// <summary>The clock for work that concerns all groups. It needs a quorum unless this node has no replica that
    /// shares its group with another voter.</summary>
    public GroupClock Clock
        => field ??= new(_parts.Clock, () => _composer.Replicas.Unordered.All(static one => one.IsAlone));

    /// <summary>
    /// Like <see cref="Partitions"/>, but for requests from other nodes, which are shed while this node is overloaded.
    /// </summary>
    public IPartitionChannel ForOtherNodes => new SheddingChannel(_partitions, Capacity.Requests);

    public NodeCapacity Capacity { get; }

    /// <summary>Grows with each read of items and each log entry that this node's data groups handle.</summary>
    public long Activity => _partitions.Reads + _composer.Replicas.Unordered
        .Where(static replica => replica.Group != CatalogAuthority.Group).Sum(static one => one.State.AppliedIndex);

    /// <summary>The replicas that this node has, ascending by group.</summary>
    public IReadOnlyList<ReplicaStatus> Replicas => [.. _hosted.Values.Select(static hosted => hosted.Status)];

    /// <summary>Whether the node has started and not stopped, so that replicas can be opened and closed.</summary>
    public bool IsStarted => _defined && !_stopped;

    /// <summary>Whether the node has an open replica of the catalog.</summary>
    public bool HasCatalog => _composer.Replicas.Find(CatalogAuthority.Group) is not null;

    /// <summary>
    /// Whether the local catalog replica leads, or has applied what the leader had committed a short while ago.
    /// </summary>
    public bool IsCatalogFresh
        => _composer.Replicas.Find(CatalogAuthority.Group) is { } replica && (replica.IsServing || replica.Log.IsFresh);

    /// <summary>
    /// The node that leads a group according to the local replica; 0 if there is no local replica or it knows no
    /// leader.
    /// </summary>
    public ulong LeaderOf(uint group)
        => _composer.Replicas.Find(group) is { } replica
            ? Catalog.Current.NodesByReplica.GetValueOrDefault(replica.Log.LeaderReplica)
            : 0;

    /// <returns>Null if the node has no open replica of the group.</returns>
    public ReplicaLoad? MeasureLoad(uint group) => _composer.Replicas.Find(group)?.MeasureLoad();

    /// <summary>Whether any replica leads, or is up to date with its leader.</summary>
    public bool HasFreshReplica => _composer.Replicas.Unordered.Any(static one => one.IsServing || one.Log.IsFresh);

    public bool Leads(uint group) => _composer.Replicas.Find(group) is { IsServing: true };

    /// <summary>Whether this node is the catalog's leader and can decide catalog changes.</summary>
    public bool LeadsCatalog => _catalog.IsLed;

    /// <summary>The bytes that this node's replicas have applied but not yet flushed to disk.</summary>
    public long UnflushedBytes => _hosted.Values.Sum(static hosted => hosted.Open?.State.UnflushedBytes ?? 0);

    /// <inheritdoc cref="StartAsync(Action, CancellationToken)" path="/summary"/>
    public Task StartAsync(CancellationToken token) => StartAsync(static () => { }, token);

    /// <summary>
    /// Starts the node. Completes when it serves every group of which it is the only voter and, if it has a catalog
    /// replica, when the cluster is defined. Cancellation ends the wait, and the caller must then dispose the node.
    /// </summary>
    /// <param name="awaitsCatalog">Called before the wait for the catalog. A replica that was removed from its group
    /// while the node was down never receives the catalog, so the caller must start to fetch it from another node.
    /// </param>
    public async Task StartAsync(Action awaitsCatalog, CancellationToken token)
    {
        _composer.Flusher.Start();
        ImmutableSortedDictionary<uint, HostedReplica> initial = _hosted;
        await Task.WhenAll(initial.Values.Select(hosted => hosted.StartAsync(token)));
        foreach (HostedReplica hosted in initial.Values)
        {
            hosted.StartMaintenance();
        }

        foreach (BackgroundTask task in _backgroundTasks)
        {
            task.Start();
        }

        await Task.WhenAll(initial.Values.Select(static hosted => hosted.Open)
            .Where(static replica => replica is { IsAlone: true })
            .Select(replica => replica!.Sequencer.WaitUntilServingAsync(token)));
        awaitsCatalog();
        if (initial.ContainsKey(CatalogAuthority.Group))
        {
            await DefineClusterAsync(token);
        }

        _defined = true;
    }

    /// <summary>
    /// Adds a replica to this started node. A new replica that does not found its group is a learner: it fetches the
    /// state and the log from other replicas in the background until it becomes a voter, and <see cref="Replicas"/>
    /// shows its progress. Does nothing if the node already has this replica, or has retired it, which means that the
    /// caller follows an outdated catalog.
    /// </summary>
    /// <exception cref="InvalidOperationException">The node has another replica of the group, which must be closed
    /// first, or the node is stopping.</exception>
    /// <exception cref="DynaCluster.Consensus.Logs.LogStoreException">The message says what to do.</exception>
    public Task OpenReplicaAsync(ReplicaPlacement placement, CancellationToken token)
        => OpenAsync(placement, isChild: false, token);

    /// <returns>Null unless this call has opened the replica's state.</returns>
    private async Task<GroupReplica?> OpenAsync(ReplicaPlacement placement, bool isChild, CancellationToken token)
    {
        // With a token, the wait would continue on the thread pool, where the simulator cannot follow it.
        await _replicaChangeLock.WaitAsync(CancellationToken.None);
        try
        {
            ReplicaIdentity identity = placement.Identity;
            if ((_hosted.TryGetValue(identity.Group, out HostedReplica? known) && known.Identity == identity)
                || _parts.Supply?.IsRetired(identity) == true || (isChild && _stopped))
            {
                return null;
            }

            ulong? stored = _parts.Supply?.Find(identity.Group)?.Replica;
            if (stored != identity.Replica
                && Catalog.Current.Cluster.Splits.Any(split => split.Founders.Any(one => one.Replica == stored)))
            {
                return null; // a late split has just created an earlier replica, which is opened and retired first
            }

            if (known is not null || _stopped)
            {
                throw new InvalidOperationException(
                    _stopped ? "The node is stopping." : $"The node already hosts {known!.Identity}. Close it first.");
            }

            HostedReplica hosted = new(placement, _composer);
            hosted.Compose();
            await hosted.StartAsync(token);
            _hosted = _hosted.Add(identity.Group, hosted);
            hosted.StartMaintenance();
            return hosted.Open;
        }
        finally
        {
            _replicaChangeLock.Release();
        }
    }

    /// <summary>
    /// Removes a replica from this node. Its requests in progress end as not applied or unknown. Does nothing if the
    /// node has no replica of the group.
    /// </summary>
    /// <param name="retires">True to remove the replica permanently: its state and log are deleted, and its id may
    /// never be used on this node again. If false, the replica can be reopened.</param>
    public async Task CloseReplicaAsync(uint group, bool retires)
    {
        await _replicaChangeLock.WaitAsync();
        try
        {
            if (_stopped || !_hosted.TryGetValue(group, out HostedReplica? hosted))
            {
                return;
            }

            await hosted.CloseAsync();
            if (retires && _parts.Supply is { } supply)
            {
                await supply.RetireAsync(hosted.Identity);
            }

            _hosted = _hosted.Remove(group);
        }
        finally
        {
            _replicaChangeLock.Release();
        }
    }

    /// <summary>Transfers the leadership of a group to another voter.</summary>
    /// <returns>Null if the node has no open replica of the group.</returns>
    public async Task<TransferOutcome?> TransferLeadershipAsync(uint group, ulong replica, CancellationToken token)
        => _composer.Replicas.Find(group) is { } own ? await own.Log.TransferLeadershipAsync(replica, token) : null;

    /// <summary>
    /// Transfers the leadership of every group that this node leads to another voter, so that no request has to wait
    /// for an election when this node stops. The node keeps the leaderships that it cannot transfer in time.
    /// </summary>
    /// <returns>For each such group, whether the transfer succeeded.</returns>
    public Task<bool[]> HandOverAsync(CancellationToken token)
        => Task.WhenAll(_composer.Replicas.All
            .Where(static replica => replica.Log.LeaderReplica == replica.Identity.Replica && !replica.IsAlone)
            .Select(replica => replica.HandOverAsync(token)));

    /// <inheritdoc cref="CatalogAuthority.EndWaits"/>
    public void EndWaits() => _catalog.EndWaits();

    public async ValueTask DisposeAsync()
    {
        if (_stopped)
        {
            return;
        }

        _stopped = true;
        await _replicaChangeLock.WaitAsync(); // waits for the change in progress; later ones see _stopped
        _replicaChangeLock.Release();
        CloseGates();
        foreach (BackgroundTask task in _backgroundTasks.Reverse())
        {
            await task.DisposeAsync();
        }

        await Task.WhenAll(_hosted.Values.Select(static hosted => hosted.DisposeAsync().AsTask()));
        (GroupReplica Replica, Task Served)[] open = CloseGates();
        await Task.WhenAll(open.Select(one => _composer.EndRequestsAsync(one.Replica, one.Served)));
        foreach ((GroupReplica replica, Task served) in open)
        {
            await ReplicaComposer.DisposeAsync(replica, served);
        }

        await _composer.Flusher.DisposeAsync();
        foreach ((GroupReplica replica, _) in open)
        {
            replica.State.Flush();
            replica.State.Dispose();
        }

        _composer.Dispose();
    }

    private (GroupReplica Replica, Task Served)[] CloseGates()
        => [.. _hosted.Values.Select(static hosted => hosted.Open).OfType<GroupReplica>().Select(replica =>
        {
            _composer.Replicas.Hide(replica.Group);
            return (replica, replica.Gate.CloseAsync());
        })];

    private async Task DefineClusterAsync(CancellationToken token)
    {
        while (Catalog.Current.Map is null)
        {
            if (!_catalog.IsLed)
            {
                // The catalog's leader defines the cluster, and the definition arrives through the log.
                await Task.Delay(s_bootstrapPause, _parts.Time, token);
                continue;
            }

            ClusterDefinition cluster = ClusterDefinitions.Create(
                _settings.ClusterId, _settings.Region, _settings.Account, _settings.DataGroups,
                _parts.Time.GetUtcNow());
            (cluster.Throughput, cluster.DefaultProtection) = (_settings.Throughput, _settings.DefaultProtection);
            CatalogAnswer answer = await _catalog.DecideAsync(
                (edit, _, _) =>
                {
                    NodeRules.DefineCluster(edit, cluster, _settings.First, _settings.RequiresCredentials);
                    return new CatalogResponse();
                },
                cluster.CalculateSize(),
                token);
            if (answer.Error is not null)
            {
                await Task.Delay(s_bootstrapPause, _parts.Time, token);
            }
        }

        Invariant.That(Catalog.Current.Cluster.FoundingGroups() == _settings.DataGroups);
    }
}
