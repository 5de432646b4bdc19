using System.Runtime.CompilerServices;
using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Links;

namespace DynaCluster.Consensus;

/// <summary>
/// Handles frames from other replicas. A frame that cannot be read, or handled right now, gets no response.
/// </summary>
public sealed partial class RaftGroup
{
    internal ValueTask HandleAsync(InboundFrame frame) => frame.Kind switch
    {
        FrameKind.AppendEntries => HandleEntriesAsync(frame),
        FrameKind.Heartbeat => HearAsync(frame),
        FrameKind.Vote or FrameKind.PreVote => VoteAsync(frame),
        FrameKind.TimeoutNow => StandAsync(frame),
        _ => ValueTask.CompletedTask,
    };

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask HandleEntriesAsync(InboundFrame frame)
    {
        if (EntriesRequest.Decode(frame.Body) is { } request)
        {
            ulong leader = frame.Route.Sender;
            EntriesAnswer answer = await _follower!.TakeAsync(leader, request); // set before frames arrive
            if (answer.Verdict == EntriesVerdict.Taken)
            {
                RecordLeader(leader, request.Term);
                _freshness.NoteContact();
            }

            frame.Reply(answer);
        }
    }

    private async ValueTask HearAsync(InboundFrame frame)
    {
        if (Heartbeat.Decode(frame.Body.Span) is { } heartbeat && _engine is { } engine)
        {
            TermAnswer answer = await engine.Cluster.HearAsync(frame.Route.Sender, heartbeat.Term, frame.Disconnected);
            if (answer.IsYes)
            {
                RecordLeader(frame.Route.Sender, heartbeat.Term);
                Log.SetCommonIndex(heartbeat.CommonIndex);
                NeedsSnapshot = !Log.Contains(heartbeat.Start);
                _freshness.Heard(heartbeat.Committed.Index, Log.AppliedIndex, heartbeat.Echo);
            }

            frame.Reply(answer with { Stamp = _freshness.Stamp });
            if (answer.IsYes)
            {
                await _follower!.LearnAsync(heartbeat.Term, heartbeat.Committed); // set before frames arrive
            }
        }
    }

    private async ValueTask VoteAsync(InboundFrame frame)
    {
        if (VoteRequest.Decode(frame.Body.Span) is { } request && _engine is { } engine)
        {
            ulong candidate = frame.Route.Sender;
            frame.Reply(frame.Kind == FrameKind.Vote
                ? await engine.Cluster.VoteAsync(candidate, request)
                : await engine.Cluster.HandlePreVoteAsync(candidate, request));
        }
    }

    /// <summary>Handles a TimeoutNow frame, with which the leader transfers leadership to this replica.</summary>
    private async ValueTask StandAsync(InboundFrame frame)
    {
        if (TimeoutNow.Decode(frame.Body.Span) is { } request && _engine is { } engine)
        {
            bool canLead = !engine.IsRetired && engine.Rules.AcceptsTransfer(request.Term, request.Last);
            frame.Reply(new TermAnswer(canLead, Log.Term, Log.AppliedIndex));
            if (canLead)
            {
                await engine.Rules.StandAsync(new EngineActions(this, engine), request.Term);
            }
        }
    }

    private async ValueTask AdoptTermAsync(ulong leader, long term)
    {
        if (_engine is { } engine)
        {
            await engine.Cluster.HearAsync(leader, term, disconnected: null);
        }
    }
}
