using System.Runtime.CompilerServices;
using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Node.Control;
using DynaCluster.Protocol;

namespace DynaCluster.Simulation.Nodes;

/// <summary>Replaces <c>ClusterClient</c> and the gRPC service that it calls.</summary>
internal sealed class SimulatedPeer(NodeCalls calls, string address) : IClusterPeer
{
    public Task<HelloResponse> HelloAsync(CancellationToken token) => AskAsync(static node => node.Hello(), token);

    public Task<NodeStatus> StatusAsync(Guid cluster, CancellationToken token)
        => AskAsync(static node => node.Status(), token);

    public Task<TransferResponse> TransferLeadershipAsync(
        Guid cluster, uint group, ulong replica, CancellationToken token)
        => calls.CallAsync(
            calls.Find(address),
            async life =>
            {
                TransferOutcome? outcome = await life.Host!.TransferLeadershipAsync(group, replica, default);
                return new TransferResponse
                {
                    Transferred = outcome == TransferOutcome.Transferred,
                    Reason = $"{outcome}",
                };
            },
            Limits.ClusterJoinDuration, token);

    public async IAsyncEnumerable<CatalogCopy> WatchCatalogAsync(
        Guid cluster, [EnumeratorCancellation] CancellationToken token)
    {
        NodeLife? source = calls.Find(address);
        IAsyncEnumerator<CatalogCopy>? copies = null;
        while (await calls.CallAsync(
            source,
            life => (copies ??= life.Control!.Feed.ReadAsync(acceptsKeptStreams: true, default)
                .GetAsyncEnumerator(default)).MoveNextAsync(),
            Timeout.InfiniteTimeSpan, token))
        {
            yield return copies!.Current; // the call has set it
        }
    }

    private Task<T> AskAsync<T>(Func<NodeControl, T> ask, CancellationToken token) => calls.CallAsync(
        calls.Find(address), life => new ValueTask<T>(ask(life.Control!)), Limits.ClusterAnswerDuration, token);
}
