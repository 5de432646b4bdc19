using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Items;

/// <summary>
/// In a table that is replicated to other regions, a deleted key keeps the timestamp of its delete. An older version
/// that arrives later is then discarded, and a new item gets a later timestamp (hazard 9). A table that is being
/// rewound keeps them too, so that the rewind sees deletes (hazard X11).
/// </summary>
internal static class Tombstones
{
    /// <summary>The <see cref="SchemaEffect"/> that deletes the tombstones of a table that no longer keeps them.
    /// </summary>
    public static void Change(EntryWriter writer, SchemaChange change)
    {
        if (change is { Before.KeepsTombstones: true, After: { KeepsTombstones: false } after })
        {
            writer.DeleteRange(
                ColumnFamily.LocalIndex, TombstoneKeys.Edge(after.Id, []), KeyCodec.TableEnd(after.Id));
        }
    }

    /// <summary>
    /// Stages a write's effect on the item's tombstone. Must be called after the item's change record is staged.
    /// </summary>
    /// <param name="replaced">The timestamp of the replaced item or tombstone; default if there was none.</param>
    /// <param name="stamp">The write's timestamp.</param>
    public static void Stage(Evaluation evaluation, in ItemImages images, VersionStamp replaced, VersionStamp stamp)
    {
        if (!evaluation.Schema.KeepsTombstones)
        {
            return;
        }

        if (!images.After.IsEmpty)
        {
            if (images.Before.IsEmpty && replaced != default)
            {
                evaluation.Delete(RecordKind.Tombstone, TombstoneKeys.Of(images.Key));
            }

            return;
        }

        byte[] mark = new byte[ItemHeader.Length];
        new ItemHeader(stamp, Size: 0, ItemFlags.DeleteMark).Write(mark);
        evaluation.Put(RecordKind.Tombstone, TombstoneKeys.Of(images.Key), mark);

        // A TTL delete has an old timestamp, but its tombstone must be kept as long as any other.
        ulong since = Math.Max(stamp.Time, evaluation.AdvanceClock());
        evaluation.Put(RecordKind.TombstoneTurn, TombstoneKeys.TurnOf(since, images.Key), mark);
    }
}
