namespace DynaCluster.Consensus.Logs;

/// <summary>What a leader learns about its followers apart from their acknowledgements.</summary>
public sealed partial class GroupLog
{
    private readonly Dictionary<ulong, long> _stamps = [];
    private readonly HashSet<ulong> _forgetful = [];

    /// <summary>Raised with a voter that has acknowledged the whole log, but has not applied what is committed. It may
    /// have lost entries, which only a request would show.</summary>
    public event Action<ulong>? FollowerLags;

    /// <summary>The voters that have lost entries which they had acknowledged to this replica. They may have forgotten
    /// a vote too, so they must be renewed.</summary>
    public IReadOnlyList<ulong> ForgetfulVoters => Read(() => Members.Voters.Where(_forgetful.Contains).ToArray());

    /// <summary>Returns the last committed entry for a heartbeat, and the voter's last stamp. The stamp is 0 until an
    /// entry of this term is committed, because the commit index may lack acknowledged writes before that.</summary>
    public (LogPosition Committed, long Echo) CommittedFor(ulong voter)
    {
        lock (_gate)
        {
            LogPosition committed = new(QuorumIndex, TermOf(QuorumIndex));
            return (committed, committed.Term == _ballot.Term ? _stamps.GetValueOrDefault(voter) : 0);
        }
    }

    /// <param name="stamp">See <see cref="ReadFreshness.Stamp"/>.</param>
    public void HeartbeatAnswered(ulong voter, long term, long applied, long stamp)
    {
        Acknowledged(voter, term, durable: 0, applied);
        bool lags;
        lock (_gate)
        {
            _stamps[voter] = stamp;
            lags = applied < _commit && AcknowledgementOf(voter).Durable >= _last;
        }

        if (lags)
        {
            FollowerLags?.Invoke(voter);
        }
    }

    /// <summary>Withdraws a voter's acknowledgements, so that they commit nothing more.</summary>
    public void NoteLostEntries(ulong voter)
    {
        lock (_gate)
        {
            _acknowledged.Remove(voter);
            _forgetful.Add(voter);
        }
    }
}
