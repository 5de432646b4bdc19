namespace DynaCluster.Consensus.Links;

/// <summary>How a call to a peer ended.</summary>
public enum CallOutcome
{
    /// <summary>
    /// The peer was unreachable, the connection broke, or a queue is full. The peer may have handled the frame.
    /// </summary>
    Unavailable,

    /// <summary>The peer did not respond in time. It may have handled the frame, or may still do so.</summary>
    TimedOut,

    /// <summary>The peer did not handle the frame; <see cref="PeerReply.Refusal"/> says why.</summary>
    Refused,
    Answered,
}
