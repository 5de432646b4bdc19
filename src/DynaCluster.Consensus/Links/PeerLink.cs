using DynaCluster.Model;
using DynaCluster.Model.Flows;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// The link to the node at one address. One async task connects, exchanges frames until the connection ends, and
/// reconnects. It awaits a connection's sender and receiver before opening the next, so at most one of each is running.
/// No state is kept from a failed attempt.
/// </summary>
internal sealed class PeerLink : IAsyncDisposable
{
    private readonly NodeAddress _address;
    private readonly Backoff _backoff;
    private readonly PeerConnect _connect;
    private readonly Lock _gate = new();
    private readonly PendingCalls _pending;
    private readonly LinkScope _scope;
    private readonly CancellationTokenSource _stopping = new();

    private bool _peerResponded;
    private bool _connected;
    private volatile OutgoingFrames? _outgoing;
    private TaskCompletionSource? _pausing;
    private long _retryAt = long.MinValue;
    private Task _running = Task.CompletedTask;

    public PeerLink(LinkScope scope, NodeAddress address, PeerConnect connect, Random random)
    {
        _backoff = new Backoff(random, Limits.LinkDelayFirst, Limits.LinkDelayMax);
        _scope = scope;
        _address = address;
        _connect = connect;
        _pending = new PendingCalls(scope.Time);
    }

    /// <summary>Whether the current connection is a direct link; null if there is none.</summary>
    public bool? IsDirect { get; private set; }

    /// <summary>Connects, and keeps reconnecting until the link is disposed.</summary>
    public void Start() => _running = RunAsync();

    /// <summary>Closes the link. Pending calls end as unavailable.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _pending.Dispose();
        _stopping.Dispose();
    }

    /// <summary>
    /// Called when any peer connects to this node. It may be this link's peer, so a link that is waiting to reconnect
    /// retries immediately.
    /// </summary>
    public void Hear()
    {
        lock (_gate)
        {
            _retryAt = _pausing is null ? _retryAt : long.MinValue;
            _pausing?.TrySetResult();
        }
    }

    public ValueTask<PeerReply> CallAsync<TBody>(
        FrameRoute route, FrameKind kind, TBody body, TimeSpan timeout, CancellationToken token)
        where TBody : IFrameBody
    {
        if (token.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<PeerReply>(token);
        }

        if (Outgoing() is not { } outgoing || _pending.TryBegin(route, timeout, body.ContinuesInline) is not { } call)
        {
            return ValueTask.FromResult(PeerReply.Unavailable);
        }

        ValueTask<PeerReply> outcome = call.Outcome;
        ulong correlation = call.Correlation;
        if (!outgoing.TryAdd(new FrameHeader(_scope.Cluster, route, kind, correlation), body))
        {
            _pending.TryComplete(correlation, null, PeerReply.Unavailable);
        }

        call.RegisterCancellation(token);
        return outcome;
    }

    public void Notify<TBody>(FrameRoute route, FrameKind kind, TBody body)
        where TBody : IFrameBody
        => Outgoing()?.TryAdd(new FrameHeader(_scope.Cluster, route, kind, FrameHeader.NoResponse), body);

    public ValueTask<PeerReply> ConfirmAsync(FrameRoute route, long term, TimeSpan timeout, CancellationToken token)
    {
        if (token.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<PeerReply>(token);
        }

        if (Outgoing() is not { } outgoing || _pending.TryBegin(route, timeout, continuesInline: true) is not { } call)
        {
            return ValueTask.FromResult(PeerReply.Unavailable);
        }

        ValueTask<PeerReply> outcome = call.Outcome;
        if (!outgoing.TryAsk(new ConfirmRequest(call.Correlation, route, term)))
        {
            _pending.TryComplete(call.Correlation, null, PeerReply.Unavailable);
        }

        call.RegisterCancellation(token);
        return outcome;
    }

    /// <summary>Returns the send queue of the current connection, or of the next one.</summary>
    /// <returns>Null if the link is stopping, or if the last attempt failed and the next is not due yet.</returns>
    private OutgoingFrames? Outgoing()
    {
        if (_outgoing is { } outgoing)
        {
            return outgoing;
        }

        lock (_gate)
        {
            if (_outgoing is null && !_stopping.IsCancellationRequested && _scope.Time.GetTimestamp() >= _retryAt)
            {
                _outgoing = new OutgoingFrames(_scope);
            }

            return _outgoing;
        }
    }

    /// <summary>Never faults.</summary>
    private async Task RunAsync()
    {
        await Task.Yield(); // the first caller must not do the work of connecting
        Outage outage = new(_scope.Time);
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await ConnectAndExchangeAsync();
                LogOutage(outage, "the peer closed the connection");
            }
            catch (Exception e) // after any failure, the link retries and logs the outage once
            {
                LogOutage(outage, (e as RpcException)?.Status.Detail is { Length: > 0 } detail ? detail : e.Message);
            }

            IsDirect = null;
            if (_peerResponded)
            {
                _backoff.Reset();
            }

            await PauseAsync(_backoff.Next());
        }
    }

    private async Task ConnectAndExchangeAsync()
    {
        _peerResponded = false;
        _connected = false;
        lock (_gate)
        {
            _retryAt = long.MinValue;
        }

        OutgoingFrames? outgoing = Outgoing();
        if (outgoing is null)
        {
            return; // stopped meanwhile
        }

        PeerConnection connection = await ConnectAsync();
        (_connected, IsDirect) = (true, connection.Loop is not null);
        _scope.Counters.Connected();
        _scope.Log.PeerConnected(connection.Node, _address);
        await FrameExchange.RunAsync(connection, outgoing, Receive, _stopping.Token);
    }

    private async Task<PeerConnection> ConnectAsync()
    {
        using var timeout = new CancellationTokenSource(Limits.LinkConnectDuration, _scope.Time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _stopping.Token);
        try
        {
            return await _connect(_address, ending.Token);
        }
        catch (Exception) when (timeout.IsCancellationRequested)
        {
            throw new TimeoutException($"no response within {Limits.LinkConnectDuration.TotalSeconds} s");
        }
    }

    private async Task PauseAsync(TimeSpan delay)
    {
        TaskCompletionSource peerConnected = new(TaskCreationOptions.RunContinuationsAsynchronously);
        OutgoingFrames? outgoing;
        lock (_gate)
        {
            outgoing = _outgoing;
            _outgoing = null;
            _retryAt = _scope.Time.GetTimestamp() + (long)(delay.TotalSeconds * _scope.Time.TimestampFrequency);
            _pausing = peerConnected;
        }

        outgoing?.Close();
        var pause = Task.Delay(delay, _scope.Time, _stopping.Token); // starts before callers see the failure
        _pending.FailAll();
        await Task.WhenAny(pause, peerConnected.Task);
        lock (_gate)
        {
            _pausing = null;
        }
    }

    private void Receive(FrameBatch batch)
    {
        ReadOnlyMemory<byte> rest = batch.Memory;
        int frames = 0;
        while (!rest.IsEmpty)
        {
            var header = FrameHeader.Read(rest.Span, out int length);
            Receive(header, batch, rest[FrameHeader.EncodedBytes..length]);
            rest = rest[length..];
            frames++;
        }

        _scope.Counters.Received(frames, batch.Length);
    }

    private void Receive(in FrameHeader header, FrameBatch batch, ReadOnlyMemory<byte> body)
    {
        if (header.Cluster != _scope.Cluster)
        {
            _scope.Counters.Refused();
            return;
        }

        switch (header.Kind)
        {
            case FrameKind.Reply:
                batch.Retain();
                CompleteCall(header.Correlation, header.Route, new PeerReply(batch, body));
                break;
            case FrameKind.Refusal when body.Length == RefusalBody.EncodedBytes:
                CompleteCall(header.Correlation, header.Route, PeerReply.Refused((RefusalReason)body.Span[0]));
                break;
            case FrameKind.ConfirmReply:
                ReceiveConfirms(body.Span);
                break;
            default:
                _scope.Counters.Refused();
                break;
        }
    }

    private void ReceiveConfirms(ReadOnlySpan<byte> answers)
    {
        for (; answers.Length >= ConfirmRequest.AnswerBytes; answers = answers[ConfirmRequest.AnswerBytes..])
        {
            (ulong correlation, RefusalReason reason) = ConfirmRequest.ReadAnswer(answers);
            PeerReply reply = reason == RefusalReason.None ? PeerReply.Confirmed : PeerReply.Refused(reason);
            CompleteCall(correlation, null, reply);
        }

        _outgoing?.NoteAnswered(); // last, so that the requests of resumed callers share a frame
    }

    private void CompleteCall(ulong correlation, FrameRoute? route, PeerReply reply)
    {
        _peerResponded = true;
        if (!_pending.TryComplete(correlation, route, reply))
        {
            reply.Dispose(); // the response is late or belongs to no pending call
        }
    }

    private void LogOutage(Outage outage, string reason)
    {
        if (_stopping.IsCancellationRequested)
        {
            return;
        }

        if (_connected)
        {
            outage.End();
            outage.NoteFailure();
            _scope.Log.PeerLost(_address, reason);
        }
        else if (outage.NoteFailure())
        {
            LogLevel level = outage.IsPersistent ? LogLevel.Warning : LogLevel.Information;
            _scope.Log.PeerUnreachable(level, _address, reason);
        }
    }
}
