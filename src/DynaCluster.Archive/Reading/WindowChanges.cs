using System.IO.Hashing;
using DynaCluster.Archive.Formats;
using DynaCluster.Protocol;

namespace DynaCluster.Archive.Reading;

/// <summary>
/// Reduces a key's changes from the start of a time window on to one record. Its images are those at the two ends of
/// the window. Its time holds flags. Its index holds a digest of the last new image after the window, or, if there is
/// no later change, the <see cref="ArchiveRecord.LateStamp"/> of the last one in the window.
/// </summary>
public static class WindowChanges
{
    private const ulong InWindow = 1;
    private const ulong AfterWindow = 2;

    /// <summary>What the journal says about the key. It does not know about TTL.</summary>
    public static RewindOutcome OutcomeOf(in ArchiveRecord reduced)
        => (reduced.Time & AfterWindow) == 0 ? RewindOutcome.Pending
        : reduced.Index == DigestOf(reduced.Old) ? RewindOutcome.Restored
        : RewindOutcome.ChangedLater;

    public static bool IsDeletedLater(in ArchiveRecord reduced)
        => (reduced.Time & AfterWindow) != 0 && reduced.Index == DigestOf(default);

    /// <param name="reduced">Its outcome is pending.</param>
    public static ulong LateStampOf(in ArchiveRecord reduced) => unchecked((ulong)reduced.Index);

    /// <returns>A record that has its own memory.</returns>
    internal static ArchiveRecord Of(in ArchiveRecord change, ulong lateStamp, ulong windowEnd)
        => change.Time >= windowEnd
            ? new ArchiveRecord(change.Key, default) { Time = AfterWindow, Index = DigestOf(change.New) }
            : new ArchiveRecord(change.Key, change.New.ToArray())
            {
                Old = change.Old.ToArray(),
                Time = InWindow,
                Index = unchecked((long)lateStamp),
            };

    internal static ArchiveRecord Combine(ArchiveRecord earlier, ArchiveRecord later)
        => (earlier.Time & AfterWindow) != 0 ? earlier with { Index = later.Index }
        : (later.Time & InWindow) != 0 ? later with { Old = earlier.Old }
        : earlier with { Time = InWindow | AfterWindow, Index = later.Index };

    private static long DigestOf(ReadOnlyMemory<byte> image) => unchecked((long)XxHash3.HashToUInt64(image.Span));
}
