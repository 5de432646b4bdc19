using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace DynaCluster.Consensus.Loops;

/// <summary>Accepts sockets for Kestrel without making .NET's own threads wait for their events.</summary>
/// <param name="open">Makes a connection from a socket and an id.</param>
/// <param name="dropped">Called with the reason why a socket could not be accepted.</param>
public sealed class LoopListener(Socket socket, Func<Socket, string, ConnectionContext> open, Action<string> dropped)
    : IConnectionListener
{
    private long _accepted;

    public EndPoint EndPoint { get; } = socket.LocalEndPoint!; // the socket is bound

    /// <summary>Creates a listening socket, and reports a port that is in use as Kestrel expects.</summary>
    public static Socket Bind(EndPoint endpoint)
    {
        try
        {
            Socket socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
            socket.Listen();
            return socket;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new AddressInUseException(e.Message, e);
        }
    }

    /// <returns>Null when the listener has been closed.</returns>
    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            Socket? client = null;
            try
            {
                client = await socket.AcceptAsync(cancellationToken);
                return open(client, (++_accepted).ToString(CultureInfo.InvariantCulture));
            }
            catch (Exception e) when (e is ObjectDisposedException
                or SocketException { SocketErrorCode: SocketError.OperationAborted })
            {
                return null;
            }
            catch (Exception e) when (e is SocketException or IOException)
            {
                dropped(e.Message); // the client left, or system resources ran out
                client?.Dispose();
            }
        }
    }

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => DisposeAsync();

    public ValueTask DisposeAsync()
    {
        socket.Dispose();
        return ValueTask.CompletedTask;
    }
}
