using DynaCluster.Consensus.Logs;
using DynaCluster.Model.Log;
using DynaCluster.Protocol;

namespace DynaCluster.Consensus.Snapshots;

/// <summary>
/// Catches a learner up with its group's log: the learner pulls committed entries, stores them like a follower, and
/// applies them. It does not vote or count toward a quorum.
/// </summary>
public static class LogCatchUp
{
    /// <summary>Fetches one batch of entries from the node of the presumed leader. A replica whose own log still lists
    /// it as a voter takes them only if the leader confirms that it was removed.</summary>
    /// <returns>What to do next, and how many committed entries were missing before this step.</returns>
    public static async Task<(CatchUpOutcome Outcome, long Lag)> StepAsync(
        GroupLog log, ILogSource leader, CancellationToken token)
    {
        LogResponse response;
        LogPosition position = log.Last;
        (uint group, ulong self) = (log.Identity.Group, log.Identity.Replica);
        bool isVoter = log.Members.Voters.Contains(self);
        try
        {
            response = await leader.FetchLogAsync(group, self, position, isMembersOnly: false, token);
            if (isVoter && !await IsRemovedAsync(log, response, leader, token))
            {
                return (CatchUpOutcome.TryAnother, 0);
            }
        }
        catch (IOException)
        {
            return (CatchUpOutcome.TryAnother, 0);
        }

        switch (response.Answer)
        {
            case LogAnswer.Entries:
                return await TakeAsync(log, position, response);
            case LogAnswer.CutOff or LogAnswer.Conflict:
                return (CatchUpOutcome.SnapshotNeeded, response.CommitIndex - position.Index);
            default:
                return (CatchUpOutcome.TryAnother, 0);
        }
    }

    /// <summary>
    /// Fetches the group's initial membership. This works while the leader has the whole log, and lets an empty replica
    /// start at the first entry.
    /// </summary>
    /// <returns>The outcome, and the membership only if the outcome is <see cref="CatchUpOutcome.Advanced"/>.</returns>
    public static async Task<(CatchUpOutcome Outcome, Membership? Founding)> FindFoundingAsync(
        ILogSource leader, uint group, ulong asker, CancellationToken token)
    {
        try
        {
            LogResponse response = await leader.FetchLogAsync(group, asker, default, isMembersOnly: false, token);
            return response.Answer switch
            {
                LogAnswer.Entries when Membership.Decode(response.Members.Span) is { } founding
                    => (CatchUpOutcome.Advanced, founding),
                LogAnswer.CutOff or LogAnswer.Conflict => (CatchUpOutcome.SnapshotNeeded, null),
                _ => (CatchUpOutcome.TryAnother, null),
            };
        }
        catch (IOException)
        {
            return (CatchUpOutcome.TryAnother, null);
        }
    }

    /// <summary>A voter gets its entries from the leader, and must not act on the responses of a deposed one. Only the
    /// committed membership of a leader that is not outdated shows that the replica no longer votes.</summary>
    private static async Task<bool> IsRemovedAsync(
        GroupLog log, LogResponse first, ILogSource leader, CancellationToken token)
    {
        if (first.Answer == LogAnswer.NotLeading || first.Term < log.Term)
        {
            return false;
        }

        // This position exists once the leader has committed an entry of its term, and so knows all earlier commits.
        LogResponse committed = await leader.FetchLogAsync(
            log.Identity.Group, log.Identity.Replica, new(first.CommitIndex, first.Term), isMembersOnly: true, token);
        return committed.Answer == LogAnswer.Entries
            && Membership.Decode(committed.Members.Span)?.Voters.Contains(log.Identity.Replica) == false;
    }

    private static async Task<(CatchUpOutcome Outcome, long Lag)> TakeAsync(
        GroupLog log, LogPosition position, LogResponse response)
    {
        await log.UpdateTermAsync(response.Term, resetVote: true);
        List<LogEntry> entries = SnapshotEntries.Of(response);
        ReceiveVerdict verdict = await log.ReceiveAsync(response.Term, position, entries);
        if (verdict is not ReceiveVerdict.Accepted)
        {
            return (verdict is ReceiveVerdict.Mismatch ? CatchUpOutcome.SnapshotNeeded : CatchUpOutcome.TryAnother, 0);
        }

        log.Commit(response.CommitIndex);
        long lag = response.CommitIndex - position.Index;
        bool isCaughtUp = position.Index + entries.Count >= response.CommitIndex;
        return (isCaughtUp ? CatchUpOutcome.CaughtUp : CatchUpOutcome.Advanced, lag);
    }
}
