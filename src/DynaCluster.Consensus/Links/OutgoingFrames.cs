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
    private readonly TaskCompletionSource _closing = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private readonly AsyncSignal _signal = new();
    private readonly Queue<FrameBatch> _waiting = new();
    private long _askedAt;
    private int _bytes;
    private bool _closed;
    private bool _isAsking;
    private FrameBatch? _open;
    private FrameBatch? _questions;

    /// <summary>Completes when the queue is closed, which ends the connection.</summary>
    public Task Closed => _closing.Task;

    /// <returns>False if the queue is closed or full. The frame is not sent in that case.</returns>
    public bool TryAdd<TBody>(in FrameHeader header, TBody body)
        where TBody : IFrameBody
    {
        int bytes = FrameHeader.EncodedBytes + body.Bytes;
        Invariant.That(bytes <= Limits.FrameBytesMax);
        bool added = bytes >= Limits.LinkFrameAloneBytes
            ? TryAddAlone(header, body, bytes)
            : TryAddTogether(header, body, bytes);
        if (added)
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
    public bool TryAsk(in ConfirmQuestion question)
    {
        bool goes;
        lock (_gate)
        {
            if (_closed || _questions?.Length >= Limits.LinkConfirmsMax * ConfirmQuestion.EncodedBytes)
            {
                return false;
            }

            if (_questions is null)
            {
                _questions = new FrameBatch(FrameHeader.EncodedBytes + ConfirmQuestion.EncodedBytes);
                _questions.AddFrame(FrameHeader.EncodedBytes);
            }

            question.Write(_questions.Add(ConfirmQuestion.EncodedBytes));
            goes = MayAsk();
        }

        if (goes)
        {
            _signal.Set();
        }

        return true;
    }

    /// <summary>Records that the read barrier requests in flight have their responses.</summary>
    public void NoteAnswered()
    {
        bool goes;
        lock (_gate)
        {
            _isAsking = false;
            goes = _questions is not null;
        }

        if (goes)
        {
            _signal.Set();
        }
    }

    /// <summary>Waits for the next batch of frames. The caller releases the batch after sending it.</summary>
    /// <returns>Null if the queue is closed.</returns>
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
            await Turns.YieldToOthersAsync();
        }
    }

    /// <summary>Discards the queued frames and rejects new ones.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _closed = true;
            _open = null;
            _questions?.Release();
            _questions = null;
            while (_waiting.TryDequeue(out FrameBatch? batch))
            {
                batch.Release();
            }
        }

        _closing.TrySetResult();
        _signal.Set();
    }

    private bool TryAddTogether<TBody>(in FrameHeader header, TBody body, int bytes)
        where TBody : IFrameBody
    {
        lock (_gate)
        {
            if (!HasRoom(bytes))
            {
                return false;
            }

            if (_open is null || _open.Length + bytes > Limits.LinkBatchBytesMax)
            {
                _open = new FrameBatch(bytes);
                _waiting.Enqueue(_open);
            }

            _bytes += bytes;
            header.Write(_open.AddFrame(bytes), body);
            return true;
        }
    }

    private bool TryAddAlone<TBody>(in FrameHeader header, TBody body, int bytes)
        where TBody : IFrameBody
    {
        var alone = new FrameBatch(bytes);
        header.Write(alone.AddFrame(bytes), body);
        lock (_gate)
        {
            if (HasRoom(bytes))
            {
                _bytes += bytes;
                _waiting.Enqueue(alone);
                _open = null; // later frames must not overtake this one
                return true;
            }
        }

        alone.Release();
        return false;
    }

    private bool HasRoom(int bytes)
    {
        int most = bytes > Limits.LinkFrameLongBytes ? Limits.LinkQueueLongBytesMax : Limits.LinkQueueBytesMax;
        return !_closed && (_bytes + bytes <= most || _bytes == 0);
    }

    private bool MayAsk() => !_isAsking || scope.Time.GetElapsedTime(_askedAt) >= Limits.LinkConfirmPatience;

    private FrameBatch? Take()
    {
        if (_questions is { } questions && (_waiting.Count > 0 || MayAsk()))
        {
            _questions = null;
            _isAsking = true;
            _askedAt = scope.Time.GetTimestamp();
            new FrameHeader(scope.Cluster, default, FrameKind.Confirm, 0).Seal(questions.Written);
            if (!_waiting.TryPeek(out FrameBatch? next) || next.Length + questions.Length > Limits.LinkBatchBytesMax)
            {
                return questions;
            }

            questions.Written.CopyTo(next.AddFrame(questions.Length));
            _bytes += questions.Length;
            questions.Release();
        }

        if (!_waiting.TryDequeue(out FrameBatch? batch))
        {
            return null;
        }

        _open = ReferenceEquals(_open, batch) ? null : _open;
        _bytes -= batch.Length;
        return batch;
    }
}
