using DynaCluster.Model;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// The calls on one link that are waiting for responses. The first completion of a call determines its outcome.
/// </summary>
internal sealed class PendingCalls(TimeProvider time) : IDisposable
{
    /// <summary>The pending calls of one link. Further calls fail immediately.</summary>
    internal const int LinkCallsMax = 16_384;

    private static readonly TimeSpan s_timerStepMin = TimeSpan.FromMilliseconds(1);

    private readonly List<PendingCall> _all = [];
    private readonly Stack<PendingCall> _free = new();
    private readonly Lock _gate = new();

    /// <param name="continuesInline">Whether the caller's continuation runs on the receive loop. If so, it must be
    /// short.</param>
    /// <returns>Null if too many calls are pending.</returns>
    public PendingCall? TryBegin(FrameRoute route, TimeSpan timeout, bool continuesInline = false)
    {
        Invariant.That(timeout > TimeSpan.Zero);
        lock (_gate)
        {
            if (!_free.TryPop(out PendingCall? call))
            {
                if (_all.Count == LinkCallsMax)
                {
                    return null;
                }

                call = new PendingCall(this, (uint)_all.Count);
                _all.Add(call);
            }

            long now = time.GetTimestamp();
            call.ContinuesInline = continuesInline;
            call.Begin(route, now + (long)(timeout.TotalSeconds * time.TimestampFrequency));
            if (call.FiresAt > call.Deadline)
            {
                SetTimer(call, timeout); // an earlier timer re-arms itself, so most calls never set one
            }

            return call;
        }
    }

    /// <summary>
    /// Completes the pending call with this correlation id, if the response came on the expected route.
    /// </summary>
    /// <param name="route">The route of the response, or null to skip the check.</param>
    /// <returns>False if no such call is pending. The caller still owns the reply in that case.</returns>
    public bool TryComplete(ulong correlation, FrameRoute? route, in PeerReply reply)
    {
        PendingCall call;
        lock (_gate)
        {
            uint slot = unchecked((uint)correlation);
            if (slot >= _all.Count)
            {
                return false;
            }

            call = _all[(int)slot];
            if (!call.IsWaiting || call.Correlation != correlation
                || (route is { } responseRoute && call.Route.Back != responseRoute))
            {
                return false;
            }

            call.End();
        }

        call.SetOutcome(reply);
        return true;
    }

    /// <returns>False if the call had already ended.</returns>
    public bool TryEnd(PendingCall call)
    {
        lock (_gate)
        {
            bool waited = call.IsWaiting;
            call.End();
            return waited;
        }
    }

    /// <summary>Ends all pending calls as unavailable.</summary>
    public void FailAll()
    {
        List<PendingCall> failed = [];
        lock (_gate)
        {
            foreach (PendingCall call in _all)
            {
                if (call.IsWaiting)
                {
                    call.End();
                    failed.Add(call);
                }
            }
        }

        failed.ForEach(call => call.SetOutcome(PeerReply.Unavailable));
    }

    public void Return(PendingCall call)
    {
        lock (_gate)
        {
            _free.Push(call);
        }
    }

    /// <summary>
    /// Creates a stopped timer for one call slot. Many callers reuse the slot, so the timer captures no execution
    /// context.
    /// </summary>
    public ITimer CreateTimer(PendingCall call)
    {
        if (ExecutionContext.IsFlowSuppressed())
        {
            return CreateTimerHere(call);
        }

        using (ExecutionContext.SuppressFlow())
        {
            return CreateTimerHere(call);
        }
    }

    public void Dispose()
    {
        FailAll();
        lock (_gate)
        {
            _all.ForEach(call => call.Timer.Dispose());
        }
    }

    private ITimer CreateTimerHere(PendingCall call) => time.CreateTimer(
        state => OnTimer((PendingCall)state!), // passed as state
        call,
        Timeout.InfiniteTimeSpan,
        Timeout.InfiniteTimeSpan);

    private void OnTimer(PendingCall call)
    {
        lock (_gate)
        {
            call.FiresAt = long.MaxValue;
            if (!call.IsWaiting)
            {
                return;
            }

            TimeSpan left = time.GetElapsedTime(time.GetTimestamp(), call.Deadline);
            if (left > TimeSpan.Zero)
            {
                SetTimer(call, left);
                return;
            }

            call.End();
        }

        call.SetOutcome(PeerReply.TimedOut);
    }

    private static void SetTimer(PendingCall call, TimeSpan left)
    {
        call.FiresAt = call.Deadline;
        call.Timer.Change(left > s_timerStepMin ? left : s_timerStepMin, Timeout.InfiniteTimeSpan);
    }
}
