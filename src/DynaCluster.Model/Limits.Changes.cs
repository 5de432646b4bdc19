namespace DynaCluster.Model;

/// <summary>Limits for the change log and its consumers.</summary>
public static partial class Limits
{
    /// <summary>Changes that are read at once for the indexes of a table.</summary>
    public const int ChangeChunkRecordsMax = 512;

    /// <summary>The bytes of change records, and of the index entries derived from them, in one chunk. A chunk always
    /// has at least one record.</summary>
    public const int ChangeChunkBytesMax = 512 * 1024;

    /// <summary>The chunks of a table that are cached and shared by the lanes to its destinations.</summary>
    public const int ChangeChunksKept = 4;

    /// <summary>Writes to a table are throttled while its indexes lag by more than this many bytes of changes.
    /// </summary>
    public const long IndexBacklogBytesMax = 64L * 1024 * 1024;

    /// <summary>A destination saves its position after this many bytes of changes that produced no entries for it. A
    /// new leader rereads at most this much.</summary>
    public const long IndexPassedBytesMax = 4L * 1024 * 1024;

    /// <summary>The index entry bytes in one entry of a destination's log; one index entry always fits. An item's index
    /// entries can be twenty times its size, which is too large for one frame between nodes.</summary>
    public const int IndexBatchPartBytesMax = 2 * 1024 * 1024;

    /// <summary>Items that a backfill scans in one step.</summary>
    public const int BackfillItemsMax = 256;
    public const int BackfillBytesMax = 256 * 1024;

    /// <summary>The interval between checks of a nearly full disk.</summary>
    public static readonly TimeSpan BackfillDiskPause = TimeSpan.FromSeconds(1);

    /// <summary>How long a batch of index entries may be in flight before it is retried.</summary>
    public static readonly TimeSpan IndexBatchDuration = TimeSpan.FromSeconds(5);

    /// <summary>The longest time that a GSI read on a single node waits for earlier writes.</summary>
    public static readonly TimeSpan IndexReadWait = TimeSpan.FromSeconds(2);
}
