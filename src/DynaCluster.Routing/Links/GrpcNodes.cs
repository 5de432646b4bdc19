using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using Grpc.Core;
using Grpc.Net.Client;

namespace DynaCluster.Routing.Links;

/// <summary>
/// Opens the gRPC streams of <see cref="PartitionLink"/>. Each has its own connection, so that a failed stream cannot
/// block the next one.
/// </summary>
internal sealed class GrpcNodes(Guid cluster, ChannelTls? tls = null, ulong run = 0)
{
    private static readonly ChannelSettings s_settings = new()
    {
        PingDelay = Limits.LinkPingDelay,
        PingDuration = Limits.LinkPingDuration,
        WindowBytes = Limits.LinkWindowBytes,
        ReceiveBytesMax = Limits.PartitionMessageBytesMax,
        SendBytesMax = Limits.PartitionMessageBytesMax,
        ConnectsOnce = true,
    };

    /// <inheritdoc cref="PartitionConnect"/>
    public async Task<PartitionConnection> ConnectAsync(string address, CancellationToken token)
    {
        GrpcChannel channel = GrpcChannels.Open(address, s_settings with { Tls = tls, Run = run });
        AsyncDuplexStreamingCall<PartitionCalls, PartitionAnswers>? call = null;
        try
        {
            Metadata headers = new() { { Partitions.ClusterHeader, cluster.ToString("D") } };
            call = new Partitions.PartitionsClient(channel).Exchange(new CallOptions(headers));
            Metadata answered = await call.ResponseHeadersAsync.WaitAsync(token);
            if (answered.GetValue(Partitions.ClusterHeader) != cluster.ToString("D"))
            {
                if (answered.Count == 0 || answered.GetValue("grpc-status") is not null)
                {
                    await call.ResponseStream.MoveNext(token); // throws the reason for which the call was rejected
                }

                throw new IOException("the server is not a node of this cluster");
            }

            return new PartitionConnection(call.RequestStream, call.ResponseStream, () => Abort(call, channel));
        }
        catch (Exception)
        {
            Abort(call, channel);
            throw;
        }
    }

    private static void Abort(AsyncDuplexStreamingCall<PartitionCalls, PartitionAnswers>? call, GrpcChannel channel)
    {
        call?.Dispose();
        channel.Dispose();
    }
}
