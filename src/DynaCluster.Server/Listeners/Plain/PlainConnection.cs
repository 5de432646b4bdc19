using System.Buffers;
using System.Net;
using System.Runtime.CompilerServices;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Router.Http;
using DynaCluster.Router.Requests;
using DynaCluster.Server.Listeners.Loops;
using Microsoft.AspNetCore.Connections;

namespace DynaCluster.Server.Listeners.Plain;

/// <summary>
/// Reads a connection's requests and writes their responses, one at a time, for as long as they are plain. It is also
/// the view of the current request. It keeps the limits and timeouts of Kestrel's connections (hazard L2).
/// </summary>
internal sealed class PlainConnection : PlainRequest, IDisposable
{
    private const int InputBytes = 4096;

    /// <summary>How long the part of a rejected body is read that exceeds the largest valid one.</summary>
    private static readonly TimeSpan s_drainDuration = TimeSpan.FromSeconds(5);

    private readonly LoopConnection _connection;
    private readonly PlainService _service;
    private readonly ClientTimeouts _timeouts;
    private readonly PlainHead _head = new();
    private readonly MemoryShare _headMemory;
    private readonly IPAddress? _peer;
    private byte[] _input = ArrayPool<byte>.Shared.Rent(InputBytes);

    /// <summary>The received bytes that have not been consumed.</summary>
    private (int Start, int End) _unread;

    private long _bodyLeft;
    private bool _hasResponded;
    private bool _closes;

    public PlainConnection(LoopConnection connection, PlainService service)
    {
        (_connection, _service, _headMemory) = (connection, service, new MemoryShare(service.Memory));
        _timeouts = new ClientTimeouts(connection, service.Time, service.Memory);
        _peer = (connection.RemoteEndPoint as IPEndPoint)?.Address;
        IsRelayed = connection.Features.Get<RelayedCaller>() is not null;
        IsFromTrustedProxy = !IsRelayed && ProxyChain.IsProxy(service.Proxies, _peer);
    }

    public override IPAddress? Source
        => IsFromTrustedProxy ? ProxyChain.SourceOf(_service.Proxies, _peer, FindText(ProxyChain.Header)) : _peer;

    public override IPAddress? LocalAddress => (_connection.LocalEndPoint as IPEndPoint)?.Address;

    public override bool IsSecure => _connection.IsEncrypted || IsFromTrustedProxy;

    public override bool IsFromTrustedProxy { get; }

    public override bool IsRelayed { get; }

    public override CancellationToken Left => _timeouts.Left;

    public override string Host => _head.Host;

    public override long ContentLength => _head.ContentLength;

    private TimeProvider Time => _service.Time;

    private Memory<byte> Unread => _input.AsMemory(_unread.Start.._unread.End);

    public override ReadOnlyMemory<char>? Find(string header) => _head.Find(header);

    /// <returns>True if the connection has a request that is not plain. Its input then begins with that request.
    /// </returns>
    public async Task<bool> RunAsync()
    {
        Receive(_connection.TakeBuffered());
        try
        {
            while (!_closes && (!Unread.IsEmpty || EndIdle(await BeginIdleAsync())))
            {
                _head.Reset();
                HeadState state = _head.Parse(Unread);
                state = state == HeadState.Incomplete ? await CompleteHeadAsync() : state;
                if (state == HeadState.Incomplete)
                {
                    break;
                }

                if (state == HeadState.Other || !_service.Takes(this))
                {
                    _connection.Replay(Unread.ToArray());
                    return true;
                }

                await ServeAsync();
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            NoteEnd(e is ConnectionResetException ? "connection_reset" : e is IOException ? "io_error" : null);
        }

        _connection.AddMetricTag("network.protocol.name", "http");
        _connection.AddMetricTag("network.protocol.version", "1.1");
        return false;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public override async ValueTask ReadBodyAsync(Memory<byte> body)
    {
        body = body[TakeBody(body.Span)..];
        for (long begun = body.IsEmpty ? 0 : _timeouts.Now; !body.IsEmpty;)
        {
            // A read that exactly fills its buffer must be followed by another, so a short rest uses the input.
            bool isDirect = body.Length >= _input.Length;
            int count = await ReceiveBodyAsync(isDirect ? body : _input, begun, TimeSpan.MaxValue);
            (_unread, _bodyLeft) = isDirect ? (default, _bodyLeft - count) : ((0, count), _bodyLeft);
            body = body[(isDirect ? count : TakeBody(body.Span))..];
        }
    }

    public override async ValueTask SkipBodyAsync()
    {
        _bodyLeft -= Math.Min(_bodyLeft, Unread.Length);
        TimeSpan allowed = TimeSpan.MaxValue;
        for (long begun = _timeouts.Now; _bodyLeft > 0;)
        {
            if (allowed == TimeSpan.MaxValue && ContentLength - _bodyLeft > Limits.RequestBodyBytesMax)
            {
                allowed = Time.GetElapsedTime(begun, _timeouts.Now) + s_drainDuration;
            }

            _bodyLeft -= await ReceiveBodyAsync(_input, begun, allowed);
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public override async ValueTask SendAsync(PlainResponse response)
    {
        if (_hasResponded)
        {
            Abort();
            return;
        }

        _hasResponded = true;
        _closes |= _bodyLeft > 0 || _timeouts.IsClosing || _service.IsClosing;

        // One write makes as few TLS records and system calls as possible.
        int length = response.Body.Length;
        ReadOnlyMemory<byte> first =
            response.Body[..Math.Min(length, Limits.KeptBufferBytesMax - ResponseHead.BytesMax)];
        byte[] output = ArrayPool<byte>.Shared.Rent(ResponseHead.BytesMax + first.Length);
        int headLength = ResponseHead.Write(output, response, Id, _closes, Time);
        first.CopyTo(output.AsMemory(headLength));
        CancellationToken token = response.Status == StatusCodes.Status408RequestTimeout
            ? _timeouts.BeginIdle(ClientTimeouts.AllowedFor(0)) // the request's token is cancelled
            : _timeouts.Begin(_timeouts.Now, AllowedFor(length, length), length);
        try
        {
            await _connection.Stream.WriteAsync(output.AsMemory(0, headLength + first.Length), token);
            if (first.Length < response.Body.Length)
            {
                await _connection.Stream.WriteAsync(response.Body[first.Length..], token);
            }
        }
        catch (OperationCanceledException)
        {
            NoteEnd("min_response_data_rate");
            throw new IOException("The client receives too slowly.");
        }
        finally
        {
            _timeouts.End();
            ArrayPool<byte>.Shared.Return(output); // no write refers to it any more (hazard L3)
        }
    }

    public override void Abort()
    {
        _closes = true;
        NoteEnd("aborted_by_app");
        _connection.Abort();
    }

    public void Dispose()
    {
        _timeouts.Dispose();
        ArrayPool<byte>.Shared.Return(_input);
        _input = [];
        _headMemory.Clear();
    }

    /// <summary>A long body holds memory, and so has a limit of its own.</summary>
    private static TimeSpan AllowedFor(long bytes, long bodyLength)
        => ClientTimeouts.AllowedFor(bytes) is var allowed
            && (allowed < Limits.HttpBodyDuration || bodyLength <= Limits.KeptBufferBytesMax)
            ? allowed
            : Limits.HttpBodyDuration;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask ServeAsync()
    {
        _unread.Start += _head.Length;
        (_bodyLeft, _hasResponded, _closes) = (_head.ContentLength, false, _head.Closes);
        bool isSmall = InlineRequests.IsSmall(_bodyLeft, this[InlineRequests.TargetHeader]);
        _connection.Socket.RunsInline &= isSmall; // its body must not resume a large request on the loop
        if (!isSmall && SocketThreads.IsCurrent)
        {
            await Task.Yield();
        }

        long begun = InlineRequests.BeginRun();
        ValueTask running = _service.HandleAsync(this);
        InlineRequests.NoteRun(_connection.Socket, isSmall, running.IsCompleted, begun);
        await running;
    }

    private ValueTask<int> BeginIdleAsync()
    {
        _unread = default;
        if (_input.Length > InputBytes)
        {
            MoveInput(InputBytes);
            _headMemory.Clear();
        }

        return _connection.Stream.ReadAsync(_input, _timeouts.BeginIdle(_service.IdleTimeout));
    }

    /// <returns>False if the client has ended its input.</returns>
    private bool EndIdle(int received)
    {
        _unread.End = received;
        _timeouts.End();
        return received > 0;
    }

    /// <returns><see cref="HeadState.Incomplete"/> if the time for the head has passed.</returns>
    private async Task<HeadState> CompleteHeadAsync()
    {
        HeadState state = HeadState.Incomplete;
        CancellationToken token = _timeouts.Begin(_timeouts.Now, HttpHost.HttpHeadersDuration);
        try
        {
            while (state == HeadState.Incomplete)
            {
                if (_unread.End == _input.Length)
                {
                    GrowInput(Math.Max(InputBytes, 2 * Unread.Length));
                }

                int count = await _connection.Stream.ReadAsync(_input.AsMemory(_unread.End), token);
                _unread.End += count;
                state = count == 0 ? HeadState.Other : _head.Parse(Unread);
            }
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            NoteEnd("request_headers_timeout");
            await _connection.Stream.WriteAsync(
                ResponseHead.OfTimeout(Time), _timeouts.BeginIdle(ClientTimeouts.AllowedFor(0)));
        }

        _timeouts.End();
        return state;
    }

    /// <param name="begun">When the reading of the body began.</param>
    /// <param name="allowedMax">A further limit of the time since then.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReceiveBodyAsync(Memory<byte> buffer, long begun, TimeSpan allowedMax)
    {
        TimeSpan allowed = AllowedFor(ContentLength - _bodyLeft, ContentLength);
        CancellationToken token = _timeouts.Begin(
            begun, allowed < allowedMax ? allowed : allowedMax, ContentLength - _bodyLeft);
        try
        {
            return await _connection.Stream.ReadAsync(buffer, token) is > 0 and var count
                ? count
                : throw new EndOfStreamException();
        }
        catch (EndOfStreamException)
        {
            NoteEnd("unexpected_end_of_request_content");
            throw;
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested && allowed != Limits.HttpBodyDuration)
        {
            NoteEnd("min_request_body_data_rate");
            throw new BadHttpRequestException("The client sends too slowly.", StatusCodes.Status408RequestTimeout);
        }
        finally
        {
            _timeouts.End();
        }
    }

    /// <summary>Consumes as much of the body as has been received.</summary>
    private int TakeBody(Span<byte> body)
    {
        int count = Math.Min(body.Length, Unread.Length);
        Unread.Span[..count].CopyTo(body);
        _unread.Start += count;
        _bodyLeft -= count;
        return count;
    }

    private void Receive(byte[] buffered)
    {
        if (buffered.Length > _input.Length)
        {
            MoveInput(buffered.Length);
        }

        buffered.CopyTo(_input, 0);
        _unread = (0, buffered.Length);
    }

    /// <summary>Makes room for a long head, which is also kept as text.</summary>
    /// <exception cref="IOException">There is no memory for it.</exception>
    private void GrowInput(int bytes)
    {
        long more = (3L * bytes) - _headMemory.Bytes;
        if (bytes > Limits.UncountedBytesMax && more > 0 && !_headMemory.TryTake(more))
        {
            throw new IOException("There is no memory for a long head.");
        }

        MoveInput(bytes);
    }

    /// <summary>Moves the unread bytes to the start of a new buffer.</summary>
    private void MoveInput(int bytes)
    {
        byte[] input = ArrayPool<byte>.Shared.Rent(bytes);
        Unread.CopyTo(input);
        ArrayPool<byte>.Shared.Return(_input);
        (_input, _unread) = (input, (0, _unread.End - _unread.Start));
    }

    /// <param name="reason">Kestrel's name for it; null for an end that is no error.</param>
    private void NoteEnd(string? reason)
    {
        if (reason is not null)
        {
            _connection.AddMetricTag("error.type", reason);
        }
    }
}
