using DynaCluster.Protocol;

namespace DynaCluster.Client.Admin;

// Calls that need no quorum. Each throws an AdminException if the node does not respond or rejects the request.
public sealed partial class AdminClient
{
    /// <summary>Returns the versions, settings and environments of the nodes, without any secret.</summary>
    public Task<InspectNodesResponse> InspectNodesAsync(InspectNodesRequest request, CancellationToken token)
        => AskAsync(_cluster.InspectNodesAsync, request, 3 * s_answerDuration, token);

    /// <summary>Returns each node's graphs of the last hour.</summary>
    public Task<MetricHistoryResponse> MetricHistoryAsync(CancellationToken token)
        => AskAsync(_cluster.MetricHistoryAsync, new MetricHistoryRequest(), s_answerDuration, token);

    /// <summary>Sets the log level of nodes until they restart.</summary>
    /// <returns>The level of each node, or why it did not respond.</returns>
    public async Task<IReadOnlyList<NodeInspection>> SetLogLevelAsync(
        SetLogLevelRequest request, CancellationToken token)
    {
        SetLogLevelResponse response = await AskAsync(_cluster.SetLogLevelAsync, request, 3 * s_answerDuration, token);
        return response.Refusal.Length == 0 ? response.Nodes : throw new AdminException(response.Refusal);
    }
}
