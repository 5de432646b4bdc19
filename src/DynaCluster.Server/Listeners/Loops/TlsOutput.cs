using System.Net.Security;

namespace DynaCluster.Server.Listeners.Loops;

/// <summary>Drops what is written after the connection has ended, as the socket's stream does. Kestrel's HTTP/2 still
/// writes then, and would log the exception as a server error.</summary>
internal sealed class TlsOutput(SslStream tls) : Stream
{
    public override bool CanRead => false;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            await tls.WriteAsync(buffer, cancellationToken);
        }
        catch (Exception e) when (e is ObjectDisposedException or IOException)
        {
            // The next read reports the end.
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
        // Nothing is buffered.
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
