using DynaCluster.Consensus.Logs;

namespace DynaCluster.Consensus.Elections;

/// <summary>One replica's request for votes or pre-votes.</summary>
/// <param name="Patience">For how long responses count.</param>
public sealed record ElectionRound(bool IsPreVote, long BegunAt, TimeSpan Patience);

/// <summary>
/// Adapts one replica's elections to slow disks and processors. After each failed round, it waits twice as long for
/// responses, and longer before the next round. It outlives the replica's engines. Thread-safe.
/// </summary>
public sealed class ElectionPace(GroupLog log, ElectionSlots slots, ElectionTiming timing, TimeProvider time)
{
    private const uint CatalogGroup = 0;
    private const int FailuresMax = 5;

    /// <summary>A pre-vote waits for no disk, and a group must be quick to notice that a partition has healed.
    /// </summary>
    private const int PreVoteDoublingsMax = 3;

    /// <summary>A voter waits for the sync that is running, and then stores the term and its vote.</summary>
    private const int SyncsPerVote = 3;

    private readonly Lock _gate = new();
    private volatile int _failures;
    private ElectionRound? _round;
    private long? _endedAt;

    /// <summary>Whether this replica has voted or is voting, for itself or another, in an election that may still
    /// succeed. It grants no pre-vote meanwhile, because a second candidate would split the votes.</summary>
    public bool AwaitsOutcome => HasVotedWithin(timing.Answer) || Current is { IsPreVote: false };

    /// <summary>Whether the replica may ask for pre-votes now. The catalog needs no slot.</summary>
    public bool MayBegin
        => Current is null && !HasVotedWithin(Doubled(PreVoteDoublingsMax))
            && !HasEndedWithin((Doubled(PreVoteDoublingsMax + 1) / 2) - timing.Answer)
            && (log.Identity.Group == CatalogGroup || slots.HasRoom(isRetry: _failures > 0));

    /// <summary>For how long a candidate waits for votes. Its own disk predicts those of the voters.</summary>
    public TimeSpan VotePatience
        => Doubled(FailuresMax) + (SyncsPerVote * (log.LastVote?.Sync ?? default)) is var wanted
            && wanted < timing.VoteMax
            ? wanted
            : timing.VoteMax;

    private ElectionRound? Current
    {
        get
        {
            lock (_gate)
            {
                return _round;
            }
        }
    }

    /// <summary>Whether a round or a vote explains why the engine has been silent.</summary>
    public bool WasBusyWithin(TimeSpan span) => Current is not null || HasEndedWithin(span) || HasVotedWithin(span);

    /// <returns>The round, which the caller must pass to <see cref="End"/> once.</returns>
    public ElectionRound Begin(bool isPreVote)
    {
        slots.Enter();
        TimeSpan patience = isPreVote ? Doubled(PreVoteDoublingsMax) : VotePatience;
        lock (_gate)
        {
            return _round = new(isPreVote, time.GetTimestamp(), patience);
        }
    }

    /// <summary>A pre-vote that is denied promptly is no failure. The voters may only have heard the leader later.
    /// </summary>
    public void End(ElectionRound round, bool isWon)
    {
        slots.Exit();
        bool hasFailed = !isWon && (!round.IsPreVote || time.GetElapsedTime(round.BegunAt) > round.Patience / 2);
        lock (_gate)
        {
            if (ReferenceEquals(_round, round))
            {
                (_round, _endedAt) = (null, time.GetTimestamp());
                _failures = Math.Min(FailuresMax, _failures + (hasFailed ? 1 : 0));
            }
        }
    }

    /// <summary>The failures are forgotten once a leader has lasted.</summary>
    public void OnLeaderSeen()
    {
        if (_failures > 0 && !WasBusyWithin(timing.Deference))
        {
            _failures = 0;
        }
    }

    private TimeSpan Doubled(int doublingsMax) => timing.Answer * (1 << Math.Min(_failures, doublingsMax));

    private bool HasVotedWithin(TimeSpan span)
        => log.IsChangingBallot || (log.LastVote is { } vote && time.GetElapsedTime(vote.StoredAt) < span);

    private bool HasEndedWithin(TimeSpan span)
    {
        lock (_gate)
        {
            return _endedAt is { } at && time.GetElapsedTime(at) < span;
        }
    }
}
