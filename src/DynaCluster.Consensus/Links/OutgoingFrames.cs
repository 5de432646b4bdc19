using System.Runtime.CompilerServices;
using DynaCluster.Consensus.Loops;
using DynaCluster.Model;
using DynaCluster.Model.Flows;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// The queue of frames for a connection's single sender. Frames are encoded directly into the send buffer, and all
/// frames queued while one message is being sent form the next message. Bounded; closed with its connection and never
/// reused.
/// </summary>
internal sealed class OutgoingFrames(LinkScope scope)
{
    /// <summary>Queued frames are batched up to this many bytes. Larger messages fall out of the CPU cache as they pass
    /// through HTTP/2, and cost more per frame.</summary>
    internal const int LinkBatchBytesMax = 128 * 1024;

    /// <summary>A frame of at least this size is sent alone, so that no others wait while it is copied.</summary>
    private const int LinkFrameAloneBytes = 64 * 1024;

    /// <summary>The size of one link's send queue. If it is full, a call fails immediately.</summary>
    internal const int LinkQueueBytesMax = 16 * 1024 * 1024;

    /// <summary>The part of the queue that long frames may fill. The rest is left for votes and heartbeats.</summary>
    internal const int LinkQueueLongBytesMax = 12 * 1024 * 1024;

    /// <summary>A frame above this size is a long frame.</summary>
    private const int LinkFrameLongBytes = 4 * 1024;

    /// <summary>Read barriers in one frame.</summary>
    private const int LinkConfirmsMax = 4_096;

    /// <summary>How long new read barriers wait for the response to the previous ones, so that one frame at a time
    /// carries them all. After this time, the response is considered lost.</summary>
    internal static readonly TimeSpan LinkConfirmPatience = TimeSpan.FromMilliseconds(10);

    /// <summary>How long a heartbeat waits for those of the other groups, unless another frame is sent.</summary>
    private static readonly TimeSpan s_heartbeatDelay = TimeSpan.FromMilliseconds(2);

    private readonly TaskCompletionSource _closing = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private readonly AsyncSignal _signal = new();
    private readonly Queue<FrameBatch> _waiting = new();
    private long _confirmsSentAt;
    private int _bytes;
    private bool _closed;
    private bool _isGathering;
    private bool _hasConfirmsInFlight;
    private FrameBatch? _openBatch;
    private FrameBatch? _confirms;
    private volatile RaftLoop? _loop;

    /// <summary>Completes when the queue is closed, which ends the connection.</summary>
    public Task Closed => _closing.Task;

    /// <param name="loop">Where the sender runs; null for the thread pool.</param>
    public void SendOn(RaftLoop? loop) => (_loop, _signal.Scheduler) = (loop, loop?.Links);

    /// <returns>False if the queue is closed or full. The frame is not sent in that case.</returns>
    public bool TryAdd<TBody>(in FrameHeader header, TBody body)
        where TBody : IFrameBody
    {
        int bytes = FrameHeader.EncodedBytes + body.Bytes;
        Invariant.That(bytes <= Limits.FrameBytesMax);
        bool added = bytes >= LinkFrameAloneBytes
            ? TryAddAsOwnBatch(header, body, bytes)
            : TryAddToOpenBatch(header, body, bytes);
        if (added && header.Kind == FrameKind.Heartbeat && _loop is { } loop)
        {
            GatherHeartbeats(loop);
        }
        else if (added)
        {
            _signal.Set();
        }

        return added;
    }

    /// <summary>
    /// Adds a read barrier request to those that share one frame in the next message. These requests trigger a message
    /// of their own only when the previous ones have their responses or are overdue, because a frame with many requests
    /// costs no more than a frame with one.
    /// </summary>
    /// <returns>False if the queue is closed or full.</returns>
    public bool TryAsk(in ConfirmRequest question)
    {
        bool wakesSender;
        lock (_gate)
        {
            if (_closed || _confirms?.Length >= LinkConfirmsMax * ConfirmRequest.EncodedBytes)
            {
                return false;
            }

            if (_confirms is null)
            {
                _confirms = new FrameBatch(FrameHeader.EncodedBytes + ConfirmRequest.EncodedBytes);
                _confirms.AddFrame(FrameHeader.EncodedBytes);
            }

            question.Write(_confirms.Add(ConfirmRequest.EncodedBytes));
            wakesSender = MaySendConfirms();
        }

        if (wakesSender)
        {
            _signal.Set();
        }

        return true;
    }

    /// <summary>Records that the read barrier requests in flight have their responses.</summary>
    public void NoteAnswered()
    {
        bool wakesSender;
        lock (_gate)
        {
            _hasConfirmsInFlight = false;
            wakesSender = _confirms is not null;
        }

        if (wakesSender)
        {
            _signal.Set();
        }
    }

    /// <summary>Waits for the next batch of frames. The caller releases the batch after sending it.</summary>
    /// <returns>Null if the queue is closed.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<FrameBatch?> TakeAsync()
    {
        while (true)
        {
            lock (_gate)
            {
                if (_closed)
                {
                    return null;
                }

                if (Take() is { } batch)
                {
                    scope.Counters.Sent(batch);
                    return batch;
                }
            }

            await _signal.WaitAsync();
            if (_loop is null) // on a loop, the tasks that were ready have had their turn
            {
                await Turns.YieldToOthersAsync();
            }
        }
    }

    /// <summary>Discards the queued frames and rejects new ones.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _closed = true;
            _openBatch = null;
            _confirms?.Release();
            _confirms = null;
            while (_waiting.TryDequeue(out FrameBatch? batch))
            {
                batch.Release();
            }
        }

        _closing.TrySetResult();
        _signal.Set();
    }

    private void GatherHeartbeats(RaftLoop loop)
    {
        if (!Interlocked.Exchange(ref _isGathering, true))
        {
            loop.CallAfter(s_heartbeatDelay, () =>
            {
                Volatile.Write(ref _isGathering, false);
                _signal.Set();
            });
        }
    }

    private bool TryAddToOpenBatch<TBody>(in FrameHeader header, TBody body, int bytes)
        where TBody : IFrameBody
    {
        lock (_gate)
        {
            if (!HasCapacity(bytes))
            {
                return false;
            }

            if (_openBatch is null || _openBatch.Length + bytes > LinkBatchBytesMax)
            {
                _openBatch = new FrameBatch(bytes);
                _waiting.Enqueue(_openBatch);
            }

            _bytes += bytes;
            header.Write(_openBatch.AddFrame(bytes), body);
            return true;
        }
    }

    private bool TryAddAsOwnBatch<TBody>(in FrameHeader header, TBody body, int bytes)
        where TBody : IFrameBody
    {
        var alone = new FrameBatch(bytes);
        header.Write(alone.AddFrame(bytes), body);
        lock (_gate)
        {
            if (HasCapacity(bytes))
            {
                _bytes += bytes;
                _waiting.Enqueue(alone);
                _openBatch = null; // later frames must not overtake this one
                return true;
            }
        }

        alone.Release();
        return false;
    }

    private bool HasCapacity(int bytes)
    {
        int limit = bytes > LinkFrameLongBytes ? LinkQueueLongBytesMax : LinkQueueBytesMax;
        return !_closed && (_bytes + bytes <= limit || _bytes == 0);
    }

    private bool MaySendConfirms()
        => !_hasConfirmsInFlight || scope.Time.GetElapsedTime(_confirmsSentAt) >= LinkConfirmPatience;

    private FrameBatch? Take()
    {
        if (_confirms is { } confirms && (_waiting.Count > 0 || MaySendConfirms()))
        {
            _confirms = null;
            _hasConfirmsInFlight = true;
            _confirmsSentAt = scope.Time.GetTimestamp();
            new FrameHeader(scope.Cluster, default, FrameKind.Confirm, 0).Seal(confirms.Written);
            if (!_waiting.TryPeek(out FrameBatch? next) || next.Length + confirms.Length > LinkBatchBytesMax)
            {
                return confirms;
            }

            confirms.Written.CopyTo(next.AddFrame(confirms.Length));
            _bytes += confirms.Length;
            confirms.Release();
        }

        if (!_waiting.TryDequeue(out FrameBatch? batch))
        {
            return null;
        }

        _openBatch = ReferenceEquals(_openBatch, batch) ? null : _openBatch;
        _bytes -= batch.Length;
        return batch;
    }
}
