using System.Threading.Channels;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Telemetry.Traces;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Routing.Links;

/// <summary>
/// The link to one other node's groups: a single stream on which requests are batched and responses arrive in any
/// order. One task connects, exchanges messages until the connection ends, and reconnects. An unsent request is "not
/// applied"; a write that was sent and got no response has an unknown outcome. While the node is connected but
/// unresponsive, nothing is sent, and only requests that are unsafe to retry keep waiting, until their group has
/// another leader. Thread-safe.
/// </summary>
public sealed class PartitionLink : IPartitionChannel, IAsyncDisposable
{
    /// <summary>How often a node is pinged while requests wait for it, and how long it may be unresponsive before they
    /// go to other nodes: two election timeouts.</summary>
    public static readonly TimeSpan PartitionPulse = TimeSpan.FromMilliseconds(200);
    public static readonly TimeSpan PartitionSilenceMax = TimeSpan.FromMilliseconds(1_200);

    private readonly string _address;
    private readonly Backoff _backoff;
    private readonly PartitionConnect _connect;
    private readonly Lock _gate = new();
    private readonly ILogger _log;
    private readonly Dictionary<ulong, PendingAnswer> _pending = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly TimeProvider _time;
    private ulong _correlation;
    private Channel<PartitionCall>? _queue;
    private volatile bool _isLost;
    private bool _isDraining;
    private long? _pingedAt;
    private Task _running = Task.CompletedTask;

    internal PartitionLink(string address, PartitionConnect connect, Random random, TimeProvider time, ILogger log)
    {
        _address = address;
        _backoff = new Backoff(random, Limits.LinkDelayFirst, Limits.LinkDelayMax);
        _connect = connect;
        _time = time;
        _log = log;
    }

    /// <summary>Whether the connection has ended or could not be opened, and no new one is established yet.</summary>
    public bool IsLost => _isLost;

    /// <summary>Finds out whether a group has a leader that responds.</summary>
    public required Func<uint, CancellationToken, Task<bool>> HasLeaderAsync { get; init; }

    /// <summary>Connects, and keeps reconnecting until disposal.</summary>
    public void Start() => _running = RunAsync();

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _stopping.Dispose();
    }

    public ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        => SendAsync(request, relayTo: 0, token);

    /// <param name="relayTo">The node to which the other one forwards the request; 0 if it serves it.</param>
    public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, ulong relayTo, CancellationToken token)
    {
        PartitionCall call = PartitionCall.Of(request);
        call.RelayTo = relayTo;
        call.TraceParent = Spans.Current?.Id ?? "";
        PendingAnswer pending = new() { Request = request };
        if (!TryQueue(call, pending))
        {
            return request.Refused(new RequestError { Fate = RequestFate.NotApplied });
        }

        try
        {
            PartitionAnswer? answer = await pending.Task.WaitAsync(token);
            bool mayBeDone = answer is null && pending.IsSent && !request.IsRepeatable;
            if (answer is null)
            {
                request.NoteUnanswered(); // also if it is still queued, because the writer may yet send it
            }

            return answer?.Answer ?? request.Refused(
                new RequestError { Fate = mayBeDone ? RequestFate.Unknown : RequestFate.NotApplied });
        }
        finally
        {
            lock (_gate)
            {
                _pending.Remove(call.Correlation);
            }
        }
    }

    /// <summary>Whether the node has sent nothing for too long since a ping. Requires the lock.</summary>
    private bool IsSilent => _pingedAt is { } at && _time.GetElapsedTime(at) > PartitionSilenceMax;

    /// <returns>False if there is no connection, or the node is unresponsive or stopping.</returns>
    private bool TryQueue(PartitionCall call, PendingAnswer pending)
    {
        Channel<PartitionCall>? queue;
        lock (_gate)
        {
            queue = Queue();
            if (queue is null || IsSilent || _isDraining || _pending.Count >= Limits.PartitionCallsMax)
            {
                return false;
            }

            call.Correlation = ++_correlation;
            _pending.Add(call.Correlation, pending);
        }

        // If the queue was completed meanwhile, the connection has ended and all pending calls have been failed.
        queue.Writer.TryWrite(call);
        return true;
    }

    /// <summary>The send queue of the current or first connection; null if the connection was lost or could not be
    /// opened, and no new one is established yet. Requires the lock.</summary>
    private Channel<PartitionCall>? Queue()
    {
        if (_queue is null && !_isLost && !_stopping.IsCancellationRequested)
        {
            _queue = Channel.CreateUnbounded<PartitionCall>(
                new UnboundedChannelOptions { SingleReader = true, AllowSynchronousContinuations = true });
        }

        return _queue;
    }

    /// <summary>Never faults.</summary>
    private async Task RunAsync()
    {
        await Task.Yield(); // do not connect on the caller's thread
        Outage outage = new(_time);
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await ExchangeAsync(() =>
                {
                    _backoff.Reset();
                    outage.End();
                });
            }
            catch (Exception e) // after any failure the link retries, without logging each attempt
            {
                if (outage.NoteFailure() && !_stopping.IsCancellationRequested)
                {
                    LogLevel level = outage.IsPersistent ? LogLevel.Warning : LogLevel.Information;
                    string reason = (e as RpcException)?.Status.Detail ?? e.Message;
                    _log.NodeUnreachable(level, _address, reason);
                }
            }

            Fail();
            try
            {
                await Task.Delay(_backoff.Next(), _time, _stopping.Token);
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }

    /// <summary>Runs one connection until either of its two directions ends.</summary>
    private async Task ExchangeAsync(Action connected)
    {
        await using PartitionConnection connection = await ConnectAsync();
        connected();
        Channel<PartitionCall>? queue;
        lock (_gate)
        {
            _isLost = false;
            queue = Queue();
        }

        if (queue is null)
        {
            return; // stopped meanwhile
        }

        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        Task listening = ListenAsync(queue.Writer, ending.Token);
        Task sending = SendAsync(queue.Reader, connection.Calls, ending.Token);
        Task receiving = ReceiveAsync(connection.Answers, ending.Token);
        await Task.WhenAny(sending, receiving);
        await ending.CancelAsync();
        connection.Abort();
        await Task.WhenAll(sending, receiving, listening);
    }

    /// <summary>Pings the node while requests are waiting for it.</summary>
    private async Task ListenAsync(ChannelWriter<PartitionCall> queue, CancellationToken token)
    {
        try
        {
            for (Task asking = Task.CompletedTask; ;)
            {
                await _time.PauseAsync(PartitionPulse, token);
                if (TryBeginPing())
                {
                    queue.TryWrite(new PartitionCall { Ping = new LinkPing() });
                }

                PendingAnswer[] stranded = FindStranded();
                foreach (PendingAnswer pending in stranded.Where(static one => one.IsRepeatable))
                {
                    pending.Fail();
                }

                if (stranded.Length > 0 && asking.IsCompleted)
                {
                    asking = Task.WhenAll(stranded.Where(static one => !one.IsRepeatable)
                        .GroupBy(static one => one.Request.Group).Select(writes => EndIfDeposedAsync(writes, token)));
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The connection ended.
        }
    }

    private bool TryBeginPing()
    {
        lock (_gate)
        {
            bool isDue = _pingedAt is null && _pending.Count > 0;
            _pingedAt = isDue ? _time.GetTimestamp() : _pingedAt;
            return isDue;
        }
    }

    /// <summary>This link takes no request now, so a leader that responds is another node. Never faults.</summary>
    private async Task EndIfDeposedAsync(IGrouping<uint, PendingAnswer> writes, CancellationToken token)
    {
        try
        {
            if (!await HasLeaderAsync(writes.Key, token))
            {
                return;
            }

            lock (_gate) // a write that ends as not applied must not be sent at the same moment
            {
                foreach (PendingAnswer write in writes.Intersect(FindStranded()))
                {
                    write.Fail();
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The connection has ended, and its calls with it.
        }
    }

    /// <returns>The waiting calls if the node is unresponsive.</returns>
    private PendingAnswer[] FindStranded()
    {
        lock (_gate)
        {
            return IsSilent ? [.. _pending.Values] : [];
        }
    }

    private async Task<PartitionConnection> ConnectAsync()
    {
        using CancellationTokenSource late = new(Limits.LinkConnectDuration, _time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(
            late.Token, _stopping.Token);
        try
        {
            return await _connect(_address, ending.Token);
        }
        catch (Exception) when (late.IsCancellationRequested)
        {
            throw new TimeoutException($"no response within {Limits.LinkConnectDuration.TotalSeconds} s");
        }
    }

    private async Task SendAsync(
        ChannelReader<PartitionCall> queue, IClientStreamWriter<PartitionCalls> stream, CancellationToken token)
    {
        while (await queue.WaitToReadAsync(token))
        {
            if (!IsAlone())
            {
                await Turns.YieldToOthersAsync();
            }

            PartitionCalls batch = new();
            for (int bytes = 0; bytes < Limits.PartitionBatchBytes && queue.TryRead(out PartitionCall? call);)
            {
                int size = call.CalculateSize();
                if (size > Limits.PartitionCallBytesMax)
                {
                    FindPending(call.Correlation)?.TrySetResult(TooLarge(call));
                }
                else if (MarkSent(call.Correlation))
                {
                    batch.Calls.Add(call);
                    bytes += size;
                }
            }

            if (batch.Calls.Count > 0)
            {
                await stream.WriteAsync(batch, token);
            }
        }
    }

    /// <summary>Whether a call is best sent by its caller's thread, because no other is likely to follow.</summary>
    private bool IsAlone()
    {
        lock (_gate)
        {
            return _pending.Count <= 1 && Turns.IsPoolIdle;
        }
    }

    /// <summary>Sending the call would end the stream, and with it the calls of all other clients.</summary>
    private static PartitionAnswer TooLarge(PartitionCall call)
    {
        IGroupRequest request = call.Request!; // only a ping has none
        ApiError error = ApiErrors.RequestTooLargeToForward;
        PartitionAnswer answer = new();
        answer.Set(
            request, request.Refused(new() { Fate = RequestFate.Refused, Type = error.Type, Message = error.Message }));
        return answer;
    }

    /// <returns>False if the caller no longer waits, so that the call need not be sent.</returns>
    private bool MarkSent(ulong correlation)
    {
        lock (_gate)
        {
            if (correlation == 0)
            {
                return true; // a ping
            }

            if (!_pending.TryGetValue(correlation, out PendingAnswer? pending) || pending.Task.IsCompleted)
            {
                return false;
            }

            pending.IsSent = true;
            return true;
        }
    }

    private async Task ReceiveAsync(IAsyncStreamReader<PartitionAnswers> stream, CancellationToken token)
    {
        while (await stream.MoveNext(token))
        {
            // Before any caller gets its response, because that caller may send its next request at once.
            bool isDraining = NoteHeard(stream.Current);
            foreach (PartitionAnswer answer in stream.Current.Answers)
            {
                FindPending(answer.Correlation)?.TrySetResult(answer);
            }

            if (stream.Current.Fragment is { } fragment)
            {
                FindPending(fragment.Correlation)?.Add(fragment);
            }

            if (isDraining && !AwaitsWrites())
            {
                throw new IOException("the node is stopping");
            }
        }
    }

    /// <returns>Whether the node has announced that it is stopping.</returns>
    private bool NoteHeard(PartitionAnswers message)
    {
        bool isStopping = false;
        for (int i = 0; i < message.Answers.Count; i++)
        {
            isStopping |= message.Answers[i].IsStopping;
        }

        lock (_gate)
        {
            _pingedAt = null;
            return _isDraining |= isStopping;
        }
    }

    /// <summary>Whether a request that is unsafe to retry still waits for its response.</summary>
    private bool AwaitsWrites()
    {
        lock (_gate)
        {
            return _pending.Values.Any(static one => !one.IsRepeatable && !one.Task.IsCompleted);
        }
    }

    /// <returns>Null if the caller no longer waits.</returns>
    private PendingAnswer? FindPending(ulong correlation)
    {
        lock (_gate)
        {
            return _pending.GetValueOrDefault(correlation);
        }
    }

    private void Fail()
    {
        PendingAnswer[] waiting;
        lock (_gate)
        {
            _queue?.Writer.TryComplete();
            _queue = null;
            _pingedAt = null;
            (_isLost, _isDraining) = (true, false);
            waiting = [.. _pending.Values];
            _pending.Clear();
        }

        foreach (PendingAnswer pending in waiting)
        {
            pending.Fail();
        }
    }
}
