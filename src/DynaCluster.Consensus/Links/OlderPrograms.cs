using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using Grpc.Core;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// Recognizes the programs that are older than <see cref="FeatureLevels.OldestVersion"/>, which states no version: they
/// accept a Raft stream without the header <see cref="PeerMethods.DirectLinkHeader"/>. The level that a node announces
/// cannot tell, because --hold-level lowers it.
/// </summary>
public static class OlderPrograms
{
    /// <summary>Continues a sentence that begins with the older node.</summary>
    public const string Rejection = $"runs a version older than {FeatureLevels.OldestVersion}, which cannot serve "
        + $"together with this one. Finish a rolling upgrade to {FeatureLevels.OldestVersion} first, or stop all nodes "
        + "and then start each with this version";

    /// <summary>Opens a Raft stream as no node, so that it replaces none, and sends nothing on it.</summary>
    /// <returns>Null if the node rejects the stream, as it does while it starts, and as later versions do.</returns>
    /// <exception cref="RpcException">The node is unreachable.</exception>
    public static async Task<bool?> ProbeAsync(CallInvoker node, Guid cluster, CancellationToken token)
    {
        Metadata headers = PeerMethods.HeadersOf(cluster, node: 0);
        headers.Add(RunHeader.Name, "0");
        using AsyncDuplexStreamingCall<FrameBatch, FrameBatch> call = node.AsyncDuplexStreamingCall(
            PeerMethods.Exchange(null), null, new CallOptions(headers, cancellationToken: token));
        Metadata response = await call.ResponseHeadersAsync;
        return response.GetValue(PeerMethods.NodeHeader) is null ? null : HasAccepted(response);
    }

    /// <summary>Whether an older program has sent these headers of an accepted stream.</summary>
    internal static bool HasAccepted(Metadata response) => response.GetValue(PeerMethods.DirectLinkHeader) is null;
}
