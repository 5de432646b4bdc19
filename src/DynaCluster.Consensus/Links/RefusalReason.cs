namespace DynaCluster.Consensus.Links;

/// <summary>
/// Why a peer did not handle a frame. The values are part of the wire format. A rejection never counts as a vote or an
/// acknowledgement.
/// </summary>
public enum RefusalReason : byte
{
    None = 0,

    /// <summary>The frame belongs to another cluster.</summary>
    OtherCluster = 1,

    /// <summary>The peer has no replica of this group.</summary>
    UnknownGroup = 2,

    /// <summary>The peer's replica of this group is not the one that the frame is addressed to.</summary>
    OtherReplica = 3,

    /// <summary>The peer's version does not know this kind of frame.</summary>
    UnknownKind = 4,

    /// <summary>The group's inbox on the peer is full.</summary>
    Busy = 5,

    /// <summary>The peer's handler failed.</summary>
    Failed = 6,

    /// <summary>The replica has a higher term. Used only in response to <see cref="FrameKind.Confirm"/>.</summary>
    HigherTerm = 7,
}
