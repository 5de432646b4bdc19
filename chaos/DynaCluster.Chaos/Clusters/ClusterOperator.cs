using DynaCluster.Client.Admin;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Chaos.Clusters;

/// <summary>Starts splits and drains through one node, and waits for their results. A wait that takes too long throws
/// a <see cref="TimeoutException"/> with the cluster's status.</summary>
public sealed class ClusterOperator(AdminClient admin, CancellationToken token)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    public TimeSpan Patience { get; init; } = TimeSpan.FromMinutes(3);

    public static int ReplicasOn(ClusterStatusResponse status, ulong node)
        => status.Groups.Sum(group => group.Replicas.Count(replica => replica.Node == node));

    /// <summary>Whether every group has a leader and so many voters, and none is moving or cleaning up.</summary>
    public static bool IsSteady(ClusterStatusResponse status, int replicas)
        => status.Groups.Count > 1 && status.Groups.All(group =>
            group.LeaderNode != 0 && group.Replicas.Count == replicas && group.Replicas.All(static replica =>
                replica is { Voter: true, Leaving: false, State.Role: ReplicaRole.Leader or ReplicaRole.Follower }
                && replica.State.Load?.IsCleaning != true));

    public async Task<ClusterStatusResponse> UntilAsync(string expected, Func<ClusterStatusResponse, bool> isSo)
    {
        long begun = TimeProvider.System.GetTimestamp();
        object last = "";
        while (TimeProvider.System.GetElapsedTime(begun) < Patience)
        {
            try
            {
                ClusterStatusResponse status = await admin.StatusAsync(token);
                if (isSo(status))
                {
                    return status;
                }

                last = status;
            }
            catch (AdminException starting)
            {
                last = starting.Message;
            }

            await Task.Delay(s_pause, TimeProvider.System, token);
        }

        throw new TimeoutException($"Expected within {Patience}: {expected}. Now: {last}");
    }

    public Task<ClusterStatusResponse> UntilSteadyAsync(int replicas)
        => UntilAsync("every group is steady", status => IsSteady(status, replicas));

    /// <summary>Waits until the node is a reachable member.</summary>
    public async Task<ulong> IdOfAsync(NodeSetup node)
    {
        bool Matches(NodeReport one)
            => one is { Alive: true, Definition.State: NodeState.Active }
                && one.Definition.NodeAddress == node.NodeAddress;
        return (await UntilAsync($"{node.Name} has joined", status => status.Nodes.Any(Matches)))
            .Nodes.Single(Matches).Definition.Id;
    }

    public Task<ClusterTask> BeginSplitAsync(uint group)
        => admin.BeginTaskAsync(new() { Task = new() { Kind = ClusterTaskKind.Split, Group = group } }, token);

    /// <param name="replacement">The only node that may take the replicas; 0 for any.</param>
    public Task<ClusterTask> BeginDrainAsync(ulong node, ulong replacement = 0)
    {
        ClusterTaskKind kind = replacement == 0 ? ClusterTaskKind.Drain : ClusterTaskKind.Replace;
        return admin.BeginTaskAsync(
            new() { Task = new() { Kind = kind, Node = node, Replacement = replacement } }, token);
    }

    /// <exception cref="InvalidOperationException">The task was cancelled.</exception>
    public async Task<ClusterTask> CompleteAsync(ClusterTask task)
    {
        bool HasEnded(TaskReport one) => one.Task.Id == task.Id && one.Task.State != ClusterTaskState.Running;
        ClusterTask ended = (await UntilAsync($"task {task.Id} has ended", status => status.Tasks.Any(HasEnded)))
            .Tasks.Single(HasEnded).Task;
        return ended.State == ClusterTaskState.Done
            ? ended
            : throw new InvalidOperationException($"The cluster cancelled a task: {ended}");
    }

    /// <returns>The child.</returns>
    public async Task<uint> SplitAsync(uint group) => (await CompleteAsync(await BeginSplitAsync(group))).Child;

    /// <summary>Splits the groups with the widest ranges until there are so many data groups.</summary>
    public async Task SplitIntoAsync(int groups)
    {
        while ((await admin.StatusAsync(token)).Groups is { } all && all.Count <= groups)
        {
            await SplitAsync(all.Skip(1).OrderByDescending(static one => one.HighHash - one.LowHash).First().Group);
        }
    }

    public async Task<ClusterTask> DrainAsync(ulong node, ulong replacement = 0)
        => await CompleteAsync(await BeginDrainAsync(node, replacement));
}
