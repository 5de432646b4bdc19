using DynaCluster.Consensus.Loops;
using Grpc.Core;

namespace DynaCluster.Consensus.Links;

/// <summary>One end of an open stream of frames to a peer.</summary>
/// <param name="Node">The peer's node id.</param>
/// <param name="Abort">Closes the stream immediately, which also ends reading and writing.</param>
internal sealed record PeerConnection(
    ulong Node, IAsyncStreamReader<FrameBatch> Reader, IAsyncStreamWriter<FrameBatch> Writer, Action Abort)
{
    /// <summary>The loop of a direct link; null for a gRPC stream.</summary>
    public RaftLoop? Loop { get; init; }

    /// <summary>Whether the peer of a gRPC stream would also accept a direct link.</summary>
    public bool OffersDirectLink { get; init; }
}

/// <summary>Opens a stream to the node at an address.</summary>
internal delegate Task<PeerConnection> PeerConnect(NodeAddress address, CancellationToken token);
