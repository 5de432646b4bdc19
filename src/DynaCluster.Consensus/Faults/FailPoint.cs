namespace DynaCluster.Consensus.Faults;

/// <summary>The points at which a test build can be killed or stopped.</summary>
public enum FailPoint
{
    /// <summary>The node log has taken a batch from its queue but has not written any of it.</summary>
    AppendedBeforeSync,

    /// <summary>The batch is durable, but the groups have not been notified.</summary>
    SyncedBeforeTold,

    /// <summary>A follower has made the leader's entries durable but has not acknowledged them.</summary>
    FollowerDurableBeforeAcknowledge,

    /// <summary>Entries are committed but not yet applied.</summary>
    CommittedBeforeApplied,

    /// <summary>A term or vote is durable, but the caller has not been notified.</summary>
    BallotDurableBeforeReply,

    /// <summary>An election is won, but the term has no entry yet.</summary>
    ElectedBeforeFirstEntry,

    /// <summary>A membership entry is appended but not yet on this node's disk.</summary>
    MembershipBeforeOwnSync,

    /// <summary>A membership entry is on another voter's disk but not yet on this node's disk.</summary>
    MembershipReplicatedBeforeOwnSync,

    /// <summary>A chunk of a snapshot file has been written.</summary>
    SnapshotChunkWritten,

    /// <summary>A fetched state is complete and durable, but the node's log does not refer to it yet.</summary>
    SnapshotFetchedBeforeSwitch,

    /// <summary>The node's log refers to a fetched state, but the old state has not been deleted yet.</summary>
    SnapshotSwitchedBeforeSweep,
}
