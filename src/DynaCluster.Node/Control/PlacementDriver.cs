using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Plans;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;
using DynaCluster.Routing;

namespace DynaCluster.Node.Control;

/// <summary>
/// Moves replicas and leaders to their desired nodes, one step at a time. Runs on the catalog's leader. Each step is
/// derived from the catalog and the nodes' status reports, so another node can resume where this one stopped.
/// </summary>
internal sealed class PlacementDriver(
    MemberContext member, IClusterView nodes, IPartitionChannel cluster, Func<NodeStatus> ownStatus)
    : BackgroundTask(member.Failed)
{
    /// <summary>Balancing does not move a replica again for this long.</summary>
    private static readonly TimeSpan s_moveRest = TimeSpan.FromHours(1);

    /// <summary>A larger cluster is polled less often, so the leader's work does not grow (hazard E33).</summary>
    private const int NodesPerPause = 10;
    private const int CalmPauseFactor = 3;

    /// <summary>The poll interval of a single node, which only checks whether a group should split.</summary>
    private static readonly TimeSpan s_singleNodePause = TimeSpan.FromSeconds(2);

    /// <summary>After this long without work or trouble, the nodes are polled less often.</summary>
    private static readonly TimeSpan s_calmDelay = TimeSpan.FromSeconds(5);

    private readonly Dictionary<uint, long> _transferredAt = [];
    private readonly Dictionary<(uint Group, ulong Node), long> _balancedAt = [];
    private TaskDriver? _tasks;
    private long _steppedAt = member.Time.GetTimestamp();
    private long _busyAt = member.Time.GetTimestamp();
    private volatile NodeStatus[] _surveyed = [];

    /// <summary>The statuses of the storage nodes when this node last polled them as the catalog's leader.</summary>
    public IReadOnlyList<NodeStatus> Surveyed => _surveyed;

    private CatalogView View => member.Catalog;

    private TimeProvider Time => member.Time;

    private static bool IsSettled(CatalogSnapshot catalog)
        => catalog.Placements.Values.All(placement => placement.Replicas.All(replica => !replica.Leaving));

    private static bool IsCalm(CatalogSnapshot catalog, NodeStatus[] statuses)
        => IsSettled(catalog) && !TaskDriver.Running(catalog).Any()
            && statuses.Length == catalog.Nodes.Values.Count(IsPolled)
            && Array.TrueForAll(statuses, static status => !status.NotReady && status.Replicas.All(static replica
                => ReplicaHealth.ProblemOf(replica) == ReplicaProblem.None));

    private static bool IsPolled(NodeDefinition node) => node is { State: NodeState.Active, Storage: true };

    protected override async Task ActAsync()
    {
        Task replaced = View.Replaced;
        int active = View.Current.Nodes.Values.Count(static node => node.State == NodeState.Active);
        _tasks = nodes.Leads(CatalogAuthority.Group) ? _tasks ?? new TaskDriver(member, nodes, cluster) : null;
        if (_tasks is not null && (View.Current.Nodes.Count > 1 || TaskDriver.Running(View.Current).Any()
            || Time.GetElapsedTime(_steppedAt) >= s_singleNodePause))
        {
            _steppedAt = Time.GetTimestamp();
            await StepAsync(_tasks);
        }

        TimeSpan pause = Math.Max(1, active / NodesPerPause) * Limits.PlacementPause;
        await (_tasks is null ? Time.PauseAsync(pause, Stopping)
            : Time.GetElapsedTime(_busyAt) < s_calmDelay ? Task.Delay(pause, Time, Stopping)
            : Task.WhenAny(replaced, Time.PauseAsync(CalmPauseFactor * pause, Stopping).OnContext()));
        _busyAt = _tasks is null || replaced.IsCompleted ? Time.GetTimestamp() : _busyAt;
    }

    private async Task StepAsync(TaskDriver tasks)
    {
        CatalogSnapshot catalog = View.Current;
        NodeStatus[] statuses = await CollectStatusesAsync(catalog);
        _surveyed = statuses;
        _busyAt = IsCalm(catalog, statuses) ? _busyAt : Time.GetTimestamp();
        View.Learn(statuses.SelectMany(static status => status.UnrecordedSplits));

        // This comes first, because a new placement could otherwise keep a replica that has already left its group.
        await SettleAsync(catalog, statuses);
        await RenewAsync(new ClusterLoad(View.Current, statuses));
        await PlaceAsync(statuses);
        if (IsSettled(catalog) && NextTransfer(catalog, statuses) is { } move)
        {
            await TransferAsync(catalog, statuses, move);
        }

        await tasks.StepAsync(new ClusterLoad(View.Current, statuses), Stopping);
    }

    private async Task RenewAsync(ClusterLoad load)
    {
        if (PlacementPlan.NextRenewal(load) is { } renewal
            && await ChangeAsync(new CatalogRequest { RenewReplica = renewal }))
        {
            member.Events.ReplicaRenewed(renewal.Group, renewal.Replica);
        }
    }

    /// <summary>Places every group that can move now, one at a time, because each change affects the next plan.
    /// </summary>
    private async Task PlaceAsync(NodeStatus[] statuses)
    {
        foreach (((uint, ulong) replica, _) in
            _balancedAt.Where(one => Time.GetElapsedTime(one.Value) > s_moveRest))
        {
            _balancedAt.Remove(replica);
        }

        while (PlacementPlan.Next(View.Current, statuses, _balancedAt.Keys) is { } place)
        {
            if (View.Current.Placements[place.Group].Replicas is { Count: > 1 } before
                && before.Count == place.Nodes.Count
                && before.All(replica => View.Current.Nodes[replica.Node].TakesReplicas))
            {
                // Only balancing moves such a group.
                _balancedAt[(place.Group, place.Nodes[^1])] = Time.GetTimestamp();
            }

            Task replaced = View.Replaced;
            if (!await ChangeAsync(new CatalogRequest { PlaceGroup = place }))
            {
                return;
            }

            member.Events.GroupPlaced(place.Group, place.Nodes);
            if (View.Current.Placements[place.Group].Epoch == place.Epoch)
            {
                // The change is committed, and this node's copy of the catalog is about to show it.
                await Task.WhenAny(replaced, Task.Delay(Limits.PlacementPause, Time, Stopping).OnContext());
                Stopping.ThrowIfCancellationRequested();
            }
        }
    }

    /// <summary>An unreachable node has no status, so its replicas stay where they are.</summary>
    private async Task<NodeStatus[]> CollectStatusesAsync(CatalogSnapshot catalog)
    {
        StatusQueries others = new(member.Cluster, catalog, member.Environment.Peer);
        NodeStatus?[] statuses = await Task.WhenAll(catalog.Nodes.Values
            .Where(IsPolled)
            .Select(async node
                => node.Id == member.Self.Id ? FindOwnStatus() : (await others.StatusAsync(node.Id, Stopping)).Status));
        return [.. statuses.OfType<NodeStatus>()];
    }

    private NodeStatus? FindOwnStatus()
    {
        try
        {
            return ownStatus();
        }
        catch (IOException)
        {
            return null; // the status lists a directory, which an operator may be deleting
        }
    }

    /// <summary>Removes a group's leaving replicas from the catalog once exactly the desired replicas vote. The leader
    /// must report that membership as committed, because a log lists it before it is durable. A majority must
    /// report it too. One of the staying replicas must be intact, or a leaving one may be the last that is.</summary>
    private async Task SettleAsync(CatalogSnapshot catalog, NodeStatus[] statuses)
    {
        foreach (GroupPlacement placement in catalog.Placements.Values
            .Where(placement => placement.Replicas.Any(replica => replica.Leaving)))
        {
            HashSet<ulong> wanted = placement.WantedVoters();
            ReplicaState[] agreeing = [.. statuses.SelectMany(status => status.Replicas)
                .Where(replica => replica.Group == placement.Group && wanted.SetEquals(replica.Voters))];
            if (Array.Exists(agreeing, static one => one is { Role: ReplicaRole.Leader, HasUncommittedVoters: false })
                && agreeing.Count(replica => wanted.Contains(replica.Replica)) > wanted.Count / 2
                && Array.Exists(agreeing, one => wanted.Contains(one.Replica) && ReplicaHealth.IsIntact(one)))
            {
                await ChangeAsync(new CatalogRequest
                {
                    SettleGroup = new SettleGroupChange { Group = placement.Group, Epoch = placement.Epoch },
                });
            }
        }
    }

    private LeaderMove? NextTransfer(CatalogSnapshot catalog, NodeStatus[] statuses)
    {
        List<LedGroup> groups = LedGroups(catalog, statuses);
        return catalog.Cluster.StretchZones.Count == 0
            ? LeaderPlan.Next(groups)
            : LeaderPlan.NextPreferred(groups, node => catalog.RankAsLeader(statuses.First(one => one.Node == node)));
    }

    /// <summary>Lists each group's leader and the nodes that could lead instead. A group whose leader was moved
    /// recently has no other candidates.</summary>
    private List<LedGroup> LedGroups(CatalogSnapshot catalog, NodeStatus[] statuses)
    {
        List<LedGroup> groups = [];
        HashSet<ulong> mayLead = [.. statuses
            .Where(static status => status is { ClockOff: false, DiskGivesWay: false, NotReady: false })
            .Where(static status => !status.DeclinesLeadership)
            .Select(static status => status.Node)
            .Where(node => !catalog.Nodes[node].DeclinesLeadership(Time.GetUtcNow()))];
        ClusterLoad load = new(catalog, statuses);
        foreach (uint group in catalog.Placements.Keys)
        {
            if (load.LeaderOf(group) is not { } leader)
            {
                continue; // there is no leader, or a deposed one still claims to lead
            }

            bool mustStay = load.IsSplitting(group)
                || (_transferredAt.TryGetValue(group, out long at) && Time.GetElapsedTime(at) < Limits.LeaderRest);
            groups.Add(new LedGroup(group, leader.Node, mustStay ? [leader.Node] : [.. load.ReplicasOf(group)
                .Where(replica => leader.State.Voters.Contains(replica.State.Replica)
                    && mayLead.Contains(replica.Node)
                    && replica.State.Role is ReplicaRole.Leader or ReplicaRole.Follower
                    && ReplicaHealth.ProblemOf(replica.State) is ReplicaProblem.None or ReplicaProblem.Disputed
                    && leader.State.CommitIndex - replica.State.AppliedIndex <= Limits.CatchUpLagMax)
                .Select(replica => replica.Node)])
            {
                Processors = leader.State.Load?.Processors ?? 0,
            });
        }

        return groups;
    }

    private async Task TransferAsync(CatalogSnapshot catalog, NodeStatus[] statuses, LeaderMove move)
    {
        _busyAt = _transferredAt[move.Group] = Time.GetTimestamp();
        ulong replica = statuses.Where(status => status.Node == move.To).SelectMany(status => status.Replicas)
            .First(state => state.Group == move.Group).Replica;
        try
        {
            TransferResponse response = await member.Environment.Peer(catalog.Nodes[move.From].NodeAddress)
                .TransferLeadershipAsync(member.Cluster, move.Group, replica, Stopping);
            member.Events.LeaderMoved(
                move.Group, move.From, move.To, response.Transferred ? "done" : response.Reason);
        }
        catch (IOException e)
        {
            member.Events.LeaderMoved(move.Group, move.From, move.To, e.Message);
        }
    }

    private async Task<bool> ChangeAsync(CatalogRequest request)
    {
        CatalogResponse response = await cluster.AskAsync(request, Stopping);
        return response.ErrorType.Length == 0; // otherwise another change came first, or the next step retries
    }
}
