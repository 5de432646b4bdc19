using System.Buffers.Text;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace DynaCluster.Bench.Capacity;

/// <summary>One HTTP/1.1 connection that sends prepared requests and discards the responses, at as little cost as
/// possible, because the load shares its processors with the servers.</summary>
internal sealed class HttpConnection(Uri server) : IDisposable
{
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly byte[] _buffer = new byte[64 * 1024];
    private Range _body;

    /// <summary>The body of the last response, if it was short.</summary>
    public string Body => Encoding.UTF8.GetString(_buffer.AsSpan(_body));

    public static byte[] Request(string operation, string body) => Encoding.UTF8.GetBytes(
        $"POST / HTTP/1.1\r\nHost: localhost\r\nX-Amz-Target: DynamoDB_20120810.{operation}\r\n"
        + $"Content-Type: application/x-amz-json-1.0\r\nContent-Length: {body.Length}\r\n\r\n{body}");

    public HttpConnection Open()
    {
        _socket.Connect(IPAddress.Parse(server.Host), server.Port);
        return this;
    }

    /// <returns>The HTTP status.</returns>
    public async ValueTask<int> CallAsync(byte[] request)
    {
        await _socket.SendAsync(request);
        (int status, int left) = ReadHead(await _socket.ReceiveAsync(_buffer.AsMemory()));
        while (left > 0)
        {
            left -= await _socket.ReceiveAsync(_buffer.AsMemory()) is > 0 and var read
                ? read
                : throw new EndOfStreamException();
        }

        return status;
    }

    /// <summary>For a small response, without the thread pool.</summary>
    public int Call(byte[] request)
    {
        _socket.Send(request);
        return ReadHead(_socket.Receive(_buffer)) is (var status, 0) ? status : throw new EndOfStreamException();
    }

    public void Dispose() => _socket.Dispose();

    /// <summary>The server sends the head of a response in one piece.</summary>
    private (int Status, int Left) ReadHead(int count)
    {
        ReadOnlySpan<byte> text = _buffer.AsSpan(0, count), name = "Content-Length: "u8;
        int end = text.IndexOf("\r\n\r\n"u8);
        _body = (end + 4)..count;
        return end > 0
            && Utf8Parser.TryParse(text["HTTP/1.1 ".Length..], out int status, out _)
            && Utf8Parser.TryParse(text[(text.IndexOf(name) + name.Length)..], out int length, out _)
            ? (status, end + 4 + length - count)
            : throw new EndOfStreamException();
    }
}
