using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using DynaCluster.Consensus.Loops;
using DynaCluster.Model;
using Grpc.Core;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// Reads and writes the messages of a direct link. A message is its length (u32, little endian) and its frames. An end
/// that has nothing to say sends empty messages as pings, and closes the link if the other stays silent (hazard L8).
/// Disposing ends a pending read or write, so these need no cancellation.
/// </summary>
internal sealed class DirectMessages : IAsyncStreamReader<FrameBatch>, IAsyncStreamWriter<FrameBatch>, IDisposable
{
    private const int LengthBytes = sizeof(uint);

    /// <summary>The content of a full TLS record. The rest of a longer message is not copied.</summary>
    private const int BufferBytes = 16 * 1024;

    /// <summary>Silence is counted in ticks, so that a pause of this process is not blamed on the peer.</summary>
    private static readonly TimeSpan s_tick = Limits.LinkPingDelay / 4;

    private readonly byte[] _input = new byte[BufferBytes];
    private readonly SemaphoreSlim _writing = new(1);
    private readonly LoopStream _socket;
    private readonly Stream _stream;
    private readonly RetainedBytes? _retained;
    private readonly ITimer _ticks;
    private (int Start, int End) _unread;
    private int _ticksSinceRead;
    private int _ticksSinceWrite;

    private DirectMessages(LoopStream socket, Stream stream, RetainedBytes? retained)
    {
        (_socket, _stream, _retained) = (socket, stream, retained);
        _ticks = TimeProvider.System.CreateTimer(_ => Tick(), null, s_tick, s_tick);
    }

    public FrameBatch Current { get; private set; } = null!; // read only after MoveNext

    WriteOptions? IAsyncStreamWriter<FrameBatch>.WriteOptions { get => null; set => throw new NotSupportedException(); }

    private static TimeSpan SilenceMax => Limits.LinkPingDelay + Limits.LinkPingDuration;

    private bool IsPeerSilent => Volatile.Read(ref _ticksSinceRead) * s_tick >= SilenceMax;

    /// <param name="stream">The socket, or TLS on it. The connection owns both.</param>
    /// <param name="retained">Counts the received batches for as long as they are in use.</param>
    public static PeerConnection Open(
        ulong peer, RaftLoop loop, LoopStream socket, Stream stream, RetainedBytes? retained)
    {
        socket.ContinueOn(loop.Links); // only now, because a handshake would delay the other links
        DirectMessages messages = new(socket, stream, retained);
        return new PeerConnection(peer, messages, messages, messages.Dispose) { Loop = loop };
    }

    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        uint length = 0;
        while (length == 0)
        {
            while (_unread.End - _unread.Start < LengthBytes)
            {
                _input.AsSpan(_unread.Start.._unread.End).CopyTo(_input);
                int kept = _unread.End - _unread.Start;
                _unread = (0, kept + await ReadAsync(_input.AsMemory(kept)));
            }

            length = BinaryPrimitives.ReadUInt32LittleEndian(_input.AsSpan(_unread.Start));
            _unread.Start += LengthBytes;
        }

        FrameBatch batch = length <= Limits.FrameBytesMax
            ? new((int)length, _retained)
            : throw FrameException.Damaged($"its message declares {length} bytes");
        try
        {
            int filled = Math.Min((int)length, _unread.End - _unread.Start);
            _input.AsSpan(_unread.Start, filled).CopyTo(batch.Add((int)length));
            for (_unread.Start += filled; filled < length;)
            {
                filled += await ReadAsync(batch.Memory[filled..]);
            }
        }
        catch
        {
            batch.Release();
            throw;
        }

        Current = batch;
        return true;
    }

    public Task WriteAsync(FrameBatch message) => SendAsync(message.Memory);

    public Task WriteAsync(FrameBatch message, CancellationToken cancellationToken) => SendAsync(message.Memory);

    public void Dispose()
    {
        _ticks.Dispose();
        _socket.Dispose();
        _stream.Dispose();
    }

    /// <exception cref="IOException">The connection has ended.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReadAsync(Memory<byte> buffer)
    {
        try
        {
            int count = await _stream.ReadAsync(buffer);
            Volatile.Write(ref _ticksSinceRead, 0);
            return count > 0 ? count : throw new IOException("the peer closed the connection");
        }
        catch (OperationCanceledException) when (IsPeerSilent)
        {
            throw new IOException($"the peer has sent nothing for {SilenceMax.TotalSeconds} s");
        }
    }

    private async Task SendAsync(ReadOnlyMemory<byte> frames)
    {
        await _writing.WaitAsync();
        byte[] output = ArrayPool<byte>.Shared.Rent(BufferBytes);
        try
        {
            int first = Math.Min(frames.Length, BufferBytes - LengthBytes);
            BinaryPrimitives.WriteInt32LittleEndian(output, frames.Length);
            frames[..first].CopyTo(output.AsMemory(LengthBytes));
            await _stream.WriteAsync(output.AsMemory(0, LengthBytes + first));
            if (first < frames.Length)
            {
                await _stream.WriteAsync(frames[first..]);
            }

            Volatile.Write(ref _ticksSinceWrite, 0);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(output);
            _writing.Release();
        }
    }

    private void Tick()
    {
        Interlocked.Increment(ref _ticksSinceRead);
        if (IsPeerSilent)
        {
            _socket.Abort();
        }
        else if (Interlocked.Increment(ref _ticksSinceWrite) > 1 && _writing.CurrentCount > 0)
        {
            _ = PingAsync();
        }
    }

    /// <summary>Never faults.</summary>
    private async Task PingAsync()
    {
        try
        {
            await SendAsync(default);
        }
        catch (Exception)
        {
            _socket.Abort(); // the reader reports it
        }
    }
}
