using System.Runtime.CompilerServices;
using DynaCluster.Model;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Control;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;

namespace DynaCluster.Simulation.Nodes;

/// <summary>Replaces <c>ClusterClient</c> and the gRPC service that it calls.</summary>
internal sealed class SimulatedPeer(SimulatedCluster nodes, NodeCalls calls, string address) : IClusterPeer
{
    private SimulatedNode Node => nodes.Nodes[NodeCalls.NodeAt(address)];

    public Task<HelloResponse> HelloAsync(CancellationToken token)
        => calls.CallAsync(Node.Greeting, Describe, ClusterClient.ClusterAnswerDuration, token);

    public Task<HelloResponse> IdentifyAsync(CancellationToken token)
        => calls.CallAsync(Node.Greeting, Describe, Limits.MeetingDuration, token, isGated: false);

    public async Task<Greeting> MeetAsync(Greeting own, CancellationToken token)
    {
        (Greeting response, DiskMoment? moment) = await calls.CallAsync(
            Node.Listening, life => ValueTask.FromResult(life.Control!.Runs.Respond(own)), Limits.MeetingDuration,
            token, isGated: false);
        calls.Runs?.NoteSeen(moment);
        return response;
    }

    public Task<NodeStatus> StatusAsync(Guid cluster, CancellationToken token) => calls.CallAsync(
        calls.Find(address), static life => new ValueTask<NodeStatus>(life.Control!.Member.ReportStatus()),
        ClusterClient.ClusterAnswerDuration, token);

    public Task<TransferResponse> TransferLeadershipAsync(
        Guid cluster, uint group, ulong replica, CancellationToken token)
        => calls.CallAsync(
            calls.Find(address),
            async life => await life.Control!.Member.TransferLeadershipAsync(group, replica, default),
            ClusterClient.ClusterJoinDuration, token);

    public async IAsyncEnumerable<CatalogCopy> WatchCatalogAsync(
        Guid cluster, [EnumeratorCancellation] CancellationToken token)
    {
        NodeLife? source = calls.Find(address);
        IAsyncEnumerator<CatalogCopy>? copies = null;
        while (await calls.CallAsync(
            source,
            life => (copies ??= life.Control!.Member.Feed.ReadAsync(default)
                .GetAsyncEnumerator(default)).MoveNextAsync(),
            Timeout.InfiniteTimeSpan, token))
        {
            yield return copies!.Current; // the call has set it
        }
    }

    private ValueTask<HelloResponse> Describe(NodeLife life) => new(life.Control?.Member.Fitness.Describe()
        ?? new HelloResponse { ClusterId = ClusterClient.NameOf(nodes.Id), Incarnation = life.Incarnation });
}
