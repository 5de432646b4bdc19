using DynaCluster.Consensus.Loops;
using DynaCluster.Model.Flows;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// Queues the incoming frames for one group's replica on this node. A dedicated async task delivers them in order, so a
/// slow group does not block the others.
/// </summary>
internal sealed class GroupInbox(uint group, ulong replica, FrameReceiver receiver, ILogger log) : IAsyncDisposable
{
    /// <summary>The frames of one group that are queued or in progress. Further frames are rejected.</summary>
    internal const int GroupInboxFramesMax = 1_024;
    internal const int GroupInboxBytesMax = 32 * 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly AsyncSignal _signal = new() { Scheduler = RaftLoop.For(group)?.Links };
    private readonly Queue<InboundFrame> _waiting = new();
    private int _bytes;
    private bool _closed;
    private int _retainedFrames;
    private bool _hasLoggedLateFrame;
    private Task _running = Task.CompletedTask;

    public ulong Replica => replica;

    public void Start() => _running = RunAsync();

    /// <returns>None if the inbox accepted the frame and will release it.</returns>
    public RefusalReason Post(in InboundFrame frame)
    {
        lock (_gate)
        {
            if (_closed)
            {
                return RefusalReason.UnknownGroup;
            }

            if (_retainedFrames == GroupInboxFramesMax
                || (_retainedFrames > 0 && _bytes + frame.Body.Length > GroupInboxBytesMax))
            {
                return RefusalReason.Busy;
            }

            _retainedFrames++;
            _bytes += frame.Body.Length;
            _waiting.Enqueue(frame);
        }

        _signal.Set();
        return RefusalReason.None;
    }

    /// <returns>None if the term is confirmed.</returns>
    public RefusalReason Confirm(in ConfirmRequest question)
    {
        try
        {
            return receiver.Confirms(question.Route.Sender, question.Term)
                ? RefusalReason.None
                : RefusalReason.HigherTerm;
        }
        catch (Exception e)
        {
            log.FrameFailed(e, group, FrameKind.Confirm);
            return RefusalReason.Failed;
        }
    }

    /// <summary>Rejects the queued frames and waits for the running handlers to finish.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _closed = true;
            if (_retainedFrames == 0)
            {
                _idle.TrySetResult();
            }
        }

        _signal.Scheduler = null; // the caller must not continue on the loop
        _signal.Set();
        await _running;
        await _idle.Task;
    }

    private async Task RunAsync()
    {
        while (true)
        {
            await _signal.WaitAsync();
            while (TryTake(out InboundFrame frame, out bool closed))
            {
                if (closed)
                {
                    frame.Refuse(RefusalReason.UnknownGroup);
                    Release(frame);
                }
                else
                {
                    Dispatch(frame);
                }
            }

            lock (_gate)
            {
                if (_closed && _waiting.Count == 0)
                {
                    return;
                }
            }
        }
    }

    private bool TryTake(out InboundFrame frame, out bool closed)
    {
        lock (_gate)
        {
            closed = _closed;
            return _waiting.TryDequeue(out frame);
        }
    }

    /// <summary>
    /// Starts the handler without awaiting it. The frame is counted until the handler finishes, and
    /// <see cref="DisposeAsync"/> waits for that count to reach 0.
    /// </summary>
    private void Dispatch(in InboundFrame frame)
    {
        try
        {
            ValueTask handling = receiver.HandleAsync(frame);
            if (!handling.IsCompletedSuccessfully)
            {
                _ = AwaitAsync(handling, frame);
                return;
            }

            handling.GetAwaiter().GetResult(); // returns a pooled task source to its pool
            _hasLoggedLateFrame = false;
        }
        catch (Exception e)
        {
            Fail(frame, e);
        }

        Release(frame);
    }

    private async Task AwaitAsync(ValueTask handling, InboundFrame frame)
    {
        try
        {
            await handling;
            _hasLoggedLateFrame = false;
        }
        catch (Exception e)
        {
            Fail(frame, e);
        }

        Release(frame);
    }

    private void Fail(in InboundFrame frame, Exception fault)
    {
        if (fault is not OperationCanceledException)
        {
            log.FrameFailed(fault, group, frame.Kind);
        }
        else if (!_hasLoggedLateFrame)
        {
            // The engine cancels frames that arrive while it changes between follower, candidate and leader. Log that
            // only once, until a frame is handled again.
            _hasLoggedLateFrame = true;
            log.FrameLate(group, frame.Kind);
        }

        frame.Refuse(RefusalReason.Failed);
    }

    private void Release(in InboundFrame frame)
    {
        frame.Release();
        lock (_gate)
        {
            _retainedFrames--;
            _bytes -= frame.Body.Length;
            if (_closed && _retainedFrames == 0)
            {
                _idle.TrySetResult();
            }
        }
    }
}
