using DynaCluster.Protocol;
using Google.Protobuf;
using Grpc.Core;

namespace DynaCluster.Node.Cluster;

/// <summary>Serves the node port until the node belongs to a cluster, and reports that it knows none.</summary>
internal sealed class EntryService(EntryServiceParts parts) : Protocol.Cluster.ClusterBase
{
    public override Task<HelloResponse> Hello(HelloRequest request, ServerCallContext context)
        => Task.FromResult(new HelloResponse
        {
            Incarnation = ClusterClient.NameOf(parts.Incarnation),
            Bootstraps = parts.Bootstraps,
            SeenIncarnations = { parts.Seen().Append(ClusterClient.NameOf(parts.Incarnation)) },
        });
}

/// <param name="Incarnation">The incarnation of the waiting node.</param>
/// <param name="Bootstraps">The node is waiting to create a cluster.</param>
internal sealed record EntryServiceParts(Guid Incarnation, bool Bootstraps = false)
{
    /// <inheritdoc cref="ClusterEntry.Seen"/>
    public required Func<IEnumerable<ByteString>> Seen { get; init; }
}
