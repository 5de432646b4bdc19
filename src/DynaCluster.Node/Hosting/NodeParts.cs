using DynaCluster.Consensus;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Groups;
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
    /// <summary>The node's copy of the catalog, which its replica of group 0 moves on.</summary>
    public CatalogView Catalog { get; init; } = new();

    /// <summary>Opens the state of a replica on its disk; the node disposes of it.</summary>
    public required Func<ReplicaIdentity, IStorageEngine> OpenEngine { get; init; }

    public required OpenReplicaLog OpenLog { get; init; }

    /// <summary>Stores the state and the log of a replica that splits off. It returns false if the node has or had the
    /// replica already.</summary>
    public Func<ChildReplica, Task<bool>> CreateChildAsync { get; init; } =
        static _ => throw new NotSupportedException("This node cannot copy a state.");

    /// <summary>Where states and entries from other nodes come from; null: nothing comes from there.</summary>
    public ReplicaSupply? Supply { get; init; }

    /// <summary>Gives stores new data keys; null if they are not on a disk.</summary>
    public StoreRebuilder? Rebuilder { get; init; }

    /// <summary>Who should vote in the groups that are led here; null: who does.</summary>
    public VoterPlan? Voters { get; init; }

    /// <summary>The way to the leaders of all groups, given the way to this node's own: alone it is the same.</summary>
    public Func<IPartitionChannel, IPartitionChannel> ReachCluster { get; init; } = static own => own;

    /// <summary>How the nodes of the cluster are, as far as they answer; alone nobody has to be asked.</summary>
    public Func<CancellationToken, Task<IReadOnlyList<NodeStatus>>> AskNodesAsync { get; init; }
        = static _ => Task.FromResult<IReadOnlyList<NodeStatus>>([]);

    public GroupSettings Groups { get; init; } = new();

    public required TimeProvider Time { get; init; }

    /// <summary>Seeds what each part has.</summary>
    public required Random Random { get; init; }

    public required ILoggerFactory Logging { get; init; }

    /// <summary>A part of the node ended by a fault: the node may not go on.</summary>
    public required Action<Exception> Failed { get; init; }

    /// <summary>Runs the flushes, which block.</summary>
    public TaskScheduler FlushScheduler { get; init; } = TaskScheduler.Default;

    public ReadScheduler DiskReads { get; init; } = ReadScheduler.Inline;

    /// <summary>Runs the long parts of Query and Scan pages; null if <see cref="DiskReads"/> does.</summary>
    public ReadScheduler? LargeReads { get; init; }

    public FlushLimits Flushing { get; init; } = new();

    /// <summary>This node's own disk.</summary>
    public Func<bool> IsDiskNearlyFull { get; init; } = static () => false;

    /// <summary>Whether the free disk space of this node or of one of these voters is at most twice the reserve.
    /// </summary>
    public Func<Membership, bool> IsDiskLow { get; init; } = static _ => false;

    /// <summary>Whether a group with these voters has to refuse writes that grow, for want of space.</summary>
    public Func<Membership, bool> LacksRoom { get; init; } = static _ => false;
}

/// <summary>The initial settings of a cluster; for an existing cluster, those that it was created with.</summary>
public sealed record NodeSettings
{
    public required Guid ClusterId { get; init; }

    public required string Region { get; init; }

    public required string Account { get; init; }

    /// <summary>The node that makes a new cluster, with the first replicas; null: the replicas are placed by other
    /// means than the catalog.</summary>
    public NodeDefinition? First { get; init; }

    /// <summary>Of a cluster that this node makes.</summary>
    public bool RequiresCredentials { get; init; }

    /// <inheritdoc cref="RequiresCredentials"/>
    public ThroughputMode Throughput { get; init; }

    /// <summary>The number of data groups that the cluster was created with.</summary>
    public required int DataGroups { get; init; }

    /// <summary>The replicas that the node has from its start on; others come by <see
    /// cref="NodeHost.OpenReplicaAsync"/>.</summary>
    public required IReadOnlyList<ReplicaPlacement> Replicas { get; init; }
}

/// <summary>
/// Creates a replica's log, not yet started, for the state that it is applied to. The node disposes the log.
/// </summary>
/// <param name="founding">The initial voters of a new log; null if the log already exists.</param>
public delegate IReplicatedLog OpenReplicaLog(ReplicaIdentity replica, Membership? founding, ReplicatedState state);
