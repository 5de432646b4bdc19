using DynaCluster.Consensus;
using DynaCluster.Consensus.Elections;
using DynaCluster.Model.Log;

namespace DynaCluster.Simulation.Logs;

/// <summary>Handing over the leadership, and changing who votes.</summary>
public sealed partial class SimulatedLog
{
    /// <summary>The term whose leadership a transfer has paused, and who waits for the next leader.</summary>
    private (long Term, TaskCompletionSource<ulong> Successor)? _paused;

    public ValueTask<TransferOutcome> TransferLeadershipAsync(ulong replica, CancellationToken token)
        => _leadership is null || _replicator is not { } replicator || _closed
            ? ValueTask.FromResult(TransferOutcome.NotLeading)
            : Rules.TransferAsync(this, replicator, replica, token);

    Task<ulong> IElectionEngine.PauseLeadershipAsync(long term)
    {
        if (_leadership?.Term == term)
        {
            EndLeadership();
        }

        _barrier?.GiveUpLease(term);
        _paused = (term, new TaskCompletionSource<ulong>());
        return _paused.Value.Successor.Task;
    }

    void IElectionEngine.ResumeLeadership()
    {
        _paused = null;
        if (_leadership is null && _replicator is { } replicator && Log.Term == replicator.Term && !_closed)
        {
            Log.BeginLeadership(replicator.Term);
            GainLeadership(replicator.Term);
        }
    }

    async Task<bool> IElectionEngine.AskToStandAsync(
        ulong replica, long term, LogPosition last, CancellationToken token)
        => await Network.CallAsync(_identity, replica, new ElectionBidden(term, last), token)
            is BidAnswered { IsAccepted: true };

    public ValueTask<bool> ReachesAsync(ulong replica, CancellationToken token)
        => AskConfirmationAsync(replica, Log.Term, token);

    public ValueTask<MembershipRefusal> AddVoterAsync(ulong replica, CancellationToken token)
        => ChangeAsync(Log.Members.With(replica), token);

    public ValueTask<MembershipRefusal> RemoveVoterAsync(ulong replica, CancellationToken token)
        => replica == _identity.Replica && _leadership is not null
            ? ValueTask.FromResult(MembershipRefusal.IsLeader)
            : ChangeAsync(Log.Members.Without(replica), token);

    /// <summary>Whether this replica still leads when it has applied what it has appended up to the index.</summary>
    public async ValueTask<bool> IsCommittedAsync(long index)
        => _leadership is { } leadership && await IsCommittedAsync(index, leadership, CancellationToken.None);

    private void NoteLeader(ulong leader)
    {
        if (_paused is var (term, successor) && Log.Term > term)
        {
            Network.Process.Post(_ => successor.TrySetResult(leader), null);
        }
    }

    private async ValueTask<MembershipRefusal> ChangeAsync(Membership next, CancellationToken token)
    {
        if (_leadership is not { } leadership || _closed)
        {
            return MembershipRefusal.NotLeading;
        }

        (MembershipRefusal refusal, LogPosition place) = Log.TryAppendMembership(leadership.Term, next);
        if (refusal != MembershipRefusal.None)
        {
            return refusal;
        }

        Watch?.Placed(_identity, place, LogEntryKind.Configuration, next.Encode());
        _replicator?.Wake();
        return await IsCommittedAsync(place.Index, leadership, token)
            ? MembershipRefusal.None
            : MembershipRefusal.LeadershipLost;
    }

    private async ValueTask<bool> IsCommittedAsync(long index, Leadership leadership, CancellationToken token)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(token, leadership.Lost);
        try
        {
            await Log.WaitForAppliedAsync(index, over.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return false;
        }

        return Holds(leadership);
    }
}
