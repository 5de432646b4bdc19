using System.Diagnostics;
using DotNext.Net.Cluster.Consensus.Raft;
using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model;
using DynaCluster.Model.Flows;

namespace DynaCluster.Consensus.Engine;

/// <summary>
/// The Raft engine (DotNext) for one replica of one group: runs elections and detects the loss of a quorum. Its member
/// list follows the latest membership in the log; a <see cref="VoteRound"/> decides each election.
/// </summary>
internal sealed class EngineCluster(EngineParts parts) : RaftCluster<EngineMember>(parts)
{
    private readonly Lock _gate = new();
    private readonly List<VoteRound> _rounds = [];
    private readonly AsyncSignal _membersChanged = new();
    private readonly ITimer _roundEnded = parts.Time.CreateTimer(
        static _ => CollectorMode.Restore(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    /// <summary>The engine's own election timeout while it is shortened; otherwise 0.</summary>
    private int _normalElectionTimeout;

    /// <summary>The same while it is extended.</summary>
    private int _unextendedTimeout;
    private Task _memberSync = Task.CompletedTask;
    private long _wonTerm;

    public EngineParts Parts => parts;

    /// <summary>The last term in which a majority of the latest membership voted for this replica.</summary>
    public long WonTerm => Volatile.Read(ref _wonTerm);

    /// <summary>False if a state transition has failed halfway.</summary>
    public bool IsIntact
    {
        get
        {
            try
            {
                _ = ConsensusToken;
                return true;
            }
            catch (UnreachableException)
            {
                return false;
            }
        }
    }

    public override async Task StartAsync(CancellationToken token = default)
    {
        parts.Log.MembersChanged += _membersChanged.Set;
        await SyncMembersAsync(extraMember: 0, token);
        await base.StartAsync(token);
        StartFollowing();
        _memberSync = SyncMembersAsync();
    }

    public override async Task StopAsync(CancellationToken token = default)
    {
        parts.Log.MembersChanged -= _membersChanged.Set;
        await base.StopAsync(token);
        await _roundEnded.DisposeAsync();
        _membersChanged.Set();
        await _memberSync;

        // A task of an election may still begin a round, which sends nothing, because its token is cancelled.
        Task[] rounds;
        lock (_gate)
        {
            rounds = [.. _rounds.Select(static round => round.Ended)];
        }

        await Task.WhenAll(rounds);
    }

    /// <summary>Handles a leader's heartbeat, or the later term of its entries.</summary>
    /// <inheritdoc cref="ElectionRules.OnLeaderHeard" path="/param"/>
    public async ValueTask<TermAnswer> HearAsync(ulong leader, long term, Task? disconnected)
    {
        Result<ReplicationStatus> result = await AppendEntriesAsync(
            ReplicaEndPoint.MemberId(leader), term, NoEntries.Instance, 0, 0, 0, 0, LifecycleToken);
        bool isAccepted = result.Value.Result != HeartbeatResult.Rejected;
        if (isAccepted)
        {
            parts.Rules.OnLeaderHeard(disconnected);
        }

        return new TermAnswer(isAccepted, parts.Log.Term, parts.Log.AppliedIndex);
    }

    /// <summary>Handles a candidate's vote request.</summary>
    public async ValueTask<TermAnswer> VoteAsync(ulong candidate, VoteRequest request)
    {
        await EnsureMemberAsync(candidate);
        if (request.IsRequested)
        {
            EngineFields.LeaderHeard(this) = default;
            parts.Log.ReleasePromise(request.Term - 1);
        }

        Result<bool> result = await VoteAsync(
            ReplicaEndPoint.MemberId(candidate), request.Term, request.Last.Index, request.Last.Term, 0,
            LifecycleToken);
        return new TermAnswer(result.Value, parts.Log.Term, parts.Log.AppliedIndex);
    }

    /// <summary>Handles a pre-vote request, which asks whether this replica would grant its vote.</summary>
    public async ValueTask<TermAnswer> HandlePreVoteAsync(ulong candidate, VoteRequest request)
    {
        if (parts.Rules.Pace.AwaitsOutcome)
        {
            return new TermAnswer(false, parts.Log.Term, parts.Log.AppliedIndex);
        }

        await EnsureMemberAsync(candidate);
        Result<PreVoteResult> result = await PreVoteAsync(
            ReplicaEndPoint.MemberId(candidate), request.Term, request.Last.Index, request.Last.Term, 0,
            LifecycleToken);
        return new TermAnswer(
            result.Value == PreVoteResult.Accepted, parts.Log.Term, parts.Log.AppliedIndex);
    }

    /// <summary>
    /// Returns the round that decides the engine's vote request to the member, starting one if needed.
    /// </summary>
    public VoteRound RequestVotes(long term, ulong member)
    {
        lock (_gate)
        {
            return FindRound(FrameKind.Vote, term, member)
                ?? BeginRound(FrameKind.Vote, term, member, parts.Rules.OnCandidacy(term));
        }
    }

    public void NoteWon(long term) => Volatile.Write(ref _wonTerm, term);

    /// <summary>
    /// Runs a pre-vote and returns whether a majority would vote for this replica. The engine calls this once for each
    /// member.
    /// </summary>
    public async Task<bool> RequestPreVotesAsync(long term, ulong member, CancellationToken token)
    {
        VoteRound? round;
        lock (_gate)
        {
            Candidacy candidacy = parts.Rules.OnElectionTimeout(term);
            if (candidacy == Candidacy.Stand)
            {
                return true;
            }

            RestoreTimeout();
            round = FindRound(FrameKind.PreVote, term + 1, member);
            if (round is null && candidacy == Candidacy.Wait)
            {
                return false;
            }

            round ??= BeginRound(FrameKind.PreVote, term + 1, member, isRequested: false);
        }

        bool isWon = await round.Decision.WaitAsync(token);
        if (round.HigherTerm > 0)
        {
            await AdoptTermAsync(round.HigherTerm, token);
        }

        return isWon;
    }

    /// <summary>Sends this leader's heartbeat to a member.</summary>
    /// <returns>Null if no response arrived in time.</returns>
    public async ValueTask<TermAnswer?> SendHeartbeatAsync(ulong member, long term, CancellationToken token)
    {
        (GroupLog log, bool keepsLeading) = (parts.Log, parts.Rules.OnHeartbeatDue());
        if (!log.Members.Voters.Contains(member))
        {
            return new TermAnswer(true, term, 0); // the member is about to leave the engine's list
        }

        if (!keepsLeading)
        {
            return null; // a round without a majority ends the leadership
        }

        (LogPosition committed, long echo) = log.CommittedFor(member);
        Heartbeat heartbeat = new(term, committed, log.Start, log.CommonIndex, echo);
        TermAnswer? answer = await HeartbeatCall.SendAsync(
            timeout => parts.Links.CallAsync(parts.RouteTo(member), FrameKind.Heartbeat, heartbeat, timeout, token),
            parts.Timing, parts.Time, token);
        _roundEnded.Change(ElectionTiming.RoundEnd, Timeout.InfiniteTimeSpan);
        if (answer is { IsYes: true } alive)
        {
            parts.Rules.OnHeartbeatAccepted();
            log.HeartbeatAnswered(member, term, alive.Applied, alive.Stamp);
        }

        return answer;
    }

    /// <summary>Makes the engine re-enter the follower state with the shortest election timeout.</summary>
    public async Task ExpireTimeoutAsync()
    {
        lock (_gate)
        {
            EndExtension();
            RestoreTimeout();
            (_normalElectionTimeout, EngineFields.ElectionTimeout(this)) = (EngineFields.ElectionTimeout(this), 1);
        }

        try
        {
            if (await EnableStandbyModeAsync(LifecycleToken))
            {
                await RevertToNormalModeAsync(LifecycleToken);
            }
        }
        catch (Exception e) when (IsCausedByStop(e))
        {
            // The next engine starts as a follower, with its own timeout.
        }
    }

    /// <summary>Makes the engine's candidacy, which is about to begin, outlast its round, so that late votes count.
    /// </summary>
    public void ExtendTimeout()
    {
        lock (_gate)
        {
            EndExtension();
            RestoreTimeout();
            Volatile.Write(ref _unextendedTimeout, EngineFields.ElectionTimeout(this));
            EngineFields.ElectionTimeout(this) += (int)parts.Rules.Pace.VotePatience.TotalMilliseconds;
        }
    }

    /// <summary>The candidate has read its timeout, which must not also be that of the next follower.</summary>
    public void EndExtension()
    {
        if (Interlocked.Exchange(ref _unextendedTimeout, 0) is var normal and not 0)
        {
            EngineFields.ElectionTimeout(this) = normal;
        }
    }

    private void RestoreTimeout()
    {
        lock (_gate)
        {
            if (_normalElectionTimeout != 0)
            {
                (EngineFields.ElectionTimeout(this), _normalElectionTimeout) = (_normalElectionTimeout, 0);
            }
        }
    }

    private bool IsCausedByStop(Exception fault)
        => LifecycleToken.IsCancellationRequested && fault is OperationCanceledException or ObjectDisposedException;

    private VoteRound? FindRound(FrameKind kind, long term, ulong member)
        => _rounds is [.., var last] && last.Serves(kind, term, member) ? last : null;

    private VoteRound BeginRound(FrameKind kind, long term, ulong member, bool isRequested)
    {
        _rounds.RemoveAll(c => c.Ended.IsCompleted);
        var request = new VoteRequest(term, parts.Log.Last, isRequested);
        var round = VoteRound.Begin(parts, kind, request, LifecycleToken);
        Invariant.That(round.Serves(kind, term, member));
        _rounds.Add(round);
        return round;
    }

    /// <summary>
    /// Adopts a higher term that a pre-vote has revealed. A voter rejects every request with a lower term. Without
    /// this, two replicas would reject each other forever if one has the longer log and the other the higher term.
    /// </summary>
    private async Task AdoptTermAsync(long term, CancellationToken token)
    {
        // This scope locks out every engine operation that depends on the term.
        await using ConfigurationChangeScope change = await ChangeConfigurationAsync(token);
        if (term > parts.Log.Term)
        {
            await AuditTrail.UpdateTermAsync(term, resetLastVote: true, token);
        }
    }

    /// <summary>
    /// Adds the candidate to the engine's member list if it is missing. The candidate may belong to a newer membership
    /// than this replica knows. Raft allows a vote for it, but the engine rejects candidates that it does not list.
    /// </summary>
    private async ValueTask EnsureMemberAsync(ulong candidate)
    {
        if (TryGetMember(ReplicaEndPoint.MemberId(candidate)) is null)
        {
            await SyncMembersAsync(candidate, LifecycleToken);
        }
    }

    private async Task SyncMembersAsync()
    {
        try
        {
            while (true)
            {
                await _membersChanged.WaitAsync();
                await SyncMembersAsync(extraMember: 0, LifecycleToken);
            }
        }
        catch (Exception e) when (IsCausedByStop(e))
        {
        }
    }

    private async Task SyncMembersAsync(ulong extraMember, CancellationToken token)
    {
        await using ConfigurationChangeScope change = await ChangeConfigurationAsync(token);
        IReadOnlyList<ulong> voters = parts.Log.Members.Voters;
        foreach (EngineMember member in change.Members.Values)
        {
            if (!voters.Contains(member.Replica) && member.Replica != extraMember)
            {
                change.MarkAsRemoved(member);
            }
        }

        foreach (ulong voter in voters.Append(extraMember))
        {
            if (voter != 0 && !change.Members.ContainsKey(ReplicaEndPoint.MemberId(voter)))
            {
                change.MarkAsAdded(new EngineMember(this, voter));
            }
        }
    }
}
