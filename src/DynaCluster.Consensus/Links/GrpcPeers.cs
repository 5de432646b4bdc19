using System.Globalization;
using DynaCluster.Model;
using DynaCluster.Protocol.Channels;
using Grpc.Core;
using Grpc.Net.Client;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// Opens streams to other nodes. Each stream has its own channel and connection, so leftovers of a failed stream
/// (gRPC's backoff or a half-open connection) cannot delay the next one.
/// </summary>
internal sealed class GrpcPeers(Guid cluster, ulong node, ChannelTls? tls, ulong run)
{
    private static readonly ChannelSettings s_settings = new()
    {
        PingDelay = Limits.LinkPingDelay,
        PingDuration = Limits.LinkPingDuration,
        WindowBytes = Limits.LinkWindowBytes,
        ReceiveBytesMax = PeerMethods.MessageBytesMax,
        SendBytesMax = PeerMethods.MessageBytesMax,
        ConnectsOnce = true,
    };

    private readonly Method<FrameBatch, FrameBatch> _exchange = PeerMethods.Exchange(null);

    /// <inheritdoc cref="PeerConnect"/>
    public async Task<PeerConnection> ConnectAsync(NodeAddress address, CancellationToken token)
    {
        GrpcChannel channel = GrpcChannels.Open(address.ToString(), s_settings with { Tls = tls, Run = run });
        AsyncDuplexStreamingCall<FrameBatch, FrameBatch>? call = null;
        try
        {
            call = channel.CreateCallInvoker()
                .AsyncDuplexStreamingCall(_exchange, null, new CallOptions(PeerMethods.HeadersOf(cluster, node)));
            Metadata response = await call.ResponseHeadersAsync.WaitAsync(token);
            ulong peer = ulong.Parse(response.GetValue(PeerMethods.NodeHeader) ?? "0", CultureInfo.InvariantCulture);
            if (peer == 0)
            {
                await call.ResponseStream.MoveNext(token); // throws the reason for which the call was rejected
            }

            return OlderPrograms.HasAccepted(response) // it would stop at this node's first entry
                ? throw new IOException($"it {OlderPrograms.Rejection}")
                : new PeerConnection(peer, call.ResponseStream, call.RequestStream, () => Abort(call, channel))
                {
                    OffersDirectLink = response.GetValue(PeerMethods.DirectLinkHeader) == "1",
                };
        }
        catch (Exception e)
        {
            Abort(call, channel);
            throw e is RpcException failure ? new IOException(failure.Status.Detail, failure) : e;
        }
    }

    private static void Abort(AsyncDuplexStreamingCall<FrameBatch, FrameBatch>? call, GrpcChannel channel)
    {
        call?.Dispose();
        channel.Dispose();
    }
}
