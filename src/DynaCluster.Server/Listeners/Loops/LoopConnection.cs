using System.Buffers;
using System.IO.Pipelines;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using DynaCluster.Consensus.Loops;
using DynaCluster.Consensus.Ports;
using DynaCluster.Model;
using DynaCluster.Server.Logging;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace DynaCluster.Server.Listeners.Loops;

/// <summary>
/// A client's connection, whose pipes read and write a <see cref="LoopStream"/> directly or through TLS. Nothing reads
/// ahead, so a client that half-closes the connection receives all responses.
/// </summary>
internal sealed class LoopConnection : DefaultConnectionContext
{
    /// <summary>A response that fits in one buffer is sent with one call, in as few TLS records as possible.</summary>
    private static readonly StreamPipeWriterOptions s_output = new(minimumBufferSize: Limits.KeptBufferBytesMax);

    private readonly LoopStream _stream;
    private SslStream? _tls;

    /// <inheritdoc cref="SocketLoop.Add" path="/exception"/>
    public LoopConnection(Socket socket, string id)
        : base(id)
    {
        (LocalEndPoint, RemoteEndPoint, socket.NoDelay) = (socket.LocalEndPoint, socket.RemoteEndPoint, true);
        _stream = SocketLoop.Next().Add(socket);
        ConnectionClosed = CancellationToken.None; // the next read detects a disconnected client
        Transport = new Pipes(_stream, _stream);
        Features.Set(_stream);
    }

    public LoopStream Socket => _stream;

    /// <summary>The socket, or TLS on it. Only one of it and the pipes may be in use.</summary>
    public Stream Stream => _tls ?? (Stream)_stream;

    public bool IsEncrypted => _tls is not null;

    /// <summary>Takes the bytes that the input pipe has read ahead, for a reader of <see cref="Stream"/>.</summary>
    public byte[] TakeBuffered()
    {
        if (!Transport.Input.TryRead(out ReadResult read))
        {
            return [];
        }

        byte[] buffered = read.Buffer.ToArray();
        Transport.Input.AdvanceTo(read.Buffer.End);
        return buffered;
    }

    /// <summary>Makes the input pipe begin with bytes that were read from <see cref="Stream"/>.</summary>
    public void Replay(byte[] unread)
        => Transport = new Pipes(new ReplayStream(unread, Stream), _tls is null ? _stream : new TlsOutput(_tls));

    /// <summary>Labels the connection in Kestrel's metrics, unless it already has the label.</summary>
    public void AddMetricTag(string name, string value)
    {
        if (Features.Get<IConnectionMetricsTagsFeature>()?.Tags is { } tags && !tags.Any(tag => tag.Key == name))
        {
            tags.Add(new(name, value));
        }
    }

    /// <summary>Performs a TLS handshake if the client begins with one.</summary>
    /// <param name="optionsFor">Returns the TLS options for the server name that the client requested.</param>
    /// <returns>False if the client has sent nothing in time, or the handshake has failed.</returns>
    public async Task<bool> TryAcceptTlsAsync(
        Func<string, SslServerAuthenticationOptions> optionsFor, HandshakeMetrics metrics, ILogger log)
    {
        using CancellationTokenSource timeout = TlsListener.BeginHandshakeTimeout(this);
        try
        {
            byte[] first = new byte[1];
            if (await _stream.PeekAsync(first, timeout.Token) == 0 || first[0] != TlsListener.HandshakeRecord)
            {
                return true;
            }

            await metrics.RecordAsync(this, () => AuthenticateAsync(optionsFor, timeout.Token));
            return true;
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or AuthenticationException
            or NotSupportedException) // a malformed hello selects no certificate
        {
            string reason = e.GetBaseException().Message;
            log.ClientDropped(RemoteEndPoint, reason);
            return false;
        }
    }

    public override void Abort(ConnectionAbortedException abortReason) => _stream.Abort();

    /// <summary>The pipes are not completed, because that would recycle a buffer which a read may still fill.</summary>
    public override ValueTask DisposeAsync()
    {
        _stream.Finish();
        _tls?.Dispose();
        return base.DisposeAsync();
    }

    private async Task<SslProtocols> AuthenticateAsync(
        Func<string, SslServerAuthenticationOptions> optionsFor, CancellationToken token)
    {
        _tls = new SslStream(_stream);
        await _tls.AuthenticateAsServerAsync(
            (_, hello, _, _) =>
            {
                SslServerAuthenticationOptions options = optionsFor(hello.ServerName);
                options.ApplicationProtocols ??= [SslApplicationProtocol.Http11];
                return new(options);
            },
            state: null, token);
        Features.Set<ITlsHandshakeFeature>(new Handshake(_tls.SslProtocol));
        Transport = new Pipes(_tls, new TlsOutput(_tls));
        return _tls.SslProtocol;
    }

    private sealed class Pipes(Stream input, Stream output) : IDuplexPipe
    {
        public PipeReader Input { get; } = PipeReader.Create(input);

        public PipeWriter Output { get; } = PipeWriter.Create(output, s_output);
    }

#pragma warning disable SYSLIB0058 // the interface requires these obsolete members
    private sealed class Handshake(SslProtocols protocol) : ITlsHandshakeFeature
    {
        public SslProtocols Protocol => protocol;

        public CipherAlgorithmType CipherAlgorithm => throw new NotSupportedException();

        public int CipherStrength => throw new NotSupportedException();

        public HashAlgorithmType HashAlgorithm => throw new NotSupportedException();

        public int HashStrength => throw new NotSupportedException();

        public ExchangeAlgorithmType KeyExchangeAlgorithm => throw new NotSupportedException();

        public int KeyExchangeStrength => throw new NotSupportedException();
    }
#pragma warning restore SYSLIB0058
}
