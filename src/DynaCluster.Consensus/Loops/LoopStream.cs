using System.Net.Sockets;
using System.Runtime.CompilerServices;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using Microsoft.AspNetCore.Connections;

namespace DynaCluster.Consensus.Loops;

/// <summary>
/// A non-blocking socket whose events come from a thread with an <see cref="Epoll"/>. It receives only after an event,
/// so a request costs one system call to receive and one to send. One read and one write may be in progress at a time.
/// </summary>
public sealed class LoopStream(Socket socket, Action disposed) : Stream
{
    private readonly AsyncSignal _readable = new();
    private readonly AsyncSignal _writable = new();
    private volatile bool _hasInputEnded;
    private volatile bool _isClosed;

    /// <summary>Whether a read that had to wait continues on the loop's thread instead of the thread pool.</summary>
    public bool RunsInline { get; set; }

    /// <summary>Whether the next read is better continued on a busy thread pool, beside similar ones.</summary>
    public bool SharesWork { get; set; }

    /// <summary>Whether the last small request took long, or there has been none.</summary>
    public bool WasSlow { get; set; } = true;

    /// <summary>Whether the other side has closed its output. Some of that may still be unread.</summary>
    public bool HasInputEnded => _hasInputEnded;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Makes reads and writes that had to wait continue there, instead of on the thread pool.</summary>
    public void ContinueOn(SignalScheduler scheduler) => _readable.Scheduler = _writable.Scheduler = scheduler;

    /// <summary>Handles an event of another node's socket, without running anything on this thread.</summary>
    public void Notify(uint flags)
    {
        if (NoteEvent(flags))
        {
            _readable.Set();
        }
    }

    /// <summary>Handles an event of a client's socket.</summary>
    /// <returns>Whether input was handled inline, on this thread.</returns>
    public bool Notify(uint flags, bool mayRunInline, bool isPoolIdle)
    {
        if (!NoteEvent(flags))
        {
            return false;
        }

        if (mayRunInline && RunsInline && (!SharesWork || isPoolIdle))
        {
            _readable.Set(continuesInline: true);
            return true;
        }

        SocketThreads.Defer(_readable);
        return false;
    }

    /// <exception cref="ConnectionResetException">The client has reset the connection.</exception>
    /// <exception cref="ConnectionAbortedException">The stream is closed.</exception>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        => ReceiveAsync(buffer, SocketFlags.None, cancellationToken);

    /// <summary>Like a read, but leaves the bytes for the next one.</summary>
    public ValueTask<int> PeekAsync(Memory<byte> buffer, CancellationToken token)
        => ReceiveAsync(buffer, SocketFlags.Peek, token);

    /// <summary>If the client has disconnected, this drops the bytes and closes the stream, which the next read
    /// reports. Kestrel would log an exception from here as a server error.</summary>
    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty && !_isClosed)
        {
            buffer = buffer[Send(buffer.Span)..];
            if (!buffer.IsEmpty && !_isClosed)
            {
                await WaitUntilWritableAsync(cancellationToken);
            }
        }
    }

    /// <summary>For a socket that is connecting, this waits until the attempt has ended.</summary>
    internal async ValueTask WaitUntilWritableAsync(CancellationToken token)
    {
        using CancellationTokenRegistration waking = WakeOnCancellation(_writable, token);
        await _writable.WaitAsync();
        token.ThrowIfCancellationRequested();
    }

    /// <summary>Ends the output, and discards input that has already arrived. Closing a socket with unread input would
    /// reset the connection, and the client could lose the last response.</summary>
    public void Finish()
    {
        Span<byte> unread = stackalloc byte[4096];
        try
        {
            socket.Shutdown(SocketShutdown.Send);
            int left = Limits.HttpReceiveBytesMax;
            while (left > 0 && socket.Receive(unread, SocketFlags.None, out _) is > 0 and var count)
            {
                left -= count;
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection has already been reset.
        }

        Dispose();
    }

    /// <summary>Resets the connection, so that the system drops what the client has not received.</summary>
    public void Abort()
    {
        socket.Close(timeout: 0);
        Dispose();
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

    /// <summary>Any thread may call this, also while a read or a write is in progress.</summary>
    protected override void Dispose(bool disposing)
    {
        _isClosed = _hasInputEnded = true;
        disposed();
        socket.Dispose();
        _readable.Set();
        _writable.Set();
        base.Dispose(disposing);
    }

    /// <returns>Whether a read can continue.</returns>
    private bool NoteEvent(uint flags)
    {
        if ((flags & Epoll.Ended) != 0)
        {
            _hasInputEnded = true;
        }

        if ((flags & (Epoll.Writable | Epoll.Ended)) != 0)
        {
            _writable.Set();
        }

        return (flags & (Epoll.Readable | Epoll.Ended)) != 0;
    }

    private static CancellationTokenRegistration WakeOnCancellation(AsyncSignal signal, CancellationToken token)
        => token.UnsafeRegister(static signal => ((AsyncSignal)signal!).Set(), signal); // the state is never null

    /// <param name="buffer">If it is empty, this only waits until there may be something to read.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReceiveAsync(Memory<byte> buffer, SocketFlags flags, CancellationToken token)
    {
        while (true)
        {
            ValueTask readable = _readable.WaitAsync();
            using (readable.IsCompleted ? default : WakeOnCancellation(_readable, token))
            {
                await readable;
            }

            if (token.IsCancellationRequested || buffer.IsEmpty)
            {
                _readable.Set();
                token.ThrowIfCancellationRequested();
                return 0;
            }

            int? count = Receive(buffer.Span, flags);
            if (count == buffer.Length || _hasInputEnded)
            {
                _readable.Set(); // epoll does not report data that has already arrived
            }

            if (count == buffer.Length && SocketThreads.IsCurrent)
            {
                await Task.Yield(); // a client that keeps sending must not block the loop
            }

            if (count is { } received)
            {
                return received;
            }
        }
    }

    /// <returns>Null if nothing has arrived.</returns>
    private int? Receive(Span<byte> buffer, SocketFlags flags)
    {
        try
        {
            int count = socket.Receive(buffer, flags, out SocketError error);
            return error == SocketError.Success ? count
                : error == SocketError.WouldBlock ? null
                : throw new ConnectionResetException($"The connection has failed: {error}.");
        }
        catch (ObjectDisposedException)
        {
            _readable.Set();
            throw new ConnectionAbortedException();
        }
    }

    private int Send(ReadOnlySpan<byte> bytes)
    {
        try
        {
            int count = socket.Send(bytes, SocketFlags.None, out SocketError error);
            if (error is not (SocketError.Success or SocketError.WouldBlock))
            {
                Dispose();
            }

            return count;
        }
        catch (ObjectDisposedException)
        {
            _isClosed = true;
            return 0;
        }
    }
}
