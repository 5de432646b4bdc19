namespace DynaCluster.Consensus.Logs;

/// <summary>
/// The last index of a group's log and the number of its tail. The number is needed because, after a tail is truncated,
/// the next tail reuses its indexes.
/// </summary>
internal readonly record struct LogEnd(long Index, int Tail);

/// <summary>Records of one group that become durable together.</summary>
internal readonly ref struct LogTail
{
    public required long First { get; init; }

    /// <summary>The encoded records, with the headers and checksums for their indexes.</summary>
    public required ReadOnlySpan<ReadOnlyMemory<byte>> Records { get; init; }

    /// <summary>The total size of the records.</summary>
    public required long Bytes { get; init; }

    /// <summary>Whether the same atomic write first removes all entries from <see cref="First"/> on.</summary>
    public bool Replaces { get; init; }

    /// <summary>Number of the tail that the records belong to.</summary>
    public required int Tail { get; init; }

    public LogEnd End => new(First + Records.Length - 1, Tail);
}
