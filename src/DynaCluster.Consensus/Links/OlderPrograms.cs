using DynaCluster.Protocol;
using Grpc.Core;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// Recognizes the programs that are older than <see cref="FeatureLevels.OldestVersion"/>. The level that a node
/// announces cannot tell, because --hold-level lowers it.
/// </summary>
public static class OlderPrograms
{
    /// <summary>Continues a sentence that begins with the older node.</summary>
    public const string Rejection = $"runs a version older than {FeatureLevels.OldestVersion}, which cannot serve "
        + $"together with this one. Finish a rolling upgrade to {FeatureLevels.OldestVersion} first, or stop all nodes "
        + "and then start each with this version";

    /// <summary>Every program that names its version has all features of the oldest supported one.</summary>
    public static bool HasReported(NodeStatus status) => status.Version.Length == 0;

    /// <summary>Whether the headers of an accepted stream are those of a program without direct links.</summary>
    internal static bool HasAccepted(Metadata response) => response.GetValue(PeerMethods.DirectLinkHeader) is null;
}
