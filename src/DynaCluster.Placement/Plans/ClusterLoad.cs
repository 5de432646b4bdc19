using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Placement.Plans;

/// <summary>The sizes, loads and conditions of groups and nodes, as the reachable storage nodes have reported them. A
/// replica counts for the node on which the catalog wants it, so a move counts from its start.</summary>
public sealed class ClusterLoad
{
    /// <summary>Above this share of its disk a node gets no replica, and above this CPU use no large copy.</summary>
    public const double HighShare = 0.8;

    /// <summary>What a replica costs even if it is empty, so that small groups are spread by their number.</summary>
    private const long ReplicaBaseBytes = 16 * 1024 * 1024;

    /// <summary>A lower load is no reason to copy data.</summary>
    private const double NotableLoad = 0.5;

    private readonly Dictionary<ulong, NodeStatus>? _statuses;
    private readonly ILookup<uint, (ulong Node, ReplicaState State)> _replicas;
    private readonly Dictionary<uint, (long Bytes, double Processors)> _groups = [];
    private readonly Dictionary<ulong, (long Bytes, double Processors, int Count)> _nodes = [];
    private readonly long _usualCapacity;

    /// <param name="statuses">Null to assume equal, healthy nodes and empty groups.</param>
    public ClusterLoad(CatalogSnapshot catalog, IReadOnlyList<NodeStatus>? statuses = null)
    {
        Catalog = catalog;
        _statuses = statuses?.ToDictionary(static status => status.Node);
        _replicas = (statuses ?? []).SelectMany(static one => one.Replicas, static (one, state) => (one.Node, state))
            .ToLookup(static one => one.state.Group);
        _usualCapacity = statuses?.Max(static one => one.Load?.CapacityBytes) ?? long.MaxValue;
        foreach (GroupPlacement placement in catalog.Placements.Values)
        {
            ReplicaLoad[] loads = [.. ReplicasOf(placement.Group).Select(static one => one.State.Load ?? new()), new()];
            (long bytes, double processors) = _groups[placement.Group] = (
                loads.Max(static one => one.Bytes), loads.Sum(static one => one.Processors) / placement.Replicas.Count);
            foreach (PlacedReplica replica in placement.Replicas.Where(static one => !one.Leaving))
            {
                (long Bytes, double Processors, int Count) sum = _nodes.GetValueOrDefault(replica.Node);
                _nodes[replica.Node] = (sum.Bytes + bytes, sum.Processors + processors, sum.Count + 1);
            }
        }
    }

    public CatalogSnapshot Catalog { get; }

    /// <summary>The storage nodes that are not removed, ascending.</summary>
    public IReadOnlyList<NodeDefinition> Nodes => field ??= [.. RecoveryFacts.StorageNodes(Catalog.Nodes.Values)];

    /// <summary>How many replicas each group is to have, if there are nodes for them.</summary>
    public int Target => ZoneRule.TargetOf(Catalog.Cluster.Replicas);

    /// <summary>The nodes of a group's replicas that are not leaving.</summary>
    public NodeDefinition[] MembersOf(GroupPlacement group)
        => [.. group.Replicas.Where(static one => !one.Leaving).Select(one => Catalog.Nodes[one.Node])];

    public NodeStatus? StatusOf(ulong node) => _statuses?.GetValueOrDefault(node);

    public bool IsUp(ulong node) => _statuses?.ContainsKey(node) != false;

    public IEnumerable<(ulong Node, ReplicaState State)> ReplicasOf(uint group) => _replicas[group];

    /// <returns>Null if no node leads the group, or a deposed leader does not know it yet.</returns>
    public (ulong Node, ReplicaState State)? LeaderOf(uint group)
        => _replicas[group].Where(static one => one.State.Role == ReplicaRole.Leader).ToArray() is [var leader]
            ? leader
            : null;

    /// <summary>The groups that have a replica on a node, also a leaving one, ascending.</summary>
    public IEnumerable<GroupPlacement> GroupsOn(ulong node) => Catalog.Placements.Values
        .Where(one => one.Replicas.Any(replica => replica.Node == node)).OrderBy(static one => one.Group);

    public long BytesOf(uint group) => _groups.GetValueOrDefault(group).Bytes;

    /// <summary>What a node can take before it is at <see cref="HighShare"/>.</summary>
    public double RoomOf(ulong node) => (HighShare * CapacityOf(node)) - _nodes.GetValueOrDefault(node).Bytes;

    public double DiskShareOf(ulong node) => _nodes.GetValueOrDefault(node).Bytes / CapacityOf(node);

    /// <summary>Whether the node is reachable, and has the disk space and the memory for a replica.</summary>
    public bool CanTake(ulong node, uint group) => IsUp(node) && RoomOf(node) >= BytesOf(group)
        && StatusOf(node) is not { DiskNearlyFull: true }
        && !(_nodes.GetValueOrDefault(node).Count >= StatusOf(node)?.Load?.GroupsMax);

    /// <summary>The larger of bytes per capacity and load per processor.</summary>
    /// <param name="change">1 or -1 for the fullness with one more or one less replica of the group.</param>
    public double FullnessOf(ulong node, uint group = 0, int change = 0)
    {
        (long bytes, double processors, int count) = _nodes.GetValueOrDefault(node);
        (long Bytes, double Processors) moved = _groups.GetValueOrDefault(group);
        double load = (processors + (change * moved.Processors)) / Math.Max(1, StatusOf(node)?.Load?.Processors ?? 1);
        return Math.Max(
            (bytes + (change * moved.Bytes) + ((count + change) * ReplicaBaseBytes)) / CapacityOf(node),
            load >= NotableLoad ? load : 0);
    }

    /// <summary>Whether a majority of the group's replicas have its state.</summary>
    public bool HasMajority(uint group) => _statuses is null
        || 2 * _replicas[group].Count(static one => one.State.Role != ReplicaRole.Closed)
            > Catalog.Placements[group].Replicas.Count;

    /// <summary>Whether a child of the group still depends on the group's replicas (hazard E41).</summary>
    public bool IsSplitting(uint group)
        => Catalog.Cluster.Splits.LastOrDefault(split => split.Parent == group) is { } last && !HasMajority(last.Child);

    /// <summary>Whether the group has a leader, and exactly its placed replicas vote and are healthy.</summary>
    /// <param name="except">A node whose replica need not be healthy.</param>
    public bool IsSteady(GroupPlacement placement, ulong except = 0)
        => placement.Replicas.All(static replica => !replica.Leaving) && (_statuses is null || (
            LeaderOf(placement.Group) is { State.Voters: var voters } && !IsSplitting(placement.Group)
            && voters.ToHashSet().SetEquals(placement.Replicas.Select(static replica => replica.Replica))
            && placement.Replicas.All(replica => replica.Node == except || _replicas[placement.Group].Any(one
                => one.State.Replica == replica.Replica
                && one.State.Role is ReplicaRole.Leader or ReplicaRole.Follower
                    && ReplicaHealth.ProblemOf(one.State) == ReplicaProblem.None))));

    /// <returns>What is wrong with one of the group's voters that respond; null if they are healthy.</returns>
    /// <param name="except">A node whose replica need not be healthy.</param>
    public string? FindUnhealthy(uint id, ulong except = 0) => (
        from one in _replicas[id]
        let problem = ReplicaHealth.ProblemOf(one.State, LeaderOf(id) is not null)
        where one.Node != except && problem != ReplicaProblem.None
            && (one.State.Damage != ReplicaDamage.None || one.State.Voters.Contains(one.State.Replica))
        select $"the replica of group {id} on node {one.Node} is not healthy ({ReplicaHealth.Describe(problem)})")
        .FirstOrDefault();

    /// <summary>Whether the group's size still includes the other half of its last split.</summary>
    public bool IsCleaning(uint group) => group != 0 && _replicas[group].Any(one
        => one.State.Load is { } load && (load.IsCleaning || load.RangeEpoch != Catalog.Map?.EpochOf(group))
        && StatusOf(one.Node)?.Load?.DiskCritical != true); // a paused replica cannot finish before it is moved

    private double CapacityOf(ulong node) => Math.Max(1, StatusOf(node)?.Load?.CapacityBytes ?? _usualCapacity);
}
