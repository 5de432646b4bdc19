using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Engine;
using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Links;

namespace DynaCluster.Consensus;

/// <summary>Leadership transfers and membership changes.</summary>
public sealed partial class RaftGroup
{
    private CancellationToken _engineLost;

    public async ValueTask<TransferOutcome> TransferLeadershipAsync(ulong replica, CancellationToken token)
    {
        if (_leadership is not { } leadership || _engine is not { Replicator: { } replicator } engine
            || replicator.Term != leadership.Term)
        {
            return TransferOutcome.NotLeading;
        }

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(token, _stopping.Token);
        return await engine.Rules.TransferAsync(new EngineActions(this, engine), replicator, replica, ending.Token);
    }

    public async ValueTask<bool> ReachesAsync(ulong replica, CancellationToken token)
    {
        bool isReached = await AskConfirmationAsync(replica, Log.Term, token);
        await Task.Yield(); // leave the link's receive loop, where the response resumed this method
        return isReached;
    }

    public Task HastenFirstElectionAsync(bool campaigns, CancellationToken token) => _engine is { } engine
        ? engine.Rules.HastenFirstElectionAsync(new EngineActions(this, engine), campaigns, token)
        : throw new InvalidOperationException("The group is not started.");

    public ValueTask<MembershipRefusal> AddVoterAsync(ulong replica, CancellationToken token)
        => ChangeVotersAsync(Log.Members.With(replica), token);

    public ValueTask<MembershipRefusal> RemoveVoterAsync(ulong replica, CancellationToken token)
        => replica == _identity.Replica && _leadership is not null
            ? ValueTask.FromResult(MembershipRefusal.IsLeader)
            : ChangeVotersAsync(Log.Members.Without(replica), token);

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

    internal sealed class EngineActions(RaftGroup group, EngineRun engine) : IElectionEngine
    {
        public ValueTask<bool> ReachesAsync(ulong replica, CancellationToken token)
            => group.ReachesAsync(replica, token);

        public Task ExpireTimeoutAsync() => engine.Cluster.ExpireTimeoutAsync();

        public Task<ulong> PauseLeadershipAsync(long term)
        {
            LeaderHint hint = group._leader;
            group.RevokeLeadership(term);
            group._barrier!.GiveUpLease(term); // set by StartAsync
            return hint.Successor;
        }

        public void ResumeLeadership() => group.GainLeadership(engine, group._engineLost);

        public async Task<bool> AskToStandAsync(ulong replica, long term, LogPosition last, CancellationToken token)
        {
            TimeoutNow request = new(term, last);
            using PeerReply reply = await group._node.Links.CallAsync(
                engine.Cluster.Parts.RouteTo(replica), FrameKind.TimeoutNow, request, group._timing.Answer, token);
            return reply.Outcome == CallOutcome.Answered && TermAnswer.Decode(reply.Body.Span) is { IsYes: true };
        }
    }
}
