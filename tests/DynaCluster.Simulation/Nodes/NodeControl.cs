using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Control;
using DynaCluster.Node.Hosting;
using DynaCluster.Node.Runs;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Links;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Storage.Disks;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Simulation.Nodes;

/// <summary>Composes the production tasks that make one process a member of its cluster, and starts them in the order
/// of <see cref="ClusterNode"/>.</summary>
internal sealed class NodeControl : IAsyncDisposable
{
    /// <summary>Each group reports its share of this size, so that splits by size come to an end.</summary>
    public const long RingBytes = 1000;

    /// <summary>Above the error of any simulated clock, unless the run has faulty nodes.</summary>
    private static readonly TimeSpan s_clockOffsetMax = TimeSpan.FromHours(1);

    /// <summary>So short that only the quorum of clocks prevents early deletions, and that late ones show.</summary>
    private static readonly TimeSpan s_deletionDelayMax = TimeSpan.FromSeconds(2);

    private readonly SimulatedCluster _cluster;
    private readonly NodeLife _life;
    private readonly NodeDefinition _definition;
    private readonly Action<Exception> _failed;
    private readonly ILogger _events;
    private readonly PeerDirectory _peers = new();
    private readonly NodeDirectory _directory;
    private readonly LastHeard _heard;
    private readonly DiskProbe _probe;
    private readonly ReadinessMonitor _readiness;
    private readonly ComponentStack _tasks = new();
    private Dictionary<ulong, (string Address, SimulatedLink Link)> _links = [];
    private ClusterPartitions? _partitions;

    public NodeControl(SimulatedCluster cluster, NodeLife life, NodeDefinition definition, Action<Exception> failed)
    {
        (_cluster, _life, _definition, _failed) = (cluster, life, definition, failed);
        _events = new NodeEvents(cluster, life.Node);
        Calls = new NodeCalls(cluster, life);
        Runs = CreateRuns(cluster.Nodes[life.Node]);
        _directory = new NodeDirectory(Id, _peers, SetLinks) { Locate = Runs.Guard.Exchange.Met.Locate };
        _heard = new LastHeard(Time);

        // It creates its directory only for checkpoints, which the simulator does not request.
        Snapshots = new SnapshotStore(cluster.Id, folder: "", Time, new TransferThrottle(long.MaxValue, Time));
        Feed = new CatalogFeed(Catalog, () => Host.HasCatalog, () => Host.IsCatalogFresh, Time);
        Clock = new NodeClock(
            Time, cluster.Forms.HasFaultyNodes ? Limits.ClockOffsetMax : s_clockOffsetMax, s_deletionDelayMax)
        {
            IsCompared = true,
        };
        _probe = new DiskProbe(
            () => cluster.Nodes[life.Node].Disk.WaitForSyncAsync(Time), () => life.Log?.CommitAge ?? default, Time,
            failed)
        {
            IsNeeded = () => Catalog.Current.Nodes.Count > 1,
        };
        Fitness = new FitnessMonitor(
            new FitnessMonitorParts(
                new NodeIdentity(cluster.Id, Id, default, cluster.Forms.DataGroups), Peer, Clock,
                token => Host.HandOverAsync(token), failed)
            {
                Disks = new(Id, cluster.Nodes[life.Node].Space, Catalog, Time),
                Sync = () => _probe.Current,
                PostponesDeletions = () => Host.Clock.PostponesDeletions,
                HasFreshReplica = () => Host.HasFreshReplica,
                Heard = _heard.Note,
                Locate = Runs.Guard.Exchange.Met.Locate,
            },
            Catalog, Time, _events);
        _readiness = new ReadinessMonitor(Id, Catalog, () => Host.Replicas, Time, failed)
        {
            IsUnreached = () => Fitness.IsUnreached,
        };
    }

    public Guid ClusterId => _cluster.Id;

    /// <summary>The node's id in the catalog.</summary>
    public ulong Id => _definition.Id;

    public CatalogView Catalog { get; } = new();

    public NodeCalls Calls { get; }

    public NodeRuns Runs { get; }

    public SnapshotStore Snapshots { get; }

    public CatalogFeed Feed { get; }

    public NodeClock Clock { get; }

    public FitnessMonitor Fitness { get; }

    private NodeHost Host => _life.Host!; // it is composed before anything starts

    private TimeProvider Time => _life.Process.Time;

    public IPartitionChannel ReachCluster(IPartitionChannel own)
        => _partitions = new ClusterPartitions(() => _directory.Table, LinkTo, own)
        {
            Learn = Catalog.Learn,
            Heard = group => _life.Host?.LeaderOf(group) ?? 0,
        };

    public SimulatedLink? DirectLinkTo(ulong node) => _links.GetValueOrDefault(node).Link;

    public ulong LeaderOf(uint group) => Host.LeaderOf(group) is var own and not 0 ? own : _partitions!.LeaderOf(group);

    public bool IsUnreachable(ulong node, TimeSpan duration) => node != Id && _heard.SilenceOf(node) >= duration;

    /// <returns>The number of a replica's node by this node's catalog; null if that does not list the replica.
    /// </returns>
    public int? FindNodeOf(ulong replica) => _peers.Find(replica) is { } at ? NodeCalls.NodeAt(at.Host) : null;

    public NodeLife? FindHostOf(ulong replica) => _peers.Find(replica) is { } at ? Calls.Find(at.Host) : null;

    /// <param name="node">Keeps the saved copy of the catalog.</param>
    public async Task StartAsync(SimulatedNode node)
    {
        CatalogFollower follower = new(
            Catalog,
            new CatalogSource(ClusterId, Id, node.Seeds, Peer, () => Host.IsCatalogFresh)
            {
                Load = () => node.SavedCatalog,
                Save = copy => node.SavedCatalog = CopyToKeep(node.SavedCatalog, copy),
                Locate = Runs.Guard.Exchange.Met.Locate,
            },
            Time, _events, _failed);
        follower.LoadSaved();
        _life.IsListening = true;
        await Runs.Guard.AdmitAsync(_tasks, CancellationToken.None);
        await _directory.FollowAsync(Catalog.Current);
        _tasks.Start(new PlacementFollower(
            Catalog, _directory, new ReplicaReconciler(ClusterId, Id, Host, _events), Time, _failed));
        _tasks.Start(_probe);
        _tasks.Start(Fitness);
        await Host.StartAsync(() => _tasks.Start(follower), CancellationToken.None);
        NodeAnnouncer announcer = new(
            _definition, _partitions!,
            reason => _cluster.Found(Checker.None, $"the cluster rejected node {_life.Node}: {reason}"), Time, _events);
        _tasks.Add(announcer).Start();
        _tasks.Start(new PlacementDriver(
            new PlacementParts(ClusterId, Id, Peer, () => Host.LeadsCatalog, _failed)
            {
                Settings = _cluster.Elasticity,
                OwnStatus = Status,
                To = _partitions!.To,
            },
            Catalog, _partitions, Time, _events));
        await Catalog.WaitForAsync(await announcer.Heard, CancellationToken.None);
        if (node.Disk.Rebuild is { } plan)
        {
            await NodeRebuild.RemoveOldNodeAsync(plan, Catalog.Current, _partitions, Time, CancellationToken.None);
            node.Disk.Rebuild = null;
        }

        _tasks.Start(_readiness);
    }

    public Task<JoinResponse> AdmitAsync(JoinRequest request)
        => new NodeAdmission(Catalog, _life.Partitions, Peer).AdmitAsync(request, CancellationToken.None);

    /// <summary>The real report, with invented sizes in place of those of <see cref="NodeMeter"/>.</summary>
    public NodeStatus Status()
    {
        NodeStatus status = NodeStatuses.Of(Id, Host, Fitness, _readiness, _heard);
        status.Load = new NodeLoad { CapacityBytes = 1L << 40, Processors = 1, GroupsMax = Limits.DataGroupsMax + 1 };
        foreach (ReplicaState replica in status.Replicas)
        {
            if (replica.Load is { } load && _cluster.HasLargeGroups
                && Catalog.Current.Map?.Find(replica.Group) is var (low, high))
            {
                load.ItemBytes = (long)(RingBytes * ((double)(high - low) / ulong.MaxValue));
            }
        }

        return status;
    }

    /// <summary>Hands over the node's leaderships, and stops the tasks in reverse order.</summary>
    public async ValueTask DisposeAsync()
    {
        Fitness.NoteNodeStop();
        Host.EndWaits();
        await Host.HandOverAsync(CancellationToken.None);
        await _tasks.DisposeAsync();
        _life.IsListening = false;
    }

    private CatalogCopy CopyToKeep(CatalogCopy? saved, CatalogCopy latest)
    {
        static GroupPlacement? Holders(CatalogCopy of) => of.Placements.FirstOrDefault(static one => one.Group == 0);
        return _cluster.Forms.HasStaleCatalogs && saved is not null && Equals(Holders(saved), Holders(latest))
            && saved.Nodes.Select(static node => node.Id).SequenceEqual(latest.Nodes.Select(static node => node.Id))
            ? saved
            : latest;
    }

    private NodeRuns CreateRuns(SimulatedNode node) => new(
        node.Disk, (ulong)_cluster.World.Random.NextInt64(1, long.MaxValue), Time,
        ledger => new RunParts(ClusterId, _definition, ledger, Catalog, Time, _events)
        {
            Peer = Peer,
            Seeds = node.Seeds,
            Replicas = () => Host.Replicas,
            Restart = () => node.Restart(_life),
            PlanRebuild = plan => node.Disk.Rebuild = plan,
            Failed = _failed,
        });

    private IPartitionChannel? LinkTo(ulong node) => DirectLinkTo(Fitness.Reach.RelayFor(node)) is { } relay
        ? new RelayChannel((request, token) => relay.SendAsync(request, node, token))
        : DirectLinkTo(node);

    private SimulatedPeer Peer(string address) => new(_cluster, Calls, address);

    private Task SetLinks(IReadOnlyDictionary<ulong, string> addresses)
    {
        _links = addresses.ToDictionary(
            static node => node.Key,
            node => _links.GetValueOrDefault(node.Key) is var known && known.Address == node.Value
                ? known
                : (node.Value, new SimulatedLink(_cluster, Calls, node.Value)));
        return Task.CompletedTask;
    }
}
