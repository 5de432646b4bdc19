namespace DynaCluster.Consensus.Links;

/// <summary>
/// A frame's request or response type. The values are part of the wire format. Senders and handlers define the bodies,
/// except for <see cref="Confirm"/> and <see cref="Refusal"/>.
/// </summary>
public enum FrameKind : byte
{
    Vote = 1,
    PreVote = 2,
    AppendEntries = 3,

    /// <summary>The read barrier requests of many groups. The receiver responds without the Raft engine.</summary>
    Confirm = 4,

    /// <summary>The leader asks a voter to stand for election immediately.</summary>
    TimeoutNow = 5,

    /// <summary>Asks a leader to transfer its leadership. Replicas neither send nor handle it.</summary>
    TransferLeadership = 6,

    /// <summary>
    /// Announces a snapshot, whose files are fetched out of band. Replicas neither send nor handle it.
    /// </summary>
    InstallSnapshot = 7,

    /// <summary>A leader's heartbeat, which carries no entries.</summary>
    Heartbeat = 8,
    Reply = 128,
    Refusal = 129,

    /// <summary>The responses to <see cref="Confirm"/>.</summary>
    ConfirmReply = 130,
}
