using System.Net;
using System.Net.Sockets;

namespace DynaCluster.Router.Requests;

/// <summary>How a node connects to the servers of identity providers.</summary>
public sealed record ProviderNetwork(
    Func<string, CancellationToken, Task<IPAddress[]>> ResolveAsync,
    Func<IPAddress[], int, CancellationToken, Task<Stream>> ConnectAsync)
{
    public static ProviderNetwork Sockets { get; } = new(Dns.GetHostAddressesAsync, OpenAsync);

    private static async Task<Stream> OpenAsync(IPAddress[] addresses, int port, CancellationToken token)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, port, token);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
