namespace DynaCluster.Consensus.Frames;

/// <summary>A follower's result for an <see cref="EntriesRequest"/>. The values are part of the wire format.</summary>
public enum EntriesVerdict : byte
{
    Unknown = 0,

    /// <summary>The entries are in the follower's log and durable.</summary>
    Taken = 1,

    /// <summary>The follower's log does not contain the position before the entries.</summary>
    Mismatch = 2,

    /// <summary>The follower's term differs from the request's.</summary>
    OtherTerm = 3,

    /// <summary>The follower has too much to write or to apply. The leader should retry later.</summary>
    Busy = 4,
}
