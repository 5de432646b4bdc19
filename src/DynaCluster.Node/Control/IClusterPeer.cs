using DynaCluster.Protocol;

namespace DynaCluster.Node.Control;

/// <summary>The calls that a node's background tasks make to one other node: over gRPC in production, and over the
/// simulated network in the simulator.</summary>
public interface IClusterPeer
{
    /// <exception cref="IOException">The node was unreachable, or did not respond in time.</exception>
    Task<HelloResponse> HelloAsync(CancellationToken token);

    /// <summary>A Hello that names no caller, to which even a held node responds.</summary>
    /// <inheritdoc cref="HelloAsync" path="/exception"/>
    Task<HelloResponse> IdentifyAsync(CancellationToken token);

    /// <inheritdoc cref="HelloAsync"/>
    Task<Greeting> MeetAsync(Greeting own, CancellationToken token);

    /// <inheritdoc cref="HelloAsync"/>
    Task<NodeStatus> StatusAsync(Guid cluster, CancellationToken token);

    /// <summary>Requests that the node transfer a group's leadership to another replica.</summary>
    /// <inheritdoc cref="HelloAsync" path="/exception"/>
    Task<TransferResponse> TransferLeadershipAsync(Guid cluster, uint group, ulong replica, CancellationToken token);

    /// <summary>Returns a whole copy of the catalog, and then one for each change.</summary>
    /// <exception cref="IOException">The connection ended.</exception>
    IAsyncEnumerable<CatalogCopy> WatchCatalogAsync(Guid cluster, CancellationToken token);
}
