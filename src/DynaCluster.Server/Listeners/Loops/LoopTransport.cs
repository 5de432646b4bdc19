using System.Globalization;
using System.Net;
using System.Net.Sockets;
using DynaCluster.Server.Logging;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace DynaCluster.Server.Listeners.Loops;

/// <summary>Gives Kestrel <see cref="LoopConnection"/>s in place of its own socket connections.</summary>
internal sealed class LoopTransport(ILogger log) : IConnectionListenerFactory
{
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        try
        {
            Socket socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
            socket.Listen();
            return new(new Listener(socket, log));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new AddressInUseException(e.Message, e);
        }
    }

    private sealed class Listener(Socket socket, ILogger log) : IConnectionListener
    {
        private long _accepted;

        public EndPoint EndPoint { get; } = socket.LocalEndPoint!; // the socket is bound

        /// <returns>Null when the listener has been closed.</returns>
        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (true)
            {
                Socket? client = null;
                try
                {
                    client = await socket.AcceptAsync(cancellationToken);
                    return new LoopConnection(client, (++_accepted).ToString(CultureInfo.InvariantCulture));
                }
                catch (Exception e) when (e is ObjectDisposedException
                    or SocketException { SocketErrorCode: SocketError.OperationAborted })
                {
                    return null;
                }
                catch (Exception e) when (e is SocketException or IOException)
                {
                    log.ClientDropped(source: null, e.Message); // the client left, or system resources ran out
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
}
