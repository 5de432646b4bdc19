using DynaCluster.Consensus.Engine;
using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Replication;

namespace DynaCluster.Consensus;

/// <summary>Leadership transfers and membership changes.</summary>
public sealed partial class RaftGroup
{
    private CancellationToken _engineLost;
    private int _isTransferring;

    public async ValueTask<TransferOutcome> TransferLeadershipAsync(ulong replica, CancellationToken token)
    {
        if (_leadership is not { } leadership || _engine is not { Replicator: { } replicator } engine
            || replicator.Term != leadership.Term)
        {
            return TransferOutcome.NotLeading;
        }

        if (replica == _identity.Replica || !Log.Members.Voters.Contains(replica))
        {
            return TransferOutcome.NotAVoter;
        }

        if (Interlocked.Exchange(ref _isTransferring, 1) == 1)
        {
            return TransferOutcome.Failed; // another transfer is in progress
        }

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(token, _stopping.Token);
        try
        {
            await replicator.WaitForAcknowledgedAsync(replica, Log.LastIndex, ending.Token)
                .WaitAsync(_timing.Patience, _node.Time, ending.Token);
            return await HandOverAsync(replicator, replica, ending.Token);
        }
        catch (TimeoutException)
        {
            return TransferOutcome.Failed;
        }
        finally
        {
            await ending.CancelAsync();
            GainLeadership(engine, _engineLost); // does nothing when the leadership is gone
            Volatile.Write(ref _isTransferring, 0);
        }
    }

    public async ValueTask<bool> ReachesAsync(ulong replica, CancellationToken token)
    {
        bool isReached = await AskConfirmationAsync(replica, Log.Term, token);
        await Task.Yield(); // leave the link's receive loop, where the response resumed this method
        return isReached;
    }

    public async Task HastenFirstElectionAsync(bool campaigns, CancellationToken token)
    {
        Log.NoteFirstRun();
        (long term, long begun) = (Log.Start.Term, _node.Time.GetTimestamp());
        ulong[] others = [.. Log.Members.Voters.Where(voter => voter != _identity.Replica)];
        while (campaigns && Log.Term == term && _node.Time.GetElapsedTime(begun) < _timing.Watch)
        {
            bool[] reached = await Task.WhenAll(others.Select(async voter => await ReachesAsync(voter, token)));
            if (2 * reached.Count(static one => one) >= others.Length && Log.Term == term && _engine is { } engine)
            {
                await engine.Cluster.StandAsync(term);
                return;
            }

            await Task.Delay(EngineTiming.RoundEnd, _node.Time, token);
        }
    }

    public ValueTask<MembershipRefusal> AddVoterAsync(ulong replica, CancellationToken token)
        => ChangeVotersAsync(Log.Members.With(replica), token);

    public ValueTask<MembershipRefusal> RemoveVoterAsync(ulong replica, CancellationToken token)
        => replica == _identity.Replica && _leadership is not null
            ? ValueTask.FromResult(MembershipRefusal.IsLeader)
            : ChangeVotersAsync(Log.Members.Without(replica), token);

    /// <summary>
    /// Stops appending, so that the target can get the whole log, and then asks the target to stand for election.
    /// </summary>
    /// <exception cref="TimeoutException"/>
    private async Task<TransferOutcome> HandOverAsync(
        Replicator replicator, ulong replica, CancellationToken token)
    {
        LeaderHint hint = _leader;
        RevokeLeadership();
        _barrier!.GiveUpLease(replicator.Term); // set by StartAsync
        LogPosition last = Log.Last;
        await replicator.WaitForAcknowledgedAsync(replica, last.Index, token)
            .WaitAsync(_timing.Election, _node.Time, token);
        await Log.WaitForAppliedAsync(last.Index, token).AsTask().WaitAsync(_timing.Election, _node.Time, token);
        var route = new FrameRoute(Group, _identity.Replica, replica);
        var request = new TimeoutNow(replicator.Term, last);
        using (PeerReply reply = await _node.Links.CallAsync(
            route, FrameKind.TimeoutNow, request, _timing.Answer, token))
        {
            if (reply.Outcome != CallOutcome.Answered || TermAnswer.Decode(reply.Body.Span) is not { IsYes: true })
            {
                return TransferOutcome.Failed;
            }
        }

        await hint.Changed.WaitAsync(_timing.Patience, _node.Time, token);
        return _leader.Replica == replica ? TransferOutcome.Transferred : TransferOutcome.NotLeading;
    }

    private async ValueTask<MembershipRefusal> ChangeVotersAsync(Membership next, CancellationToken token)
    {
        if (_leadership is not { } leadership)
        {
            return MembershipRefusal.NotLeading;
        }

        (MembershipRefusal refusal, LogPosition position) = Log.TryAppendMembership(leadership.Term, next);
        if (refusal != MembershipRefusal.None)
        {
            return refusal;
        }

        _engine?.Wake();
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(token, leadership.Lost);
        try
        {
            await Log.WaitForAppliedAsync(position.Index, ending.Token);
            bool isOther = Log.TermAt(position.Index) is { } term && term != position.Term;
            return isOther ? MembershipRefusal.LeadershipLost : MembershipRefusal.None;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return MembershipRefusal.LeadershipLost;
        }
    }
}
