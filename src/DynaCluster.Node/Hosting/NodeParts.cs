using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Vectors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Storage.Disks;
using DynaCluster.Storage.Engines;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Hosting;

/// <summary>A node's dependencies; the simulator supplies its own implementations.</summary>
public sealed record NodeParts
{
    private const long DefaultVectorBytes = 64 * 1024 * 1024;

    /// <summary>The node's copy of the catalog, which its replica of group 0 updates.</summary>
    public CatalogView Catalog { get; init; } = new();

    /// <summary>Opens the state of a replica on its disk; the node disposes of it.</summary>
    public required Func<ReplicaIdentity, IStorageEngine> OpenEngine { get; init; }

    /// <summary>Opens a damaged state without compactions, which would fail and stop its writes.</summary>
    public Func<ReplicaIdentity, IStorageEngine> OpenDamagedEngine { get => field ?? OpenEngine; init; }

    public required OpenReplicaLog OpenLog { get; init; }

    /// <summary>Stores the state and the log of a replica that splits off. It returns false if the node has or had the
    /// replica already.</summary>
    public Func<ChildReplica, Task<bool>> CreateChildAsync { get; init; } =
        static _ => throw new NotSupportedException("This node cannot copy a state.");

    /// <summary>Fetches snapshots and log entries from other nodes; null if the node never fetches any.</summary>
    public ReplicaSupply? Supply { get; init; }

    /// <summary>Gives stores new data keys; null if they are not on a disk.</summary>
    public StoreRebuilder? Rebuilder { get; init; }

    /// <summary>The desired voters of the groups that this node leads; null to keep the current voters.</summary>
    public VoterPlan? Voters { get; init; }

    /// <summary>
    /// Creates the channel to the leaders of all groups from the channel to this node's own replicas. On a single node,
    /// the two are the same.
    /// </summary>
    public Func<IPartitionChannel, IPartitionChannel> ReachCluster { get; init; } = static own => own;

    /// <summary>Returns the statuses of the nodes that respond. The default, for a single node, queries none.</summary>
    public Func<CancellationToken, Task<IReadOnlyList<NodeStatus>>> AskNodesAsync { get; init; }
        = static _ => Task.FromResult<IReadOnlyList<NodeStatus>>([]);

    public GroupSettings Groups { get; init; } = new();

    public required TimeProvider Time { get; init; }

    /// <summary>The wall clock for timestamps and deletions. By default, nothing compares it with others.</summary>
    public NodeClock Clock { get => field ??= new(Time, Groups.ClockOffsetMax, Groups.DeletionDelayMax); init; }

    /// <summary>Blocks until a background check may read this many more bytes.</summary>
    public Action<int, CancellationToken> PaceCheck { get; init; } = static (_, _) => { };

    /// <summary>Seeds the random number generators of the node's components.</summary>
    public required Random Random { get; init; }

    public required ILoggerFactory Logging { get; init; }

    /// <summary>Called when a component of the node ends with an exception. The node must then stop.</summary>
    public required Action<Exception> Failed { get; init; }

    /// <summary>Runs the flushes, which block.</summary>
    public TaskScheduler FlushScheduler { get; init; } = TaskScheduler.Default;

    public ReadScheduler DiskReads { get; init; } = ReadScheduler.Inline;

    /// <summary>Runs the long parts of Query and Scan pages; null if <see cref="DiskReads"/> does.</summary>
    public ReadScheduler? LargeReads { get; init; }

    /// <summary>The memory for the codes that speed up searches of vector indexes.</summary>
    public VectorMemory VectorMemory { get => field ??= new(DefaultVectorBytes, static _ => { }, Time); init; }

    /// <summary>The memory for requests in progress.</summary>
    public MemoryBudget Memory { get => field ??= new(Limits.RequestMemoryBytesMin, Time); init; }

    public FlushLimits Flushing { get; init; } = new();

    /// <summary>The lowest term in which replicas continue; 0 unless an operator has accepted a loss here.</summary>
    public Func<long> TermFloor { get; init; } = static () => 0;

    public required ClusterDisks Disks { get; init; }
}

/// <summary>The initial settings of a cluster; for an existing cluster, those that it was created with.</summary>
public sealed record NodeSettings
{
    public required Guid ClusterId { get; init; }

    public required string Region { get; init; }

    public required string Account { get; init; }

    /// <summary>
    /// The node that creates a new cluster and hosts its first replicas; null if the catalog does not place the
    /// replicas.
    /// </summary>
    public NodeDefinition? First { get; init; }

    /// <summary>Applies only to a cluster that this node creates.</summary>
    public bool RequiresCredentials { get; init; }

    /// <inheritdoc cref="RequiresCredentials"/>
    public ThroughputMode Throughput { get; init; }

    /// <summary>Of a cluster that this node creates; null for none.</summary>
    public DefaultProtection? DefaultProtection { get; init; }

    /// <summary>The number of data groups that the cluster was created with.</summary>
    public required int DataGroups { get; init; }

    /// <summary>
    /// The replicas that the node has at startup. <see cref="NodeHost.OpenReplicaAsync"/> adds others.
    /// </summary>
    public required IReadOnlyList<ReplicaPlacement> Replicas { get; init; }
}

/// <summary>
/// Creates a replica's log, not yet started, for the state that it is applied to. The node disposes the log.
/// </summary>
/// <param name="founding">The initial voters of a new log; null if the log already exists.</param>
public delegate IReplicatedLog OpenReplicaLog(ReplicaIdentity replica, Membership? founding, ReplicatedState state);
