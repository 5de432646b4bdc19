using System.Collections.Immutable;
using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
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
    private readonly ComponentStack _components = new();

    /// <summary>The node's background tasks, in the order in which they start.</summary>
    private readonly IReadOnlyList<BackgroundTask> _backgroundTasks;

    private readonly SemaphoreSlim _replicaChangeLock = new(1);
    private volatile ImmutableSortedDictionary<uint, HostedReplica> _hosted;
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
        _catalog = Partitions.Catalog;
        _composer = _components.AddDisposable(new ReplicaComposer(settings, parts, Catalog, events));
        _hosted = settings.Replicas.OrderBy(static one => one.Identity.Group).ToImmutableSortedDictionary(
            static one => one.Identity.Group, one => new HostedReplica(one, _composer));
        try
        {
            HostedReplica.Compose(_hosted.Values, parts.Storage);
        }
        catch
        {
            foreach (HostedReplica hosted in _hosted.Values)
            {
                hosted.Open?.State.Dispose();
            }

            throw;
        }

        _composer.Children.OpenAsync = (child, token) => OpenAsync(child, isChild: true, token);
        _composer.ObserveReplicas();
        BackgroundTask[] voters =
            parts.Cluster.Voters is { } plan ? [new VoterDriver(_composer.Replicas, plan, parts, events)] : [];
        _backgroundTasks =
        [
            .. voters,
            new TableLifecycle(parts.Cluster.Channel, _catalog, Catalog, parts, events),
            new ChangeLogMaintainer(_composer.Replicas, new(_composer.Replicas, _catalog, parts), parts),
            new SplitRecorder(_catalog, parts),
            _composer.Children,
            new ReplicaChecker(_composer),
        ];
        _components.OnStop(CloseReplicasAsync);
    }

    public CatalogView Catalog => _parts.Catalog;

    public NodeMetrics Metrics => _composer.Metrics;

    public PartitionService Partitions => _parts.Cluster.Own;

    public ReplicaTable Open => Partitions.Replicas;

    public ReplicaDigests Digests => field ??= new(_composer);

    /// <summary>The clock for work that concerns all groups. It needs a quorum unless this node has no replica that
    /// shares its group with another voter.</summary>
    public GroupClock Clock => field ??= new(_parts.Clock, () => Open.AreAlone);

    /// <summary>The replicas that this node has, ascending by group.</summary>
    public IReadOnlyList<ReplicaStatus> Replicas => [.. _hosted.Values.Select(static hosted => hosted.Status)];

    /// <summary>Whether the node has started and not stopped, so that replicas can be opened and closed.</summary>
    public bool IsStarted => _defined && !_stopped;

    /// <summary>Whether all replicas have stopped and their states are closed.</summary>
    public bool HasClosed { get; private set; }

    /// <summary>
    /// Starts the node. Completes when it serves every group of which it is the only voter and, if it has a catalog
    /// replica, when the cluster is defined. Cancellation ends the wait, and the caller must then dispose the node.
    /// </summary>
    /// <param name="awaitsCatalog">Called before the wait for the catalog. A replica that was removed from its group
    /// while the node was down never receives the catalog, so the caller must start to fetch it from another node.
    /// </param>
    public async Task StartAsync(CancellationToken token, Action? awaitsCatalog = null)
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
            _components.Start(task);
        }

        await Task.WhenAll(initial.Values.Select(static hosted => hosted.Open)
            .Where(static replica => replica is { IsAlone: true })
            .Select(replica => replica!.Sequencer.WaitUntilServingAsync(token)));
        awaitsCatalog?.Invoke();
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
            HostedReplica.Compose([hosted], _parts.Storage);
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
        await _components.DisposeAsync();
    }

    /// <summary>One step, because a state must not be closed unless everything that uses it has stopped.</summary>
    private async ValueTask CloseReplicasAsync()
    {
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

        HasClosed = true;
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
