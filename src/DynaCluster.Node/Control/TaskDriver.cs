using DynaCluster.Model.Errors;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Plans;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Node.Control;

/// <summary>Begins the cluster's own tasks, and advances all running ones. It lives for one leadership of the catalog,
/// and <see cref="PlacementDriver"/> calls it between its moves.</summary>
internal sealed class TaskDriver(MemberContext member, IClusterView nodes, IPartitionChannel cluster)
{
    private static readonly TimeSpan s_splitPatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_splitRetryPause = TimeSpan.FromSeconds(2);

    private readonly AbsencePlan _absences = new(member.Elasticity.ReplaceAfter, member.Time);
    private readonly SplitPlan _splits = new(member.Elasticity, member.Time);
    private readonly Dictionary<uint, long> _attemptedAt = [];

    public static IEnumerable<ClusterTask> Running(CatalogSnapshot catalog)
        => catalog.Cluster.Tasks.Where(static task => task.State == ClusterTaskState.Running);

    public async Task StepAsync(ClusterLoad load, CancellationToken token)
    {
        await BeginAsync(load, token);
        foreach (ClusterTask task in Running(load.Catalog))
        {
            (ClusterTaskState state, string note) = task.Kind switch
            {
                ClusterTaskKind.Split => await AdvanceSplitAsync(load, task, token),
                ClusterTaskKind.Replicas => ResizePlan.Unfinished(load, load.Target).Any()
                    ? Waiting(ResizePlan.FindObstacle(load, load.Target))
                    : (ClusterTaskState.Done, ""),
                _ => ProgressOfEvacuation(load, task),
            };
            if ((state, note) != (task.State, task.Note))
            {
                await ChangeAsync(new() { Update = new() { Id = task.Id, State = state, Note = note } }, token);
            }
        }
    }

    /// <summary>A drained node must itself report that it is empty, because it may hold a group that the catalog does
    /// not know yet (hazard E27).</summary>
    internal static (ClusterTaskState, string) ProgressOfEvacuation(ClusterLoad load, ClusterTask task)
    {
        if (load.Catalog.Nodes[task.Node].State == NodeState.Removed)
        {
            return (ClusterTaskState.Cancelled, "the node was removed");
        }

        if (load.GroupsOn(task.Node).Any())
        {
            return Waiting(DrainChecks.FindObstacle(load, task.Node, task.Replacement)
                ?? load.GroupsOn(task.Node).SelectMany(static group => group.Replicas)
                    .Where(one => one.Node != task.Node && !load.IsUp(one.Node))
                    .Select(static one => $"node {one.Node}, which shares a group with it, is unreachable")
                    .FirstOrDefault()
                ?? load.GroupsOn(task.Node).Select(group => load.FindUnhealthy(group.Group, except: task.Node))
                    .FirstOrDefault(static problem => problem is not null));
        }

        if (load.StatusOf(task.Node) is { Replicas.Count: > 0 })
        {
            return Waiting(null);
        }

        return task.Kind == ClusterTaskKind.Drain && !load.IsUp(task.Node)
            ? Waiting("the node is unreachable and cannot confirm that it is empty; start it, or remove it")
            : (ClusterTaskState.Done, "");
    }

    private static (ClusterTaskState, string) Waiting(string? reason) => (ClusterTaskState.Running, reason ?? "");

    private async Task BeginAsync(ClusterLoad load, CancellationToken token)
    {
        foreach (NodeDefinition node in load.Nodes.Where(one => one.Evacuation == Evacuation.Away && load.IsUp(one.Id)))
        {
            await ChangeAsync(new() { ReturnedNode = node.Id }, token);
        }

        if (_absences.Next(load) is > 0 and var absent)
        {
            member.Events.NodeAway(absent);
            ClusterTask repair =
                new() { Kind = ClusterTaskKind.Repair, Node = absent, StartedBy = TaskRules.Automatic };
            await ChangeAsync(new() { Begin = repair }, token);
        }

        IReadOnlyDictionary<uint, ulong> reported = _splits.HotKeys;
        if (_splits.Next(load) is { } split)
        {
            await ChangeAsync(new() { Begin = split }, token);
        }

        foreach ((uint group, ulong hash) in _splits.HotKeys.Except(reported))
        {
            member.Events.HotKey(group, hash);
        }
    }

    private async Task<(ClusterTaskState, string)> AdvanceSplitAsync(
        ClusterLoad load, ClusterTask task, CancellationToken token)
    {
        if (task.Child != 0)
        {
            _attemptedAt.Remove(task.Group);
            return load.LeaderOf(task.Child) is not null && member.Catalog.Stored.Map?.Find(task.Child) is not null
                ? (ClusterTaskState.Done, "")
                : Waiting(null);
        }

        if (_splits.FindReasonToCancel(load.Catalog, task) is { } reason)
        {
            return (ClusterTaskState.Cancelled, reason);
        }

        if (SplitPlan.FindObstacle(load, task.Group) is { } obstacle)
        {
            return Waiting(obstacle);
        }

        if (Running(member.Catalog.Current).Any(static other => other.Child != 0) // one split at a time
            || (_attemptedAt.TryGetValue(task.Group, out long at)
                && member.Time.GetElapsedTime(at) < s_splitRetryPause))
        {
            return Waiting(task.Note);
        }

        using CancellationTokenSource late = new(s_splitPatience, member.Time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, token);
        try
        {
            return await SplitAsync(load.Catalog, task, ending.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return Waiting("the group did not respond in time; check the logs of its nodes");
        }
        finally
        {
            _attemptedAt[task.Group] = member.Time.GetTimestamp();
        }
    }

    private async Task<(ClusterTaskState, string)> SplitAsync(
        CatalogSnapshot catalog, ClusterTask task, CancellationToken token)
    {
        GroupSplit planned = new() { Parent = task.Group, RangeEpoch = task.RangeEpoch };
        (planned.LowHash, planned.HighHash) = catalog.Map!.Find(task.Group)!.Value; // the task's group exists
        planned.Founders.Add(catalog.Placements[task.Group].Replicas
            .Select(static one => new SplitFounder { Node = one.Node, ParentReplica = one.Replica }));
        SplitResponse[] ready = await Task.WhenAll(planned.Founders.Select(async one
            => nodes.ChannelTo(one.Node) is { } node
            ? await node.AskAsync(new SplitRequest { Split = planned }, token)
            : new SplitResponse { Error = RequestErrors.NotApplied() }));
        if (Array.Find(ready, static one => one.Error is not null || one.Obstacle.Length > 0) is { } unready)
        {
            return Waiting(unready.Obstacle);
        }

        planned.Hash = task.Hash != 0 ? task.Hash : ready[0].MiddleHash;
        if (planned.Hash == 0)
        {
            return (ClusterTaskState.Cancelled, "one partition key has most of the group's bytes and cannot split");
        }

        CatalogResponse issued = await ChangeAsync(new() { IssueSplit = planned }, token);
        if (issued.Split is null || !Running(member.Catalog.Current).Any(one => one.Id == task.Id))
        {
            return Waiting(issued.ErrorMessage);
        }

        SplitResponse response = await cluster.AskAsync(new SplitRequest { Split = issued.Split }, token);
        member.Catalog.Learn(response.Split is { } done ? [done] : []);
        return (ErrorCode)response.ObstacleCode == ErrorCode.TooManyIndexesToSplit
            ? (ClusterTaskState.Cancelled, response.Obstacle)
            : Waiting(response.Obstacle);
    }

    private ValueTask<CatalogResponse> ChangeAsync(TopologyChange change, CancellationToken token)
        => cluster.AskAsync(new CatalogRequest { Topology = change }, token);
}
