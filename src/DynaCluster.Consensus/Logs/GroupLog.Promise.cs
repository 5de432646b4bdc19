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
    /// <summary>Added to delays, because a timer may fire early by less than this.</summary>
    private static readonly TimeSpan s_timerStep = TimeSpan.FromMilliseconds(1);

    private long _startupPromiseUntil; // promises made before a restart are unknown and may last until then
    private (long Term, long Until) _promise;
    private long _releasedTerm;
    private long _votingTerm; // the term of the latest vote, cast or still waiting

    /// <summary>
    /// Responds to a leader's read barrier. Returns true if this replica has not seen a higher term and is not about to
    /// vote in one. A true result is also a promise not to vote in a higher term for
    /// <see cref="Limits.VotePromiseDuration"/>.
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

    /// <summary>
    /// Releases the promise to the leader of the term. That leader has given up its lease to transfer leadership, so
    /// votes need not wait.
    /// </summary>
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
            _startupPromiseUntil = 0;
        }
    }

    /// <summary>
    /// Waits until no promise forbids a vote in the term. From the start of the call, leaders of earlier terms get no
    /// new promises. A single voter does not wait, because it has no other leader to keep a promise to.
    /// </summary>
    private async Task WaitForPromiseExpiryAsync(long term)
    {
        while (true)
        {
            long left;
            lock (_gate)
            {
                _votingTerm = term;
                long until = Math.Max(_startupPromiseUntil, _promise.Term < term ? _promise.Until : 0);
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
        => Time.GetTimestamp()
            + (long)(Timing.Scale(Limits.VotePromiseDuration).TotalSeconds * Time.TimestampFrequency);
}
