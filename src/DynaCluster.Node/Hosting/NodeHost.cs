using System.Collections.Immutable;
using DynaCluster.Capacity.Services;
using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Storage.Partitions;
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

    /// <summary>In the order of their start.</summary>
    private readonly IReadOnlyList<BackgroundTask> _duties;

    private readonly SemaphoreSlim _changing = new(1);
    private volatile ImmutableSortedDictionary<uint, HostedReplica> _hosted =
        ImmutableSortedDictionary<uint, HostedReplica>.Empty;

    private volatile bool _defined;
    private volatile bool _stopped;

    /// <summary>Gets a line for each change that this node decides as the catalog's leader. Set it before the start.
    /// </summary>
    public AuditLog? Audit
    {
        get => _catalog.Audit.Log;
        set => _catalog.Audit.Log = value;
    }

    /// <summary>Opens the states; throws what the engine factory throws, and leaves nothing open then.</summary>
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
        _partitions = new PartitionService(_composer.Replicas, _catalog, Catalog, parts.LacksRoom, Metrics)
        {
            Capacity = Capacity,
        };
        IPartitionChannel cluster = parts.ReachCluster(Partitions);
        _composer.Cluster = cluster;
        _composer.Children.OpenAsync = (child, token) => OpenAsync(child, isChild: true, token);
        _composer.ObserveReplicas();
        BackgroundTask[] voters =
            parts.Voters is { } plan ? [new VoterDriver(_composer.Replicas, plan, parts, events)] : [];
        _duties =
        [
            .. voters,
            new TableLifecycle(cluster, _catalog, Catalog, parts, events),
            new ChangeLogMaintainer(_composer.Replicas, _catalog, Catalog, parts),
            new SplitRecorder(_catalog, parts),
            _composer.Children,
        ];
    }

    public CatalogView Catalog => _parts.Catalog;

    public NodeMetrics Metrics => _composer.Metrics;

    public IPartitionChannel Partitions => _partitions;

    /// <summary>The same for the requests of other nodes, which are shed while this one is overloaded.</summary>
    public IPartitionChannel ForOtherNodes => new SheddingChannel(_partitions, Capacity.Requests);

    public NodeCapacity Capacity { get; }

    /// <summary>Grows with each read of items and each log entry that this node's data groups handle.</summary>
    public long Activity => _partitions.Reads + _composer.Replicas.Unordered
        .Where(static replica => replica.Group != CatalogAuthority.Group).Sum(static one => one.State.AppliedIndex);

    /// <summary>The replicas that this node has, ascending by group.</summary>
    public IReadOnlyList<ReplicaStatus> Replicas => [.. _hosted.Values.Select(static hosted => hosted.Status)];

    /// <summary>Replicas may come and go from now on.</summary>
    public bool IsStarted => _defined && !_stopped;

    /// <summary>Whether the node has an open replica of the catalog.</summary>
    public bool HasCatalog => _composer.Replicas.Find(CatalogAuthority.Group) is not null;

    /// <summary>Whether that replica leads, or has applied what the leader had committed a short while ago.</summary>
    public bool IsCatalogFresh
        => _composer.Replicas.Find(CatalogAuthority.Group) is { } replica && (replica.IsServing || replica.Log.IsFresh);

    /// <summary>The node that this node's own replica of a group takes for its leader; 0: it has none, or does not
    /// know.</summary>
    public ulong LeaderOf(uint group)
        => _composer.Replicas.Find(group) is { } replica
            ? Catalog.Current.NodesByReplica.GetValueOrDefault(replica.Log.LeaderReplica)
            : 0;

    /// <returns>Null if the node has no open replica of the group.</returns>
    public ReplicaLoad? MeasureLoad(uint group) => _composer.Replicas.Find(group)?.MeasureLoad();

    public bool Leads(uint group) => _composer.Replicas.Find(group) is { IsServing: true };

    /// <summary>Whether this node decides changes of the catalog now.</summary>
    public bool LeadsCatalog => _catalog.IsLed;

    /// <summary>Applied by all groups and not on their disks yet.</summary>
    public long UnflushedBytes => _hosted.Values.Sum(static hosted => hosted.Open?.State.UnflushedBytes ?? 0);

    /// <summary>Completes when the node knows its cluster, if it has a replica of the catalog, and serves what nobody
    /// else can serve; a cancellation ends the waiting, and the node is then to be disposed of.</summary>
    public async Task StartAsync(CancellationToken token)
    {
        _composer.Flusher.Start();
        ImmutableSortedDictionary<uint, HostedReplica> founded = _hosted;
        await Task.WhenAll(founded.Values.Select(hosted => hosted.StartAsync(token)));
        foreach (HostedReplica hosted in founded.Values)
        {
            hosted.Tend();
        }

        foreach (BackgroundTask duty in _duties)
        {
            duty.Start();
        }

        await Task.WhenAll(founded.Values.Select(static hosted => hosted.Open)
            .Where(static replica => replica is { IsAlone: true })
            .Select(replica => replica!.Sequencer.WaitUntilServingAsync(token)));
        if (founded.ContainsKey(CatalogAuthority.Group))
        {
            await DefineClusterAsync(token);
        }

        _defined = true;
    }

    /// <summary>
    /// Gives this started node a replica. One that is new here and founds nothing is a learner: it gets state and log
    /// from the others by and by, as <see cref="Replicas"/> shows, and goes on so until it is made a voter. Does
    /// nothing when the node has this very replica, or gave it up for good: then who asks follows an old catalog.
    /// </summary>
    /// <exception cref="InvalidOperationException">The node has another replica of the group, which must be closed
    /// first, or it stops.</exception>
    /// <exception cref="DynaCluster.Consensus.Logs.LogStoreException">The message says what to do.</exception>
    public Task OpenReplicaAsync(ReplicaPlacement placement, CancellationToken token)
        => OpenAsync(placement, isChild: false, token);

    /// <returns>Null unless this call has opened the replica's state.</returns>
    private async Task<GroupReplica?> OpenAsync(ReplicaPlacement placement, bool isChild, CancellationToken token)
    {
        await _changing.WaitAsync(CancellationToken.None); // with a token, the wait would leave the simulator's thread
        try
        {
            ReplicaIdentity identity = placement.Identity;
            if ((_hosted.TryGetValue(identity.Group, out HostedReplica? known) && known.Identity == identity)
                || _parts.Supply?.GaveUp(identity) == true || (isChild && _stopped))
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
            hosted.Tend();
            return hosted.Open;
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <summary>Takes a replica away from this node; what it is being asked ends as not applied or unknown. Does
    /// nothing when there is none.</summary>
    /// <param name="retires">For good: state and log are deleted, and the id may never come back here. Else the replica
    /// can be opened again.</param>
    public async Task CloseReplicaAsync(uint group, bool retires)
    {
        await _changing.WaitAsync();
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
            _changing.Release();
        }
    }

    /// <summary>Hands the leadership of a group to another voter.</summary>
    /// <returns>Null: the node has no open replica of the group.</returns>
    public async Task<TransferOutcome?> TransferLeadershipAsync(uint group, ulong replica, CancellationToken token)
        => _composer.Replicas.Find(group) is { } own ? await own.Log.TransferLeadershipAsync(replica, token) : null;

    /// <summary>Gives the leadership of every group that is led here to another voter, so that nobody has to wait for
    /// an election when this node stops. What cannot be given away in time stays.</summary>
    /// <returns>For each such group whether it was taken.</returns>
    public Task<bool[]> HandOverAsync(CancellationToken token)
        => Task.WhenAll(_composer.Replicas.All
            .Where(static replica => replica.Log.LeaderReplica == replica.Identity.Replica && !replica.IsAlone)
            .Select(replica => replica.HandOverAsync(token)));

    /// <inheritdoc cref="CatalogAuthority.EndWaits"/>
    public void EndWaits() => _catalog.EndWaits();

    /// <summary>Reads everything of a group's state that all replicas agree on, right now or at an index that is yet to
    /// be applied. It takes its time; it sees the state at one moment.</summary>
    /// <param name="patience">For the index to be applied.</param>
    /// <returns>Null: the node has no open replica of the group.</returns>
    /// <exception cref="TimeoutException">The index was not applied in time.</exception>
    public async Task<StateDigest?> DigestAsync(uint group, long index, TimeSpan patience, CancellationToken token)
    {
        if (_composer.Replicas.Find(group) is not { } replica || !replica.Gate.TryEnter())
        {
            return null;
        }

        using CancellationTokenSource late = new(patience, _parts.Time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, token);
        try
        {
            using StateMoment moment = await replica.State.TakeMomentAsync(index, ending.Token);
            return await Task.Factory.StartNew(
                () => moment.Digest(token) with { RangeProblem = FindRangeProblem(replica.State) },
                token, TaskCreationOptions.LongRunning, _parts.FlushScheduler);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            throw new TimeoutException($"Group {group} did not apply index {index} in time.");
        }
        finally
        {
            replica.Gate.Exit();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_stopped)
        {
            return;
        }

        _stopped = true;
        await _changing.WaitAsync(); // and nothing changes any more
        _changing.Release();
        ShutGates();
        foreach (BackgroundTask duty in _duties.Reverse())
        {
            await duty.DisposeAsync();
        }

        await Task.WhenAll(_hosted.Values.Select(static hosted => hosted.DisposeAsync().AsTask()));
        (GroupReplica Replica, Task Served)[] open = ShutGates();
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

    private string FindRangeProblem(PartitionState state)
        => (state.Meta, Catalog.Current.Map) is not (var meta, { } map) || map.EpochOf(state.Group) != meta.RangeEpoch
            || map.Find(state.Group) is not var (low, high) ? ""
        : meta.HasSplit && meta.Hashes != (low, high) ? "its range differs from the catalog's"
        : KeyPrefix.FindAll(state).Exists(prefix => prefix.HasKeyOutside(state, low, high))
            ? "it holds keys of another group"
        : "";

    private (GroupReplica Replica, Task Served)[] ShutGates()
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
                // Whoever leads defines it, and it comes by the log.
                await Task.Delay(s_bootstrapPause, _parts.Time, token);
                continue;
            }

            ClusterDefinition cluster = ClusterDefinitions.Create(
                _settings.ClusterId, _settings.Region, _settings.Account, _settings.DataGroups,
                _parts.Time.GetUtcNow());
            cluster.Throughput = _settings.Throughput;
            CatalogAnswer answer = await _catalog.DecideAsync(
                (edit, _, _) =>
                {
                    CatalogChanges.DefineCluster(edit, cluster, _settings.First, _settings.RequiresCredentials);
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
