namespace DynaCluster.Consensus.Logs;

/// <summary>
/// Keys of the metadata that a store keeps for a group in addition to its entries. The values are part of the on-disk
/// format.
/// </summary>
public enum LogMetadataKey : byte
{
    /// <summary>The cluster, group and replica that the log belongs to.</summary>
    Identity = 1,

    /// <summary>Current term and the vote given in it.</summary>
    Ballot = 2,

    /// <summary>The index, term and membership at which the log's prefix was truncated.</summary>
    Start = 3,

    /// <summary>The name of the directory that holds the state. Absent while the group uses its initial one.</summary>
    Folder = 4,

    /// <summary>The last replica of the group that was retired on this node.</summary>
    Retired = 5,
}
