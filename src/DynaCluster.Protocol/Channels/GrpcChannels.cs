using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using DynaCluster.Protocol.Security;
using Grpc.Net.Client;

namespace DynaCluster.Protocol.Channels;

/// <summary>
/// Opens all gRPC channels (between nodes, between regions and from clients), so that their common settings are defined
/// in one place.
/// </summary>
public static class GrpcChannels
{
    /// <summary>Opens a channel that connects on its first call.</summary>
    /// <param name="address">host:port, with an IPv6 address in brackets.</param>
    public static GrpcChannel Open(string address, ChannelSettings settings) => GrpcChannel.ForAddress(
        UriOf(address, settings.Tls),
        new GrpcChannelOptions
        {
            HttpHandler = settings.Signing is { } signing && IsConfidential(address, settings)
                ? CreateSigner(signing, address, settings)
                : settings.Run != 0 ? new RunHeader(settings.Run, CreateTransport(settings))
                : CreateTransport(settings),
            DisposeHttpClient = true,
            MaxReceiveMessageSize = settings.ReceiveBytesMax,
            MaxSendMessageSize = settings.SendBytesMax,
        });

    /// <summary>A client for HTTP/2 requests to a gRPC port that are not gRPC calls. It does not sign them, and a
    /// request that expects 100 Continue withholds its body until the server responds.</summary>
    public static HttpMessageInvoker OpenHttp(ChannelSettings settings)
    {
        SocketsHttpHandler transport = CreateTransport(settings);
        transport.Expect100ContinueTimeout = Timeout.InfiniteTimeSpan;
        return new HttpMessageInvoker(transport);
    }

    /// <summary>The URL of a gRPC port at host:port.</summary>
    public static Uri UriOf(string address, ChannelTls? tls)
        => new((IsEncrypted(tls) ? "https://" : "http://") + address);

    /// <summary>Whether secrets may be sent over a channel with this address and these settings.</summary>
    public static bool IsConfidential(string address, ChannelSettings settings)
        => IsEncrypted(settings.Tls) || Loopback.Is(address);

    /// <summary>The reason why a call could not connect, if TLS was the cause; otherwise null.</summary>
    public static string? FindTlsFault(Exception? cause)
        => (cause?.GetBaseException() as AuthenticationException)?.Message;

    private static bool IsEncrypted(ChannelTls? tls) => tls is { FallsBack: false };

    private static CallSigner CreateSigner(CallSigning signing, string address, ChannelSettings settings)
    {
        ServerRegion? learned = signing.UsesServerRegion ? new() : null;
        ChannelTls? tls = settings.Tls is null ? null : settings.Tls with { Learned = learned };
        return new CallSigner(signing, address, CreateTransport(settings with { Tls = tls })) { Learned = learned };
    }

    private static SocketsHttpHandler CreateTransport(ChannelSettings settings)
    {
        SocketsHttpHandler transport = new()
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ConnectTimeout = settings.ConnectDuration,
            EnableMultipleHttp2Connections = settings.HasManyCalls,
            InitialHttp2StreamWindowSize = settings.WindowBytes,
            MaxResponseHeadersLength = settings.HeaderKilobytesMax,
            KeepAlivePingDelay = settings.PingDelay,
            KeepAlivePingTimeout = settings.PingDuration,
            KeepAlivePingPolicy = settings.PingsAtRest
                ? HttpKeepAlivePingPolicy.Always
                : HttpKeepAlivePingPolicy.WithActiveRequests,
        };
        if (settings.HasManyCalls)
        {
            transport.PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan;
        }

        if (!settings.PassesTraces)
        {
            transport.ActivityHeadersPropagator = null;
        }

        if (settings.Tls is not null || settings.ConnectsOnce)
        {
            bool hasConnected = false;
            transport.ConnectCallback = (context, token) =>
            {
                if (settings.ConnectsOnce && Interlocked.Exchange(ref hasConnected, true))
                {
                    throw new IOException("the server closed the connection before it responded");
                }

                return settings.Tls is { } tls ? ConnectAsync(context, tls, token) : ConnectAsync(context, token);
            };
        }

        return transport;
    }

    private static async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context, ChannelTls tls, CancellationToken token)
    {
        try
        {
            return await tls.ShakeHandsAsync(await ConnectAsync(context, token), context.DnsEndPoint.Host, token);
        }
        catch (AuthenticationException) when (tls.FallsBack)
        {
            return await ConnectAsync(context, token);
        }
    }

    /// <summary>Connects as the transport does by default. With a connect callback set, gRPC leaves connecting to the
    /// transport.</summary>
    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken token)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync((EndPoint)context.DnsEndPoint, token);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (Exception)
        {
            socket.Dispose();
            throw;
        }
    }
}
