using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;

namespace DynaCluster.Consensus.Logs;

/// <summary>
/// Keeps the log that a node's groups retain for other replicas within the node's limits, and frees what idle groups no
/// longer need. Each group limits its own part by its size and by age.
/// </summary>
public sealed class LogRetention(NodeLog log, RetentionLimits limits, FreeSpace space, Action<Exception> failed)
    : BackgroundTask(failed)
{
    /// <summary>Long tails end well before the disk is low, because that would end recovery windows.</summary>
    private const int ReservesKeptFree = 3;

    /// <summary>Each deletion can delay a sync of the log, so they are spread out while the disk has room.</summary>
    private const int SegmentsDeletedPerRound = 4;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>The log of all groups at the last review.</summary>
    public long RetainedBytes { get; private set; }

    protected override async Task ActAsync()
    {
        await log.Time.PauseAsync(s_pause, Stopping);
        await log.DiskReads.RunAsync(0, Review);
    }

    /// <returns><see cref="RetainedBytes"/></returns>
    internal long Review()
    {
        GroupLog[] groups = log.Groups;
        Array.ForEach(groups, static group => group.TruncateFlushed());
        (GroupLog Log, RetainedLog Part)[] parts = Array.ConvertAll(groups, static one => (one, one.MeasureRetained()));
        (long bytes, long entries) =
            (parts.Sum(static one => one.Part.Bytes), parts.Sum(static one => one.Part.Entries));
        long room = Math.Min(space.FreeBytes - (ReservesKeptFree * space.ReserveBytes), limits.BytesMax);
        long bytesMax = Math.Min(limits.BytesMax, bytes + room);
        long shortTail = Math.Min(GroupLog.GroupLogTailBytesMax, RetentionLimits.NodeBytesMax / (groups.Length + 1));

        // A shortened tail no longer helps its voter, so few groups give up much, and first those that help none.
        foreach ((GroupLog group, RetainedLog part) in
            parts.OrderBy(static one => one.Part.IsUseful).ThenByDescending(static one => one.Part.Bytes))
        {
            if (bytes <= bytesMax && entries <= limits.EntriesMax)
            {
                break;
            }

            group.TruncateFlushed(shortTail);
            RetainedLog left = group.MeasureRetained();
            (bytes, entries) = (bytes - part.Bytes + left.Bytes, entries - part.Entries + left.Entries);
        }

        bool hasLongTail = Array.Exists(parts, static one => one.Part.Bytes > GroupLog.GroupLogTailBytesMax);
        long tolerated = hasLongTail && room > 0 ? bytesMax : 0;
        if (log.Store.Release(tolerated, room > 0 ? SegmentsDeletedPerRound : int.MaxValue))
        {
            log.RequestTidy();
        }

        return RetainedBytes = bytes;
    }
}

/// <summary>What a node may retain beyond the short tails that every group keeps.</summary>
public readonly record struct RetentionLimits(long BytesMax, long EntriesMax)
{
    public const long NodeBytesMax = 16L * 1024 * 1024 * 1024;

    /// <summary>An entry's location takes 16 bytes, and twice that while its list grows. This allows a sixteenth of the
    /// heap.</summary>
    private const int HeapBytesPerEntry = 512;

    /// <summary>Segments can be half empty.</summary>
    public static RetentionLimits For(MemoryShares memory, DescriptorShares descriptors, int segmentBytes) => new(
        (long)Math.Min(NodeBytesMax, descriptors.LogSegmentsMax * (segmentBytes / 2.0)),
        memory.HeapBytes / HeapBytesPerEntry);
}

/// <param name="IsUseful">Whether a replica can still catch up from it.</param>
internal readonly record struct RetainedLog(long Bytes, long Entries, bool IsUseful);
