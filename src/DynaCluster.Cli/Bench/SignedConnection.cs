using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;

namespace DynaCluster.Cli.Bench;

/// <summary>
/// One HTTP/1.1 connection to a DynamoDB endpoint, for one thread. A call signs the request, sends it in one write and
/// blocks until the response is complete. It allocates nothing, so the generator has no pauses of its own.
/// </summary>
internal sealed class SignedConnection : IDisposable
{
    /// <summary>Leaves room for a session token.</summary>
    private const int HeadBytesMax = 16 * 1024;

    private const int HexBytes = 2 * SHA256.HashSizeInBytes;

    private readonly SigningKeys _keys;
    private readonly byte[] _host;
    private readonly byte[] _request;
    private readonly HttpResponseReader _response = new();
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly CancellationToken _token;
    private readonly CancellationTokenRegistration _abort;
    private (byte[]? Key, IncrementalHash? Hmac) _signer;
    private volatile Stream? _stream;

    /// <param name="number">Connections take the endpoints in turn.</param>
    /// <param name="token">Aborts a call that is waiting.</param>
    public SignedConnection(SigningKeys keys, int number, int bodyBytesMax, CancellationToken token)
    {
        (_keys, _token) = (keys, token);
        Endpoint = keys.Target.Endpoints[number % keys.Target.Endpoints.Count];
        _host = Encoding.UTF8.GetBytes(Endpoint.Authority);
        _request = new byte[HeadBytesMax + bodyBytesMax];
        _abort = token.Register(() => _stream?.Dispose());
    }

    public Uri Endpoint { get; }

    /// <summary>The caller writes the next request's JSON here. A call leaves it unchanged.</summary>
    public Span<byte> Body => _request.AsSpan(HeadBytesMax);

    /// <summary>The body of the last response.</summary>
    public ReadOnlySpan<byte> Response => _response.Body;

    /// <summary>Connects, unless the connection is open.</summary>
    /// <returns>Null, or why that failed.</returns>
    public CallFailure? Open()
    {
        try
        {
            _stream ??= _keys.Target.Transport(Endpoint, _keys.Target.Trusted, _token);
            return null;
        }
        catch (IOException e)
        {
            return CallFailure.OfConnection(Endpoint, e, wasSent: false);
        }
        finally
        {
            _token.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Sends the first bytes of <see cref="Body"/> once. After a failure, the next call reconnects.</summary>
    /// <returns>Null if the response has the status 200.</returns>
    public CallFailure? Call(ReadOnlySpan<byte> operation, int length)
    {
        if (Open() is { } unreachable)
        {
            return unreachable;
        }

        int head = WriteHead(operation, length);
        Stream stream = _stream!; // just opened
        try
        {
            stream.Write(_request, HeadBytesMax - head, head + length);
            _response.Read(stream);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            Close();
            _token.ThrowIfCancellationRequested();
            return CallFailure.OfConnection(Endpoint, e, wasSent: true);
        }

        if (_response.EndsConnection)
        {
            Close();
        }

        return _response.Status == 200 ? null : CallFailure.OfResponse(_response.Status, Response);
    }

    public void Dispose()
    {
        _abort.Dispose();
        Close();
        _hash.Dispose();
        _signer.Hmac?.Dispose();
    }

    private static void TakeHex(IncrementalHash hash, Span<byte> hex)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        hash.GetHashAndReset(digest);
        Convert.TryToHexStringLower(digest, hex, out _);
    }

    private void Close()
    {
        _stream?.Dispose();
        _stream = null;
    }

    /// <returns>The length of the head, which ends where the body begins.</returns>
    private int WriteHead(ReadOnlySpan<byte> operation, int length)
    {
        SigningKey key = _keys.Current();
        if (_signer.Key != key.Key)
        {
            _signer.Hmac?.Dispose();
            _signer = (key.Key, IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key.Key));
        }

        Span<byte> text = _request.AsSpan(0, HeadBytesMax), hex = stackalloc byte[HexBytes];
        _hash.AppendData(Body[..length]);
        TakeHex(_hash, hex);
        bool fits = Utf8.TryWrite(
            text,
            $"POST\n/\n\nhost:{_host.AsSpan()}\n{key.CanonicalHeaders.AsSpan()}"
            + $"x-amz-target:DynamoDB_20120810.{operation}\n\n{key.Names.AsSpan()}\n{hex}",
            out int written);
        _hash.AppendData(text[..written]);
        TakeHex(_hash, hex);
        _signer.Hmac!.AppendData(key.Preamble); // set with its key
        _signer.Hmac.AppendData(hex);
        TakeHex(_signer.Hmac, hex);
        fits &= Utf8.TryWrite(
            text,
            $"POST / HTTP/1.1\r\nHost: {_host.AsSpan()}\r\nContent-Type: application/x-amz-json-1.0\r\n"
            + $"Content-Length: {length}\r\nX-Amz-Target: DynamoDB_20120810.{operation}\r\n{key.Headers.AsSpan()}"
            + $"Authorization: {key.Authorization.AsSpan()}{hex}\r\n\r\n",
            out written);
        text[..written].CopyTo(text[^written..]);
        return fits ? written : throw new CliException("The credentials are too long for a request. Check them.");
    }
}
