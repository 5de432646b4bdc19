using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using DynaCluster.Consensus.Loops;
using DynaCluster.Protocol.Channels;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// Opens one link's connections: direct ones, or gRPC streams if the peer accepts no other (hazard L12). A peer rejects
/// a direct connection by closing it, and the attempt over gRPC then gets the reason. Calls must not overlap.
/// </summary>
internal sealed class DirectPeer(LinkGreeting own, ChannelTls? tls, RaftLoop loop, PeerConnect connectGrpc)
{
    private bool _wasRejected;
    private bool _wasCutShort;

    /// <inheritdoc cref="PeerConnect"/>
    public async Task<PeerConnection> ConnectAsync(NodeAddress address, CancellationToken token)
    {
        if (!_wasRejected && await TryConnectAsync(address, tls, mayFallBack: false, token) is { } first)
        {
            return first;
        }

        PeerConnection stream = await connectGrpc(address, token);
        try
        {
            // The peer may have been starting.
            if (stream.OffersDirectLink && await TryConnectAsync(address, tls, mayFallBack: true, token) is { } second)
            {
                stream.Abort();
                return second;
            }
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            // The stream works, or will report the failure itself.
        }

        // A peer that was paused may have left the attempt little time. Only a second timeout means that it is in vain.
        _wasCutShort = stream.OffersDirectLink && token.IsCancellationRequested && !_wasCutShort;
        if (_wasCutShort)
        {
            stream.Abort();
            token.ThrowIfCancellationRequested();
        }

        return stream;
    }

    /// <param name="mayFallBack">False if a failed handshake may only mean that the peer uses only gRPC.</param>
    /// <returns>Null if the peer was reached, but has not returned the greeting.</returns>
    private async Task<PeerConnection?> TryConnectAsync(
        NodeAddress address, ChannelTls? security, bool mayFallBack, CancellationToken token)
    {
        LoopStream socket = await OpenSocketAsync(address, token);
        Stream stream = socket;
        bool fallsBack = false;
        try
        {
            await socket.WriteAsync(LinkGreeting.Preface(security is not null).ToArray(), token);
            stream = security is null ? socket : await security.ShakeHandsAsync(socket, address.Host, token);
            await own.WriteAsync(stream, token);
            if (await LinkGreeting.ReadAsync(stream, token) is var peer && peer.Cluster == own.Cluster)
            {
                _wasRejected = _wasCutShort = false;
                return DirectMessages.Open(peer.Node, loop, socket, stream, retained: null);
            }
        }
        catch (Exception e) when (e is IOException or AuthenticationException or OperationCanceledException)
        {
            fallsBack = mayFallBack && e is AuthenticationException && security is { FallsBack: true };
        }

        _wasRejected = true;
        await stream.DisposeAsync();
        return fallsBack ? await TryConnectAsync(address, security: null, mayFallBack: false, token) : null;
    }

    private async Task<LoopStream> OpenSocketAsync(NodeAddress address, CancellationToken token)
    {
        SocketException failure = new((int)SocketError.HostNotFound);
        foreach (IPAddress host in IPAddress.TryParse(address.Host, out IPAddress? literal)
            ? [literal]
            : await Dns.GetHostAddressesAsync(address.Host, token).WaitAsync(token))
        {
            try
            {
                return await OpenSocketAsync(new IPEndPoint(host, address.Port), token);
            }
            catch (SocketException e)
            {
                failure = e;
            }
        }

        throw failure;
    }

    /// <summary>After Socket.ConnectAsync, each packet would also wake a thread of .NET.</summary>
    private async Task<LoopStream> OpenSocketAsync(IPEndPoint peer, CancellationToken token)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, Blocking = false };
        IDisposable owner = socket;
        try
        {
            BeginConnect(socket, peer);
            LoopStream stream = loop.Add(socket);
            owner = stream;
            await stream.WaitUntilWritableAsync(token);
            return socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error) is int error and not 0
                ? throw new SocketException(error)
                : stream;
        }
        catch
        {
            owner.Dispose();
            throw;
        }
    }

    private static void BeginConnect(Socket socket, IPEndPoint peer)
    {
        try
        {
            socket.Connect(peer);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            // The socket becomes writable when the attempt has ended.
        }
    }
}
