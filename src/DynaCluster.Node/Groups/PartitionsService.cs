using System.Globalization;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using Grpc.Core;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Groups;

/// <summary>Exposes this node's groups to the routers of other nodes, on the node port.</summary>
/// <param name="parts">The groups to serve, and their cluster.</param>
public sealed class PartitionsService(
    PartitionsServiceParts parts, IHostApplicationLifetime lifetime, ILogger<PartitionsService> log)
    : Partitions.PartitionsBase
{
    /// <summary>Serves one stream until either side closes it.</summary>
    public override async Task Exchange(
        IAsyncStreamReader<PartitionCalls> requestStream, IServerStreamWriter<PartitionAnswers> responseStream,
        ServerCallContext context)
    {
        string? cluster = context.RequestHeaders.GetValue(Partitions.ClusterHeader);
        if (!Guid.TryParse(cluster, CultureInfo.InvariantCulture, out Guid requested) || requested != parts.Cluster)
        {
            throw new RpcException(new Status(StatusCode.PermissionDenied, "this node belongs to another cluster"));
        }

        if (!parts.Drain.Streams.TryEnter())
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "the node is stopping"));
        }

        try
        {
            using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(
                context.CancellationToken, lifetime.ApplicationStopping);
            await context.WriteResponseHeadersAsync(
                new Metadata { { Partitions.ClusterHeader, parts.Cluster.ToString("D") } });
            await new PartitionExchange(parts, log).RunAsync(requestStream, responseStream, ending.Token);
        }
        finally
        {
            parts.Drain.Streams.Exit();
        }
    }
}

/// <param name="Groups">This node's local groups.</param>
/// <param name="Memory">The memory budget shared by all requests in the process.</param>
public sealed record PartitionsServiceParts(Guid Cluster, IPartitionChannel Groups, MemoryBudget Memory)
{
    /// <summary>Returns the direct link to another node, for calls that this node relays; null if there is none.
    /// </summary>
    public required Func<ulong, IPartitionChannel?> Link { get; init; }

    public ExchangeDrain Drain { get; init; } = new();

    /// <summary>Counts the pages that wait for their stream, which a throttled table must not add to.</summary>
    public required ReadScheduler LargeReads { get; init; }
}
