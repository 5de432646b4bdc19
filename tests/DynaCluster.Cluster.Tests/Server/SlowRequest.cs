using System.Net.Sockets;
using System.Text;

namespace DynaCluster.Cluster.Tests.Server;

/// <summary>A ListTables whose body is sent when the test says so.</summary>
internal sealed class SlowRequest : IDisposable
{
    private readonly TcpClient _connection = new();

    /// <summary>Completes when the server waits for the body: it has begun the request.</summary>
    public static async Task<SlowRequest> BeginAsync(string endpoint, CancellationToken token)
    {
        Uri server = new(endpoint);
        SlowRequest request = new();
        await request._connection.ConnectAsync(server.Host, server.Port, token);
        await request.SendAsync(
            $"POST / HTTP/1.1\r\nHost: {server.Authority}\r\nX-Amz-Target: DynamoDB_20120810.ListTables\r\n"
            + "Content-Type: application/x-amz-json-1.0\r\nContent-Length: 2\r\nExpect: 100-continue\r\n\r\n",
            token);
        Assert.StartsWith("HTTP/1.1 100 ", await request.ReceiveAsync(token), StringComparison.Ordinal);
        return request;
    }

    /// <returns>The answer's beginning.</returns>
    public async Task<string> EndAsync(CancellationToken token)
    {
        await SendAsync("{}", token);
        return await ReceiveAsync(token);
    }

    public void Dispose() => _connection.Dispose();

    private ValueTask SendAsync(string text, CancellationToken token)
        => _connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes(text), token);

    private async Task<string> ReceiveAsync(CancellationToken token)
    {
        byte[] buffer = new byte[4096];
        return Encoding.ASCII.GetString(buffer, 0, await _connection.GetStream().ReadAsync(buffer, token));
    }
}
