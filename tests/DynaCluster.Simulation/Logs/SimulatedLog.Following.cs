using DynaCluster.Consensus;
using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Replication;
using DynaCluster.Model.Log;

namespace DynaCluster.Simulation.Logs;

/// <summary>What comes from others, in turn; a wait for durability holds up nothing.</summary>
public sealed partial class SimulatedLog
{
    private FollowerLog FollowerLog => _follower ?? throw new InvalidOperationException("The group is not started.");

    private void Receive(ulong from, RaftMessage message, Action<RaftMessage> answer)
    {
        if (message is ConfirmationAsked asked)
        {
            answer(new ConfirmationAnswered(Log.Term, Log.Confirm(asked.Term))); // not in turn
        }
        else
        {
            _turns.Add(() => ReceiveAsync(from, message, answer));
        }
    }

    private async Task ReceiveAsync(ulong from, RaftMessage message, Action<RaftMessage> answer)
    {
        if (_closed)
        {
            return;
        }

        if (message is VoteAsked asked)
        {
            await AnswerVoteAsync(from, asked, answer);
            return;
        }

        await NoteTermAsync(message.Term);
        if (message.Term == Log.Term && message is EntriesAsked or BeatAsked)
        {
            Hear(from);
        }

        switch (message)
        {
            case EntriesAsked sent:
                GoOn(TakeAsync(from, sent.Request, answer));
                break;
            case BeatAsked beat:
                Hear(beat);
                answer(new BeatAnswered(Log.Term, Log.AppliedIndex, _freshness?.Stamp ?? 0));
                GoOn(FollowerLog.LearnAsync(beat.Term, beat.Committed).AsTask());
                break;
            case ElectionBidden bidden:
                bool accepts = Rules.AcceptsTransfer(bidden.Term, bidden.Last);
                answer(new BidAnswered(Log.Term, accepts));
                await (accepts ? Rules.StandAsync(this, bidden.Term) : Task.CompletedTask);
                break;
        }
    }

    private void Hear(ulong leader)
    {
        _campaign = null;
        _heardAt = Now;
        _leader = leader;
        NoteLeader(leader);
        _freshness?.NoteContact();
        PostponeElection();
    }

    private void Hear(BeatAsked beat)
    {
        if (beat.Term == Log.Term)
        {
            Rules.OnLeaderHeard(beat.Disconnected);
            NeedsSnapshot = !Log.Contains(beat.Start);
            _freshness?.Heard(beat.Committed.Index, Log.AppliedIndex, beat.Echo);
        }
    }

    private async Task TakeAsync(ulong from, EntriesRequest request, Action<RaftMessage> answer)
    {
        foreach (LogEntry entry in request.Entries)
        {
            Watch?.Placed(_identity, new LogPosition(entry.Index, entry.Term), entry.Kind, entry.Payload.Span);
        }

        EntriesAnswer taken = await FollowerLog.TakeAsync(from, request);
        if (!_closed)
        {
            answer(new EntriesAnswered(taken));
        }
    }
}
