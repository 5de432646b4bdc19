using System.IO.Hashing;
using DynaCluster.Archive.Formats;
using DynaCluster.Expressions;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;

namespace DynaCluster.Archive.Reading;

/// <summary>
/// Reduces a key's changes from the start of a time window on to one record. Its images are those at the two ends of
/// the window. If a later write concerns the rewind, its time holds flags and a digest of the first such write's image,
/// and its index a digest of the last one's. Otherwise its time holds flags and the item's size after any later change,
/// and its index the <see cref="ArchiveRecord.LateStamp"/> of the last change in the window.
/// </summary>
/// <param name="Start">A hybrid time.</param>
/// <param name="End">The exclusive end.</param>
/// <param name="Condition">A plan that selects items; empty for all.</param>
/// <param name="Attributes">Null if whole items are restored.</param>
public sealed record WindowChanges(
    ulong Start, ulong End, ReadOnlyMemory<byte> Condition, RewoundAttributes? Attributes)
{
    private const ulong InWindow = 1;
    private const ulong AfterWindow = 2;
    private const ulong Flags = InWindow | AfterWindow;
    private const int SizeShift = 2;

    /// <summary>Stands for the digest of a write that has changed nothing.</summary>
    private const long SameImage = 0;

    /// <summary>What the journal says about the key. It does not know about TTL.</summary>
    public RewindOutcome OutcomeOf(in ArchiveRecord reduced)
        => (reduced.Time & AfterWindow) != 0
            ? IsRestored(reduced) ? RewindOutcome.Restored : RewindOutcome.ChangedLater
        : Attributes is not null && (reduced.Old.IsEmpty || reduced.New.IsEmpty) ? RewindOutcome.WholeItem
        : RewindOutcome.Pending;

    /// <summary>The part of an image that the rewind restores, with the keys.</summary>
    public ReadOnlyMemory<byte> Restorable(ReadOnlyMemory<byte> image) => Attributes?.Extract(image.Span) ?? image;

    public static bool IsDeletedLater(in ArchiveRecord reduced)
        => (reduced.Time & AfterWindow) != 0 && reduced.Index == DigestOf(default);

    /// <param name="reduced">Its outcome is pending.</param>
    public static ulong LateStampOf(in ArchiveRecord reduced) => unchecked((ulong)reduced.Index);

    /// <summary>The size of the item's latest version.</summary>
    /// <inheritdoc cref="LateStampOf" path="/param"/>
    public static int LatestSizeOf(in ArchiveRecord reduced)
        => reduced.Time > Flags ? (int)(reduced.Time >> SizeShift) : ItemSize.OfItem(new MapView(reduced.New.Span));

    /// <summary>Whether a write that has changed nothing makes the rewind leave its item alone.</summary>
    internal bool IsEndedBy(in ArchiveRecord unchanged) => unchanged.Time >= End && Attributes is null;

    /// <returns>A record that has its own memory.</returns>
    internal ArchiveRecord Of(in ArchiveRecord change, ulong lateStamp)
    {
        if (change.Time < End)
        {
            return new ArchiveRecord(change.Key, change.New.ToArray())
            {
                Old = change.Old.ToArray(),
                Time = InWindow,
                Index = unchecked((long)lateStamp),
            };
        }

        if (Attributes?.AreAltered(change.Old.Span, change.New.Span) == false)
        {
            return new(change.Key, default) { Time = (ulong)ItemSize.OfItem(new(change.New.Span)) << SizeShift };
        }

        long digest = change.IsUnchanged ? SameImage : DigestOf(Restorable(change.New));
        return new(change.Key, default) { Time = AfterWindow | WithoutFlags(digest), Index = digest };
    }

    internal static ArchiveRecord Combine(ArchiveRecord earlier, ArchiveRecord later)
    {
        if ((earlier.Time & AfterWindow) != 0)
        {
            bool isOther = (later.Time & Flags) != 0 && later.Index != SameImage;
            return isOther ? earlier with { Index = later.Index } : earlier;
        }

        return (later.Time & Flags) == 0 ? earlier with { Time = (earlier.Time & Flags) | later.Time }
            : (earlier.Time & Flags) == 0 ? later
            : (later.Time & InWindow) != 0 ? later with { Old = earlier.Old }
            : earlier with { Time = InWindow | later.Time, Index = later.Index };
    }

    /// <summary>Whether the window has changed what the rewind restores, in an item that the condition selects.
    /// </summary>
    internal bool Selects(ArchiveRecord reduced)
        => (Attributes?.Differ(reduced.Old.Span, reduced.New.Span) ?? !reduced.Old.Span.SequenceEqual(reduced.New.Span))
            && (Condition.IsEmpty || ConditionEvaluator.Evaluate(
                Condition.Span, new MapView((reduced.New.IsEmpty ? reduced.Old : reduced.New).Span)));

    /// <summary>An item that was restored stays so when it is written again, unless that undoes the restore.</summary>
    private bool IsRestored(in ArchiveRecord reduced)
    {
        long before = DigestOf(Restorable(reduced.Old));
        return reduced.Index == before
            || ((reduced.Time & ~Flags) == WithoutFlags(before) && reduced.Index != DigestOf(Restorable(reduced.New)));
    }

    private static ulong WithoutFlags(long digest) => unchecked((ulong)digest) & ~Flags;

    private static long DigestOf(ReadOnlyMemory<byte> image) => unchecked((long)XxHash3.HashToUInt64(image.Span));
}
