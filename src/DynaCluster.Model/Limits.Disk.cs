namespace DynaCluster.Model;

// Reads that miss the cache, and writes that outrun compaction.
public static partial class Limits
{
    /// <summary>While this many reads of a table wait for a thread, its further misses are rejected as busy.</summary>
    public const int DiskReadsWaitingMax = 4096;
}
