using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Replication;

namespace DynaCluster.Consensus.Engine;

/// <summary>
/// One round of vote or pre-vote requests to all voters of the latest membership. The round is decided as soon as a
/// majority is certain or impossible, so an unresponsive voter does not delay it. The engine's own tally follows this
/// outcome.
/// </summary>
internal sealed class VoteRound
{
    private readonly HashSet<ulong> _servedMembers = [];
    private readonly VoteCount _count;
    private readonly TaskCompletionSource<bool> _decision = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private readonly FrameKind _kind;
    private readonly EngineParts _parts;
    private readonly VoteRequest _request;
    private readonly ElectionRound _round;
    private long _higherTerm;

    private VoteRound(EngineParts parts, FrameKind kind, VoteRequest request, Membership members)
    {
        _parts = parts;
        _kind = kind;
        _request = request;
        _count = new VoteCount(members);
        _round = parts.Rules.Pace.Begin(isPreVote: kind == FrameKind.PreVote);
    }

    /// <summary>Completes with true if a majority granted the request.</summary>
    public Task<bool> Decision => _decision.Task;

    /// <summary>The highest term in a response, if it is above the requested term; otherwise 0.</summary>
    public long HigherTerm => Volatile.Read(ref _higherTerm);

    /// <summary>Completes when every request has received a response or has been abandoned.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    public static VoteRound Begin(EngineParts parts, FrameKind kind, VoteRequest request, CancellationToken token)
    {
        Membership members = parts.Log.Members; // a voter that is counted but not asked would leave it undecided
        var round = new VoteRound(parts, kind, request, members);
        round.Note(parts.Replica, isGranted: true);
        round.Ended = Task.WhenAll(members.Voters
            .Where(v => v != parts.Replica)
            .Select(v => round.RequestVoteAsync(v, token)));
        return round;
    }

    /// <summary>
    /// Claims this round for the engine's request to a member. The engine asks each member once per round, and the
    /// rounds of one term are otherwise identical, so a second request for the same member needs a new round.
    /// </summary>
    /// <returns>False if the request belongs to another round.</returns>
    public bool Serves(FrameKind kind, long term, ulong member)
    {
        lock (_gate)
        {
            return kind == _kind && term == _request.Term && _servedMembers.Add(member);
        }
    }

    private async Task RequestVoteAsync(ulong voter, CancellationToken token)
    {
        bool isGranted = false;
        try
        {
            using PeerReply reply = await _parts.Links.CallAsync(
                _parts.RouteTo(voter), _kind, _request, _round.Patience, token);
            if (reply.Outcome == CallOutcome.Answered && TermAnswer.Decode(reply.Body.Span) is { } answer)
            {
                isGranted = answer.IsYes;
                RecordTerm(answer.Term);
            }
        }
        catch (OperationCanceledException)
        {
        }
        finally
        {
            Note(voter, isGranted);
        }
    }

    private void RecordTerm(long term)
    {
        lock (_gate)
        {
            if (term > _request.Term)
            {
                Volatile.Write(ref _higherTerm, Math.Max(term, _higherTerm));
                Decide(isWon: false);
            }
        }
    }

    /// <summary>Requires the lock.</summary>
    private void Decide(bool isWon)
    {
        if (!Decision.IsCompleted)
        {
            _parts.Rules.Pace.End(_round, isWon);
            _decision.SetResult(isWon);
        }
    }

    private void Note(ulong voter, bool isGranted)
    {
        lock (_gate)
        {
            _count.Note(voter, isGranted);
            if (_count.IsWon || _count.IsLost)
            {
                Decide(_count.IsWon);
            }
        }
    }
}
