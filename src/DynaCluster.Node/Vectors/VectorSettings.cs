namespace DynaCluster.Node.Vectors;

/// <summary>The sizes by which searches and their caches divide their work. The simulator uses small ones.</summary>
public sealed record VectorSettings
{
    /// <summary>A search that reads more entries than this has codes built for its range.</summary>
    public int UncachedEntriesMax { get; init; } = 256;

    /// <summary>The entries that a search or a build reads before it lets other reads run.</summary>
    public int PageBytes { get; init; } = 1024 * 1024;

    public int SliceRowsMax { get; init; } = int.MaxValue;

    /// <summary>If more changes wait for a set, it is dropped, because every search has to read their entries.
    /// </summary>
    public int PendingKeysMax { get; init; } = 16 * 1024;

    /// <summary>The slices that one search scans at once while no other large read is waiting.</summary>
    public int Processors { get; init; } = 1;

    /// <summary>A router has given up on a search by then, even if its node does not learn of that.</summary>
    public TimeSpan SearchTimeMax { get; init; } = TimeSpan.FromMilliseconds(Model.Limits.WriteDeadlineMilliseconds);
}
