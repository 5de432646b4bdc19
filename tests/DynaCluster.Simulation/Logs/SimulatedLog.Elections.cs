using DynaCluster.Consensus;
using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Replication;

namespace DynaCluster.Simulation.Logs;

/// <summary>Elections: trial votes, votes, terms.</summary>
public sealed partial class SimulatedLog
{
    private Campaign? _campaign;
    private ITimer? _timer;
    private long _electionDue;
    private ulong _leader;
    private long _heardAt = long.MinValue / 2;

    private ReplicaLinks Network => Links ?? throw new InvalidOperationException("A replica with others has links.");

    private long Now => Network.Process.Time.GetTimestamp();

    public Task HastenFirstElectionAsync(bool campaigns, CancellationToken token)
        => Links is null ? Task.CompletedTask : Rules.HastenFirstElectionAsync(this, campaigns, token);

    Task IElectionEngine.ExpireTimeoutAsync()
    {
        _turns.Add(TimeOutAsync);
        return Task.CompletedTask;
    }

    private void BeginElections()
    {
        Network.Host(_identity, Receive);
        _timer = Network.Process.Time.CreateTimer(
            _ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        PostponeElection();
        ArmTimer(_electionDue);
    }

    private void EndElections()
    {
        Links?.Leave(_identity);
        _timer?.Dispose();
    }

    private void PostponeElection()
        => _electionDue = Now + Network.NextTicks(Timing.Election.Ticks, 2 * Timing.Election.Ticks);

    private void ArmTimer(long due)
        => _timer?.Change(TimeSpan.FromTicks(Math.Max(1, due - Now)), Timeout.InfiniteTimeSpan);

    private void OnTimer()
    {
        if (_closed)
        {
            return;
        }

        if (_replicator is not null)
        {
            Beat();
            ArmTimer(Now + Timing.Heartbeat.Ticks);
            return;
        }

        if (Now >= _electionDue)
        {
            PostponeElection();
            Patrol();
            _turns.Add(TimeOutAsync);
        }

        ArmTimer(_electionDue);
    }

    /// <summary>The watchdog. Production would replace the engine, which loses only the election in progress.</summary>
    private void Patrol()
    {
        if (!IsAlone && !Rules.IsHealthyNonLeader(isEngineIntact: true, _node.CommitAge))
        {
            _campaign = null;
            _rules = new ElectionRules(Log, _state, Fitness, Timing.Rules, _node.Time) { Pace = Rules.Pace };
        }
    }

    private Task TimeOutAsync()
        => !_closed && _replicator is null && Rules.OnElectionTimeout(Log.Term) is var next and not Candidacy.Wait
            ? CampaignAsync(isTrial: next == Candidacy.AskForPreVotes)
            : Task.CompletedTask;

    private async Task CampaignAsync(bool isTrial)
    {
        if (_closed || _replicator is not null || !Log.Members.Voters.Contains(_identity.Replica))
        {
            return;
        }

        long term = isTrial ? Log.Term + 1 : await Log.IncrementTermAsync(_identity.Replica);
        Campaign campaign = new(term, Rules.Pace.Begin(isTrial), new VoteCount(Log.Members));
        _campaign = campaign;
        VoteAsked asked = new(term, Log.Last, isTrial, IsRequested: !isTrial && Rules.OnCandidacy(term));
        if (asked is { IsTrial: false, IsRequested: false })
        {
            Watch?.StoodUnasked();
        }

        foreach (ulong voter in Log.Members.Voters)
        {
            if (voter != _identity.Replica)
            {
                GoOn(AskVoteAsync(voter, asked, campaign));
            }
        }

        if (CountVote(_identity.Replica, isGiven: true, campaign))
        {
            await WinAsync(campaign);
        }
    }

    private async Task AskVoteAsync(ulong voter, VoteAsked asked, Campaign campaign)
    {
        VoteAnswered? answer = await Network.CallAsync(
            _identity, voter, asked, campaign.Round.Patience, CancellationToken.None) as VoteAnswered;
        bool wins = CountVote(voter, answer?.IsGiven == true, campaign);
        if (answer is not null)
        {
            _turns.Add(async () =>
            {
                await NoteTermAsync(answer.Term);
                await (wins ? WinAsync(campaign) : Task.CompletedTask);
            });
        }
    }

    /// <returns>Whether this vote has completed the majority.</returns>
    private bool CountVote(ulong voter, bool isGiven, Campaign campaign)
    {
        if (campaign.IsDecided)
        {
            return false;
        }

        campaign.Votes.Note(voter, isGiven);
        if (campaign.IsDecided)
        {
            Rules.Pace.End(campaign.Round, campaign.Votes.IsWon);
        }

        return campaign.Votes.IsWon;
    }

    private async Task WinAsync(Campaign campaign)
    {
        if (_campaign != campaign || _closed)
        {
            return;
        }

        _campaign = null;
        if (campaign.Round.IsPreVote)
        {
            await CampaignAsync(isTrial: false);
        }
        else
        {
            Lead(campaign.Term);
        }
    }

    private async Task AnswerVoteAsync(ulong from, VoteAsked asked, Action<RaftMessage> answer)
    {
        bool hearsLeader = _replicator is not null || (!IsFickle && Now - _heardAt < Timing.Election.Ticks);
        bool isGiven = false;
        if (asked.IsRequested)
        {
            Log.ReleasePromise(asked.Term - 1);
        }

        if (asked.IsRequested || !hearsLeader)
        {
            if (!asked.IsTrial)
            {
                await NoteTermAsync(asked.Term);
            }

            isGiven = asked.IsTrial
                ? asked.Term > Log.Term && IsUpToDate(asked.Last) && !Rules.Pace.AwaitsOutcome
                : await VoteAsync(from, asked);
        }

        answer(new VoteAnswered(Log.Term, isGiven));
    }

    private async Task<bool> VoteAsync(ulong from, VoteAsked asked)
    {
        ulong votedFor = Log.Ballot.VotedFor;
        if (asked.Term != Log.Term || (votedFor != 0 && votedFor != from) || !IsUpToDate(asked.Last))
        {
            return false;
        }

        PostponeElection();
        if (votedFor == 0)
        {
            await Log.VoteAsync(from);
        }

        return true;
    }

    /// <summary>Follows whoever has a later term.</summary>
    private async Task NoteTermAsync(long term)
    {
        if (term > Log.Term)
        {
            _campaign = null;
            _leader = 0;
            StepDown();
            await Log.UpdateTermAsync(term, resetVote: true);
        }
    }

    private bool IsUpToDate(LogPosition last)
        => last.Term > Log.Last.Term || (last.Term == Log.Last.Term && last.Index >= Log.Last.Index);

    private sealed record Campaign(long Term, ElectionRound Round, VoteCount Votes)
    {
        public bool IsDecided => Votes.IsWon || Votes.IsLost;
    }
}
