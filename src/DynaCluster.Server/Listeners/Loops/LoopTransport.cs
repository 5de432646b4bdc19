using System.Net;
using System.Net.Sockets;
using DynaCluster.Consensus.Loops;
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
            return new(new LoopListener(
                socket, static (client, id) => new LoopConnection(client, id),
                reason => log.ClientDropped(source: null, reason)));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new AddressInUseException(e.Message, e);
        }
    }
}
