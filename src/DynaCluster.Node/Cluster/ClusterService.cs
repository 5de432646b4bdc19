using DynaCluster.Consensus;
using DynaCluster.Model.Files;
using DynaCluster.Node.Control;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Hosting;

namespace DynaCluster.Node.Cluster;

/// <summary>Serves information about this node and its cluster on the node port.</summary>
internal sealed class ClusterService(ClusterServiceParts parts, IHostApplicationLifetime lifetime)
    : Protocol.Cluster.ClusterBase
{
    private ByteString OwnCluster => ClusterClient.NameOf(parts.Identity.Cluster);

    public override Task<HelloResponse> Hello(HelloRequest request, ServerCallContext context)
        => Task.FromResult(parts.Describe(new HelloResponse
        {
            ClusterId = OwnCluster,
            Node = parts.Identity.Node,
            Incarnation = ClusterClient.NameOf(parts.Identity.Incarnation),
            Run = parts.Run,
            DiskNearlyFull = parts.Space.IsNearlyFull,
            DiskLow = parts.Space.IsLow,
            DiskCritical = parts.Space.IsCritical,
            Unreached = { parts.Unreached() },
        }));

    public override Task<Greeting> Meet(Greeting request, ServerCallContext context)
        => Task.FromResult(parts.Meet(request));

    public override async Task<JoinResponse> Join(JoinRequest request, ServerCallContext context)
    {
        JoinResponse response = await new NodeAdmission(parts.View, parts.Cluster, parts.Clients.To)
            .AdmitAsync(request, context.CancellationToken);
        response.ClusterId = response.Node is null ? ByteString.Empty : OwnCluster;
        return response;
    }

    public override async Task WatchCatalog(
        CatalogWatchRequest request, IServerStreamWriter<CatalogCopy> copies, ServerCallContext context)
    {
        Check(request.ClusterId);
        if (!parts.HasCatalog())
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "this node has no replica of the catalog"));
        }

        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(
            context.CancellationToken, lifetime.ApplicationStopping);
        CatalogFeed feed = new(parts.View, parts.HasCatalog, parts.IsCatalogFresh, parts.Time);
        try
        {
            await foreach (CatalogCopy copy in feed.ReadAsync(request.AcceptsKeptStreams, ending.Token))
            {
                await copies.WriteAsync(copy, ending.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // The other node disconnected, or this one is stopping.
        }
    }

    public override Task<NodeStatus> Status(NodeStatusRequest request, ServerCallContext context)
    {
        Check(request.ClusterId);
        return Task.FromResult(parts.Status());
    }

    public override Task<NodeHistory> History(NodeStatusRequest request, ServerCallContext context)
    {
        Check(request.ClusterId);
        return Task.FromResult(parts.RecentMetrics.Read(parts.Identity.Node));
    }

    public override Task<NodeEncryption> Encryption(NodeStatusRequest request, ServerCallContext context)
    {
        Check(request.ClusterId);
        return Task.FromResult(new NodeEncryption(parts.Encryption()) { Node = parts.Identity.Node });
    }

    public override Task<NodeInspection> Inspect(NodeInspectionRequest request, ServerCallContext context)
    {
        Check(request.ClusterId);
        return parts.InspectAsync(request);
    }

    public override async Task<TransferResponse> TransferLeadership(
        TransferRequest request, ServerCallContext context)
    {
        Check(request.ClusterId);
        TransferOutcome? outcome = await parts.TransferAsync(request.Group, request.Replica, context.CancellationToken);
        return outcome == TransferOutcome.Transferred
            ? new TransferResponse { Transferred = true }
            : new TransferResponse
            {
                Reason = outcome switch
                {
                    null => "this node has no replica of the group",
                    TransferOutcome.NotLeading => "the leader changed during the request; retry it",
                    TransferOutcome.NotAVoter => "the node is not one of the group's other voters",
                    _ => "the node did not take over in time; check that it is up and has caught up",
                },
            };
    }

    public override async Task<DigestResponse> Digest(DigestRequest request, ServerCallContext context)
    {
        Check(request.ClusterId);
        return await parts.DigestAsync(request, context.CancellationToken);
    }

    public override Task<VerdictRecorded> RecordVerdict(ComparisonVerdict request, ServerCallContext context)
    {
        Check(request.ClusterId);
        parts.RecordVerdict(request);
        return Task.FromResult(new VerdictRecorded());
    }

    private void Check(ByteString cluster)
    {
        if (cluster != OwnCluster)
        {
            throw new RpcException(new Status(StatusCode.PermissionDenied, "this node belongs to another cluster"));
        }
    }
}

/// <summary>The node state that <see cref="ClusterService"/> reports.</summary>
/// <param name="View">The node's copy of the catalog.</param>
/// <param name="Cluster">Channel to the catalog's leader.</param>
internal sealed record ClusterServiceParts(NodeIdentity Identity, CatalogView View, IPartitionChannel Cluster)
{
    public ulong Run { get; init; }

    public required Func<Greeting, Greeting> Meet { get; init; }

    /// <summary>Whether the node has a replica of the catalog.</summary>
    public required Func<bool> HasCatalog { get; init; }

    /// <summary>Whether that replica leads, or has recently heard from the leader.</summary>
    public required Func<bool> IsCatalogFresh { get; init; }

    public required FreeSpace Space { get; init; }

    /// <summary>The nodes that requests cannot be forwarded to.</summary>
    public required Func<IEnumerable<ulong>> Unreached { get; init; }

    public required TimeProvider Time { get; init; }

    public required ClusterClients Clients { get; init; }

    public required Func<NodeStatus> Status { get; init; }

    public required RecentMetrics RecentMetrics { get; init; }

    public Func<NodeEncryption> Encryption { get; init; } = static () => new();

    public Func<NodeInspectionRequest, Task<NodeInspection>> InspectAsync { get; init; }
        = static _ => Task.FromResult(new NodeInspection());

    /// <summary>Transfers a group's leadership. It returns null if the node has no replica of the group.</summary>
    public required Func<uint, ulong, CancellationToken, Task<TransferOutcome?>> TransferAsync { get; init; }

    public required Func<DigestRequest, CancellationToken, Task<DigestResponse>> DigestAsync { get; init; }

    public required Action<ComparisonVerdict> RecordVerdict { get; init; }

    /// <inheritdoc cref="FitnessMonitor.Describe"/>
    public required Func<HelloResponse, HelloResponse> Describe { get; init; }
}
