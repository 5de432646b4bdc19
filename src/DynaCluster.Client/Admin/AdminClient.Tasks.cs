using DynaCluster.Protocol;

namespace DynaCluster.Client.Admin;

public sealed partial class AdminClient
{
    /// <summary>Starts to drain or replace a node, to split a group, or to change the number of replicas. The cluster's
    /// status shows the progress. If the same task is running, it returns that one.</summary>
    /// <exception cref="AdminException">The node did not respond, or the cluster rejected the task.</exception>
    public async Task<ClusterTask> BeginTaskAsync(BeginTaskRequest request, CancellationToken token)
        => TaskOf(await AskAsync(_cluster.BeginTaskAsync, request, 2 * s_answerDuration, token));

    /// <summary>Cancels a task. The step in progress finishes, and the task's node takes replicas again. Idempotent.
    /// </summary>
    /// <exception cref="AdminException">The node did not respond, or the task cannot be cancelled.</exception>
    public async Task<ClusterTask> CancelTaskAsync(uint id, CancellationToken token)
        => TaskOf(await AskAsync(_cluster.CancelTaskAsync, new CancelTaskRequest { Id = id }, s_answerDuration, token));

    /// <summary>Accepts the reason for which the node is held, such as a changed address. It needs no quorum.</summary>
    /// <param name="acceptsLoss">The confirmation may discard acknowledged writes.</param>
    /// <exception cref="AdminException">The node did not respond, or it must stay held.</exception>
    public async Task<ConfirmNodeResponse> ConfirmNodeAsync(bool acceptsLoss, CancellationToken token)
    {
        ConfirmNodeResponse response = await AskAsync(
            _cluster.ConfirmNodeAsync, new ConfirmNodeRequest { AcceptsLoss = acceptsLoss }, 2 * s_answerDuration,
            token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }

    private static ClusterTask TaskOf(TaskResponse response)
        => response.Refusal.Length == 0 ? response.Task : throw new AdminException(response.Refusal);
}
