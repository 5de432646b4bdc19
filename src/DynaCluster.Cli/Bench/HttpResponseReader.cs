using System.Buffers.Text;
using System.Text;

namespace DynaCluster.Cli.Bench;

/// <summary>Reads HTTP/1.1 responses into a buffer that is reused. Requests are not pipelined, so nothing follows a
/// response.</summary>
internal sealed class HttpResponseReader
{
    /// <summary>Above the JSON of the API's largest response, which has 16 MB of items.</summary>
    private const int BytesMax = 32 * 1024 * 1024;

    private const int LineBytesMax = 16 * 1024;

    private byte[] _buffer = new byte[8 * 1024];
    private int _received;
    private int _position;
    private Range _body;

    public int Status { get; private set; }

    /// <summary>The server accepts no further request on this connection.</summary>
    public bool EndsConnection { get; private set; }

    /// <summary>The status line and the headers.</summary>
    public ReadOnlySpan<byte> Head => _buffer.AsSpan(.._body.Start);

    public ReadOnlySpan<byte> Body => _buffer.AsSpan(_body);

    /// <exception cref="IOException">The response is incomplete, malformed or too large.</exception>
    public void Read(Stream stream)
    {
        (_received, _position, _body) = (0, 0, default);
        ReadOnlySpan<byte> line = ReadLine(stream);
        Status = line.StartsWith("HTTP/1."u8) && line.Length >= 12 ? NumberOf(line[9..12], 'D') : throw Malformed();
        EndsConnection = line[7] == '0';
        (int? length, bool isChunked) = (null, false);
        while ((line = ReadLine(stream)).Length > 0)
        {
            int colon = line.IndexOf((byte)':');
            ReadOnlySpan<byte> name = line[..Math.Max(0, colon)], value = line[(colon + 1)..].Trim(" \t"u8);
            length = Ascii.EqualsIgnoreCase(name, "Content-Length"u8) ? NumberOf(value, 'D') : length;
            isChunked |= Ascii.EqualsIgnoreCase(name, "Transfer-Encoding"u8);
            EndsConnection |= Ascii.EqualsIgnoreCase(name, "Connection"u8) && Ascii.EqualsIgnoreCase(value, "close"u8);
        }

        _body = isChunked ? ReadChunks(stream) : length is { } count ? ReadBytes(stream, count) : ReadToEnd(stream);
    }

    private static IOException Malformed() => new("The response is not valid HTTP/1.1");

    private static int NumberOf(ReadOnlySpan<byte> text, char format)
        => Utf8Parser.TryParse(text, out int number, out _, format) && number is >= 0 and <= BytesMax
            ? number
            : throw Malformed();

    /// <summary>Moves the chunks together, over the lines between them.</summary>
    private Range ReadChunks(Stream stream)
    {
        (int start, int end) = (_position, _position);
        for (int count; (count = NumberOf(ReadLine(stream), 'X')) > 0; end += count)
        {
            Range chunk = ReadBytes(stream, count);
            _buffer.AsSpan(chunk).CopyTo(_buffer.AsSpan(end));
            ReadLine(stream);
        }

        while (ReadLine(stream).Length > 0)
        {
            // Trailers are not used.
        }

        return start..end;
    }

    private Range ReadToEnd(Stream stream)
    {
        while (TryReceive(stream))
        {
            // The end of the connection is the end of the body.
        }

        EndsConnection = true;
        return _position.._received;
    }

    private Range ReadBytes(Stream stream, int count)
    {
        while (_received - _position < count)
        {
            Receive(stream);
        }

        _position += count;
        return (_position - count).._position;
    }

    private ReadOnlySpan<byte> ReadLine(Stream stream)
    {
        int length;
        while ((length = _buffer.AsSpan(_position.._received).IndexOf("\r\n"u8)) < 0)
        {
            Receive(_received - _position < LineBytesMax ? stream : throw Malformed());
        }

        _position += length + 2;
        return _buffer.AsSpan(_position - length - 2, length);
    }

    private void Receive(Stream stream)
    {
        if (!TryReceive(stream))
        {
            throw new IOException("The server closed the connection");
        }
    }

    private bool TryReceive(Stream stream)
    {
        if (_received == _buffer.Length)
        {
            Array.Resize(
                ref _buffer, _received < BytesMax ? 2 * _received : throw new IOException("The response is too large"));
        }

        int count = stream.Read(_buffer, _received, _buffer.Length - _received);
        _received += count;
        return count > 0;
    }
}
