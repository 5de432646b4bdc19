using System.Globalization;
using System.Net.Security;
using System.Security.Authentication;
using DynaCluster.Consensus.Links;
using DynaCluster.Protocol.Channels;
using DynaCluster.Protocol.Security;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Consensus.Ports;

/// <summary>
/// Serves the node port's connections that begin as direct links. Each passes the port's gates as the gRPC call that it
/// replaces, so no gate can miss it (hazard L8). A rejected link is closed without a reason, which gRPC then gives.
/// </summary>
internal sealed class DirectListener(
    PeerLinks links, NodeCertificates? certificates, IReadOnlyList<Func<HttpContext, RequestDelegate, Task>> gates,
    ILogger log)
{
    public ConnectionDelegate Precede(ConnectionDelegate kestrel) => async connection =>
    {
        if (!await TryServeAsync((NodeConnection)connection))
        {
            await kestrel(connection);
        }
    };

    /// <returns>False if the connection is no direct link. Nothing has been read then.</returns>
    private async Task<bool> TryServeAsync(NodeConnection connection)
    {
        using CancellationTokenSource timeout = TlsListener.BeginHandshakeTimeout(connection);
        try
        {
            byte[] preface = new byte[LinkGreeting.Preface(isEncrypted: false).Length];
            await connection.Socket.PeekAsync(preface.AsMemory(0, 1), timeout.Token);
            if (preface[0] != LinkGreeting.Preface(isEncrypted: false)[0])
            {
                return false;
            }

            await connection.Socket.ReadExactlyAsync(preface, timeout.Token);
            if (certificates is not null && LinkGreeting.Preface(isEncrypted: true).SequenceEqual(preface))
            {
                await using SslStream tls = new(connection.Socket);
                await tls.AuthenticateAsServerAsync(TlsListener.ForNodes(certificates), timeout.Token);
                await AdmitAsync(connection, tls, timeout.Token);
            }
            else if (certificates is null or { AllowsClearText: true }
                && LinkGreeting.Preface(isEncrypted: false).SequenceEqual(preface))
            {
                await AdmitAsync(connection, connection.Socket, timeout.Token);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or AuthenticationException)
        {
            // The caller reports why it has no link.
        }

        return true;
    }

    private async Task AdmitAsync(NodeConnection connection, Stream stream, CancellationToken token)
    {
        LinkGreeting peer = await LinkGreeting.ReadAsync(stream, token);
        if (peer.Cluster != links.Cluster)
        {
            return;
        }

        DefaultHttpContext call = new();
        call.Features.Set<IHttpRequestLifetimeFeature>(new Lifetime(connection));
        call.Request.Path = $"/{PeerMethods.Service}/{nameof(PeerMethods.Exchange)}";
        call.Request.Headers[RunHeader.Name] = peer.Run.ToString(CultureInfo.InvariantCulture);
        RequestDelegate serve = _ => ExchangeAsync(connection, stream, peer.Node, token);
        await gates.Reverse().Aggregate(serve, static (next, gate) => context => gate(context, next))(call);
    }

    private async Task ExchangeAsync(NodeConnection connection, Stream stream, ulong peer, CancellationToken token)
    {
        await using CancellationTokenRegistration stopping = connection.Features
            .GetRequiredFeature<IConnectionLifetimeNotificationFeature>().ConnectionClosedRequested
            .Register(connection.Abort);
        await links.Greeting.WriteAsync(stream, token);
        try
        {
            await links.ServeAsync(
                DirectMessages.Open(peer, connection.Loop, connection.Socket, stream, links.Retained),
                static () => Task.CompletedTask, CancellationToken.None);
        }
        catch (FrameException e)
        {
            log.PeerStreamRefused(peer, e.Message);
        }
    }

    private sealed class Lifetime(ConnectionContext connection) : IHttpRequestLifetimeFeature
    {
        public CancellationToken RequestAborted { get; set; }

        public void Abort() => connection.Abort();
    }
}
