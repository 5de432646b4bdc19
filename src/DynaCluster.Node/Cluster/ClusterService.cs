using DynaCluster.Consensus.Links;
using DynaCluster.Protocol;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Hosting;

namespace DynaCluster.Node.Cluster;

/// <summary>Serves information about this node and its cluster on the node port.</summary>
internal sealed class ClusterService(ClusterNode node, IHostApplicationLifetime lifetime)
    : Protocol.Cluster.ClusterBase
{
    private ByteString OwnCluster => ClusterClient.NameOf(node.Identity.Cluster);

    private ClusterMember Member => node.Member;

    public override Task<HelloResponse> Hello(HelloRequest request, ServerCallContext context)
        => Task.FromResult(Member.Fitness.Describe());

    public override async Task<Greeting> Meet(Greeting request, ServerCallContext context)
        => await node.AdmitsAsync(request, context.CancellationToken)
            ? Member.Guard.Exchange.Respond(request)
            : throw new RpcException(new Status(
                StatusCode.FailedPrecondition, $"the caller is unreachable, or {OlderPrograms.Rejection}"));

    public override async Task<JoinResponse> Join(JoinRequest request, ServerCallContext context)
    {
        JoinResponse response = await Member.Admission.AdmitAsync(request, context.CancellationToken);
        response.ClusterId = response.Node is null ? ByteString.Empty : OwnCluster;
        return response;
    }

    public override async Task WatchCatalog(
        CatalogWatchRequest request, IServerStreamWriter<CatalogCopy> copies, ServerCallContext context)
    {
        Check(request.ClusterId);
        if (!node.Host.Open.HasCatalog)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "this node has no replica of the catalog"));
        }

        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(
            context.CancellationToken, lifetime.ApplicationStopping);
        try
        {
            await foreach (CatalogCopy copy in Member.Feed.ReadAsync(ending.Token))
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
        return Task.FromResult(Member.ReportStatus());
    }

    public override Task<NodeHistory> History(NodeStatusRequest request, ServerCallContext context)
    {
        Check(request.ClusterId);
        return Task.FromResult(node.RecentMetrics.Read(node.Identity.Node));
    }

    public override Task<NodeEncryption> Encryption(NodeStatusRequest request, ServerCallContext context)
    {
        Check(request.ClusterId);
        return Task.FromResult(new NodeEncryption(node.Encryption.Survey()) { Node = node.Identity.Node });
    }

    public override Task<NodeInspection> Inspect(NodeInspectionRequest request, ServerCallContext context)
    {
        Check(request.ClusterId);
        return node.InspectAsync(request);
    }

    public override async Task<TransferResponse> TransferLeadership(
        TransferRequest request, ServerCallContext context)
    {
        Check(request.ClusterId);
        return await Member.TransferLeadershipAsync(request.Group, request.Replica, context.CancellationToken);
    }

    public override async Task<DigestResponse> Digest(DigestRequest request, ServerCallContext context)
    {
        Check(request.ClusterId);
        return await node.Host.Digests.ComputeAsync(request, context.CancellationToken);
    }

    public override Task<VerdictRecorded> RecordVerdict(ComparisonVerdict request, ServerCallContext context)
    {
        Check(request.ClusterId);
        node.Host.Digests.Record(request);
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
