namespace DynaCluster.Consensus.Logs.Segments;

/// <summary>The kinds of operation in a segment's frame. The values are part of the on-disk format.</summary>
internal enum SegmentOperation : byte
{
    /// <summary>The record of an entry: a new one, or one that was moved here.</summary>
    Append = 1,

    TruncateSuffix = 2,
    TruncatePrefix = 3,
    SetMetadata = 4,

    /// <summary>In a segment header: the first and last index of a group.</summary>
    Group = 5,

    /// <summary>In a segment header: an earlier segment that is still needed, and its end offset.</summary>
    Segment = 6,
}
