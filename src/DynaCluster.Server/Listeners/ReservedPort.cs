using System.Net;
using System.Net.Sockets;
using DynaCluster.Consensus.Ports;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// A port that is bound before its listener starts, so that its number can be advertised. No connections are accepted
/// until then.
/// </summary>
public sealed class ReservedPort : IDisposable
{
    private Socket _socket;

    private ReservedPort(Socket socket) => (_socket, EndPoint) = (socket, (IPEndPoint)socket.LocalEndPoint!); // bound

    /// <summary>The bound address, with the actual port if 0 was given.</summary>
    public IPEndPoint EndPoint { get; }

    /// <param name="wanted">The configured port, or 0 for any free port. If null, the default port is used, or any free
    /// port if the default is in use.</param>
    /// <exception cref="StartRefusedException">The port cannot be bound.</exception>
    public static ReservedPort Take(IPAddress address, int? wanted, int byDefault, string option)
    {
        try
        {
            return new ReservedPort(BoundPort.Listen(new IPEndPoint(address, wanted ?? byDefault)));
        }
        catch (SocketException) when (wanted is null)
        {
            return Take(address, 0, byDefault, option);
        }
        catch (SocketException e)
        {
            throw StartRefusedException.CannotStart($"Cannot listen on port {wanted} of {address}: {e.Message}"
                + $"{Environment.NewLine}Stop the process that uses the port, or choose another port with "
                + $"--{option} N (0 selects a free port).");
        }
    }

    /// <summary>Makes a listener accept on this port. The listener closes it.</summary>
    public void GiveTo(WebApplicationBuilder listener) => listener.Services.Configure<SocketTransportOptions>(
        transport => transport.CreateBoundListenSocket = _ => _socket);

    /// <summary>Reserves the port again after its listener has closed it.</summary>
    /// <inheritdoc cref="Take" path="/exception"/>
    public void Renew(string option)
    {
        _socket.Dispose();
        _socket = Take(EndPoint.Address, EndPoint.Port, 0, option)._socket;
    }

    public void Dispose() => _socket.Dispose();
}
