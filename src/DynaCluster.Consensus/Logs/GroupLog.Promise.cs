using DynaCluster.Model;
using DynaCluster.Model.Flows;

namespace DynaCluster.Consensus.Logs;

/// <summary>
/// The voter's side of the read lease: after confirming a leader, it promises not to vote for another candidate for a
/// while. The promise is enforced here, where votes are persisted, so no election can bypass it. See
/// docs/internals/adr/0014 for the reasoning.
/// </summary>
public sealed partial class GroupLog
{
    /// <summary>Timers may be early by less than this.</summary>
    private static readonly TimeSpan s_timerStep = TimeSpan.FromMilliseconds(1);

    private long _forgottenUntil; // what was promised before the start is not known
    private (long Term, long Until) _promise;
    private long _releasedTerm;
    private long _votingTerm; // of the newest vote, given or waiting

    /// <summary>A leader asks whether anybody leads, or is about to, under a later term than its own. That this replica
    /// knows of none is also its promise to give no vote in a later one for <see cref="Limits.VotePromiseDuration"/>.
    /// </summary>
    public bool Confirm(long term)
    {
        lock (_gate)
        {
            if (Math.Max(_ballot.Term, _votingTerm) > term)
            {
                return false;
            }

            if (term > _releasedTerm)
            {
                _promise = (Math.Max(term, _promise.Term), PromiseEnd());
            }

            return true;
        }
    }

    /// <summary>The leader of the term has no lease any more, because it hands over: votes need not wait.</summary>
    public void ReleasePromise(long term)
    {
        lock (_gate)
        {
            _releasedTerm = Math.Max(term, _releasedTerm);
            if (_promise.Term <= term)
            {
                _promise = default;
            }
        }
    }

    /// <summary>The replica has never run before, so there is no earlier promise to wait out.</summary>
    internal void NoteFirstRun()
    {
        lock (_gate)
        {
            _forgottenUntil = 0;
        }
    }

    /// <summary>Before a vote in a term. From here on no leader of an earlier one is promised anything. Whoever votes
    /// alone has nobody to keep a promise to.</summary>
    private async Task OutlastPromiseAsync(long term)
    {
        while (true)
        {
            long left;
            lock (_gate)
            {
                _votingTerm = term;
                long until = Math.Max(_forgottenUntil, _promise.Term < term ? _promise.Until : 0);
                left = Members.IsAlone(Identity.Replica) ? 0 : until - Time.GetTimestamp();
            }

            if (left <= 0)
            {
                return;
            }

            await Task.Delay(Time.GetElapsedTime(0, left) + s_timerStep, Time).OnContext();
        }
    }

    private long PromiseEnd()
        => Time.GetTimestamp() + (long)(Limits.VotePromiseDuration.TotalSeconds * Time.TimestampFrequency);
}
