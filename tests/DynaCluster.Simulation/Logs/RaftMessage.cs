using DynaCluster.Consensus;
using DynaCluster.Consensus.Frames;

namespace DynaCluster.Simulation.Logs;

/// <summary>What replicas of a group say to each other. Immutable; the payloads belong to the message.</summary>
/// <param name="Term">The sender's; of a trial vote the one that it would begin.</param>
public abstract record RaftMessage(long Term);

/// <param name="IsTrial">A pre-vote: nobody's term changes.</param>
/// <param name="IsRequested">The leader asked for this election: that it is alive is no reason to refuse.</param>
public sealed record VoteAsked(long Term, LogPosition Last, bool IsTrial, bool IsRequested) : RaftMessage(Term);

public sealed record VoteAnswered(long Term, bool IsGiven) : RaftMessage(Term);

public sealed record EntriesAsked(EntriesRequest Request) : RaftMessage(Request.Term);

public sealed record EntriesAnswered(EntriesAnswer Answer) : RaftMessage(Answer.Term);

/// <summary>Somebody leads, and has committed so far.</summary>
/// <param name="Start">The position before the first entry of the leader's log.</param>
/// <param name="Echo">The follower's last stamp.</param>
public sealed record BeatAsked(long Term, LogPosition Committed, LogPosition Start, long Echo) : RaftMessage(Term)
{
    /// <summary>Completes when the leader's connection closes, because its process has ended.</summary>
    public Task Disconnected { get; init; } = Task.CompletedTask;
}

public sealed record BeatAnswered(long Term, long AppliedIndex, long Stamp) : RaftMessage(Term);

/// <summary>Is there nobody of a later term that you know?</summary>
public sealed record ConfirmationAsked(long Term) : RaftMessage(Term);

public sealed record ConfirmationAnswered(long Term, bool IsConfirmed) : RaftMessage(Term);

/// <summary>The receiver may begin an election at once, if it has everything.</summary>
public sealed record ElectionBidden(long Term, LogPosition Last) : RaftMessage(Term);

public sealed record BidAnswered(long Term, bool IsAccepted) : RaftMessage(Term);

/// <summary>A message with its envelope. Whoever is not the receiver that it names refuses it.</summary>
/// <param name="Call">Positive: asks for an answer under the negative of it; 0: for none.</param>
public sealed record RaftFrame(Guid Cluster, uint Group, ulong From, ulong To, long Call, RaftMessage Message)
{
    /// <summary>The sender's node. A response returns on its request's connection, without a lookup.</summary>
    public int FromNode { get; init; }

    /// <summary>The run of the sender's process; 0 in a scripted cluster.</summary>
    public ulong FromRun { get; init; }
}
