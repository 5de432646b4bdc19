using System.Globalization;
using DynaCluster.Protocol.Channels;
using Grpc.Core;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Consensus.Links;

/// <summary>The server side of a peer stream, on the node port.</summary>
internal sealed class PeerService(PeerLinks links, IHostApplicationLifetime lifetime, ILogger<PeerService> log)
{
    public async Task ExchangeAsync(
        IAsyncStreamReader<FrameBatch> requests, IServerStreamWriter<FrameBatch> replies, ServerCallContext context)
    {
        if (!ulong.TryParse(
            context.RequestHeaders.GetValue(PeerMethods.NodeHeader), CultureInfo.InvariantCulture, out ulong node))
        {
            throw new RpcException(
                new Status(StatusCode.InvalidArgument, $"the header {PeerMethods.NodeHeader} is missing or invalid"));
        }

        // The stream would replace that of this cluster's node with the same id (hazard X4).
        if (context.RequestHeaders.GetValue(PeerMethods.ClusterHeader) != links.Cluster.ToString())
        {
            throw new RpcException(new Status(StatusCode.PermissionDenied, "this node belongs to another cluster"));
        }

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(
            context.CancellationToken, lifetime.ApplicationStopping);
        try
        {
            Task AcceptAsync() => context.WriteResponseHeadersAsync(new Metadata
            {
                { PeerMethods.NodeHeader, links.Node.ToString(CultureInfo.InvariantCulture) },
                { RunHeader.Name, links.Run.ToString(CultureInfo.InvariantCulture) },
                { PeerMethods.DirectLinkHeader, links.IsDirect ? "1" : "0" },
            });
            await links.ServeAsync(
                new PeerConnection(node, requests, replies, static () => { }), AcceptAsync, ending.Token);
        }
        catch (FrameException e)
        {
            log.PeerStreamRefused(node, e.Message);
            throw new RpcException(
                new Status(e.IsNewer ? StatusCode.FailedPrecondition : StatusCode.DataLoss, e.Message));
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            // The peer disconnected, this node is stopping, or a newer stream from the same node replaced this one. The
            // other end needs no error in these cases.
        }
    }
}
