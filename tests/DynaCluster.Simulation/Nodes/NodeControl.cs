using DynaCluster.Consensus;
using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Model.Time;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Control;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Links;
using DynaCluster.Storage.Disks;

namespace DynaCluster.Simulation.Nodes;

/// <summary>The simulated disk, network and process of a <see cref="ClusterMember"/>, in place of
/// <see cref="ClusterNode"/>.</summary>
internal sealed class NodeControl : INodeEnvironment
{
    /// <summary>Each group reports its share of this size, so that splits by size come to an end.</summary>
    public const long RingBytes = 1000;

    /// <summary>Above the error of any simulated clock, unless the run has faulty nodes.</summary>
    private static readonly TimeSpan s_clockOffsetMax = TimeSpan.FromHours(1);

    /// <summary>So short that only the quorum of clocks prevents early deletions, and that late ones show.</summary>
    private static readonly TimeSpan s_deletionDelayMax = TimeSpan.FromSeconds(2);

    private readonly SimulatedCluster _cluster;
    private readonly NodeLife _life;
    private readonly SimulatedNode _node;
    private readonly MemberContext _context;
    private Dictionary<ulong, (string Address, SimulatedLink Link)> _links = [];

    /// <param name="life">Its log must be open.</param>
    public NodeControl(SimulatedCluster cluster, NodeLife life, NodeDefinition definition, FatalStop fatal)
    {
        (_cluster, _life, _node) = (cluster, life, cluster.Nodes[life.Node]);
        TimeProvider time = life.Process.Time;
        Calls = new NodeCalls(cluster, life);
        Runs = new NodeRuns(_node.Disk, (ulong)cluster.World.Random.NextInt64(1, long.MaxValue), time, this);
        Clock = new NodeClock(
            time, cluster.Forms.HasFaultyNodes ? Limits.ClockOffsetMax : s_clockOffsetMax, s_deletionDelayMax)
        {
            IsCompared = true,
        };
        _context = new MemberContext(cluster.Id, definition, Clock, new NodeEvents(cluster, life.Node), fatal)
        {
            Environment = this,
            Ledger = Runs.Ledger,
            Seeds = _node.Seeds,
            Groups = life.Groups,
            Elasticity = cluster.Elasticity,
            Site = "",
            HoldsLevel = false,
        };

        // It creates its directory only for checkpoints, which the simulator does not request.
        Snapshots = new SnapshotStore(cluster.Id, folder: "", time, new TransferThrottle(long.MaxValue, time));
        Probe = new DiskProbe(() => _node.Disk.WaitForSyncAsync(time), () => life.Log!.CommitAge, time, _context.Failed)
        {
            IsNeeded = () => Catalog.Current.Nodes.Count > 1,
        };
        Member = new ClusterMember(_context);
    }

    public ClusterMember Member { get; }

    public Guid ClusterId => _cluster.Id;

    /// <summary>The node's id in the catalog.</summary>
    public ulong Id => _context.Self.Id;

    public CatalogView Catalog => _context.Catalog;

    public NodeCalls Calls { get; }

    public NodeRuns Runs { get; }

    public NodeClock Clock { get; }

    public FreeSpace Space => _node.Space;

    public DiskProbe Probe { get; }

    public SnapshotStore Snapshots { get; }

    public RebuildPlan? Rebuild => _node.Disk.Rebuild;

    public PeerDirectory ReplicaAddresses { get; } = new();

    public IEnumerable<ulong> LostLinks => [];

    public SimulatedLink? DirectLinkTo(ulong node) => _links.GetValueOrDefault(node).Link;

    /// <returns>The number of a replica's node by this node's catalog; null if that does not list the replica.
    /// </returns>
    public int? FindNodeOf(ulong replica)
        => ReplicaAddresses.Find(replica) is { } at ? NodeCalls.NodeAt(at.Host) : null;

    public NodeLife? FindHostOf(ulong replica) => ReplicaAddresses.Find(replica) is { } at ? Calls.Find(at.Host) : null;

    public NodeHost OpenHost(ClusterParts cluster, ILeaderFitness fitness)
        => _node.Compose(_life, cluster, fitness, this);

    public CatalogCopy? LoadCatalog() => _node.SavedCatalog;

    public void SaveCatalog(CatalogCopy copy) => _node.SavedCatalog = CopyToKeep(_node.SavedCatalog, copy);

    public void PlanRebuild(RebuildPlan plan) => _node.Disk.Rebuild = plan;

    public void EndRebuild() => _node.Disk.Rebuild = null;

    public Task ListenAsync()
    {
        _life.IsListening = true;
        _context.Components.OnStop(() =>
        {
            _life.IsListening = false;
            return default;
        });
        return Task.CompletedTask;
    }

    public IClusterPeer Peer(string address) => new SimulatedPeer(_cluster, Calls, address);

    public Task SetLinksAsync(IReadOnlyDictionary<ulong, string> addresses)
    {
        _links = addresses.ToDictionary(
            static node => node.Key,
            node => _links.GetValueOrDefault(node.Key) is var known && known.Address == node.Value
                ? known
                : (node.Value, new SimulatedLink(_cluster, Calls, node.Value)));
        return Task.CompletedTask;
    }

    public IPartitionChannel? LinkTo(ulong node, ulong relay) => relay == 0 ? DirectLinkTo(node)
        : DirectLinkTo(relay) is { } link ? new RelayChannel((request, token) => link.SendAsync(request, node, token))
        : null;

    public void NoteAdmitted()
    {
    }

    public void NoteAccepted()
    {
    }

    public void Restart() => _node.Restart(_life);

    /// <summary>Invents sizes in place of those of <see cref="NodeMeter"/>.</summary>
    public NodeStatus Complete(NodeStatus status)
    {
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

    private CatalogCopy CopyToKeep(CatalogCopy? saved, CatalogCopy latest)
    {
        static GroupPlacement? Holders(CatalogCopy of) => of.Placements.FirstOrDefault(static one => one.Group == 0);
        return _cluster.Forms.HasStaleCatalogs && saved is not null && Equals(Holders(saved), Holders(latest))
            && saved.Nodes.Select(static node => node.Id).SequenceEqual(latest.Nodes.Select(static node => node.Id))
            ? saved
            : latest;
    }
}
