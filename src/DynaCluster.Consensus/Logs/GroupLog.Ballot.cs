using DynaCluster.Consensus.Faults;
using DynaCluster.Model;
using DynaCluster.Model.Flows;

namespace DynaCluster.Consensus.Logs;

/// <param name="Sync">How long the disk took to store the vote.</param>
public sealed record StoredVote(long StoredAt, TimeSpan Sync);

public sealed partial class GroupLog
{
    private volatile Task _ballotChange = Task.CompletedTask;

    public bool IsChangingBallot => !_ballotChange.IsCompleted;

    /// <summary>Null if the replica has not voted since it was opened.</summary>
    public StoredVote? LastVote { get; private set; }

    /// <summary>
    /// Increments the term and casts a vote in it, after waiting for any vote promise to expire. The new term becomes
    /// current only when it is durable, and the task completes after that.
    /// </summary>
    public async ValueTask<long> IncrementTermAsync(ulong votedFor)
        => (await ChangeBallotAsync(current => new Ballot(checked(current.Term + 1), votedFor))).Term;

    /// <summary>
    /// Adopts a term seen on another replica, unless it is not higher than the current one. The change is durable when
    /// the task completes.
    /// </summary>
    public async ValueTask UpdateTermAsync(long term, bool resetVote)
        => await ChangeBallotAsync(current => term > current.Term
            ? new Ballot(term, resetVote ? 0 : current.VotedFor)
            : current); // a vote is never reset within its term

    /// <summary>
    /// Votes in the current term, after waiting for any vote promise to expire. The vote is durable when the task
    /// completes, and therefore before it can be sent.
    /// </summary>
    public async ValueTask VoteAsync(ulong replica)
        => await ChangeBallotAsync(current => current with { VotedFor = replica });

    /// <summary>Serializes ballot changes. Each one starts from the durable result of the previous one.</summary>
    private Task<Ballot> ChangeBallotAsync(Func<Ballot, Ballot> change)
    {
        lock (_gate)
        {
            Task<Ballot> changing = WriteBallotAsync(_ballotChange, change);
            _ballotChange = changing;
            return changing;
        }
    }

    private async Task<Ballot> WriteBallotAsync(Task before, Func<Ballot, Ballot> change)
    {
        try
        {
            await before.OnContext();
        }
        catch (InvariantBrokenException)
        {
            // The caller of the previous change has received this exception.
        }

        Ballot current = Ballot;
        Ballot next = change(current);
        if (next == current)
        {
            return current;
        }

        Invariant.That(next.Term > current.Term || (next.Term == current.Term && current.VotedFor == 0));
        if (next.VotedFor != 0)
        {
            await WaitForPromiseExpiryAsync(next.Term);
        }

        long begun = Time.GetTimestamp();
        await _node.WriteAsync(this, (LogMetadataKey.Ballot, next.Encode())).OnContext();
        LastVote = next.VotedFor == 0 ? LastVote : new(Time.GetTimestamp(), Time.GetElapsedTime(begun));
        FailPoints.Reach(FailPoint.BallotDurableBeforeReply);
        lock (_gate)
        {
            if (next.Term > _ballot.Term)
            {
                _leadingTerm = 0;
            }

            _ballot = next;
            Volatile.Write(ref _term, next.Term);
        }

        return next;
    }
}
