using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Items;

/// <summary>
/// All effects of an accepted write of one item: the item, its index entries, totals, change record and tombstone.
/// </summary>
internal static class ItemEffects
{
    /// <param name="after">The encoded old and new item. At least one of them must exist.</param>
    /// <param name="response">Supplies the item's old and new sizes. Receives the index units and, if requested, the
    /// size of the item collection.</param>
    /// <returns>The error for an exceeded limit, or null. The effects are staged in either case, so a caller that can
    /// still reject the write must discard them.</returns>
    public static ApiError? Stage(
        Evaluation evaluation, in ItemVersion replaced, in ItemImages images, bool collectionMetrics,
        WriteResponse response)
    {
        ApiError? limitError = SecondaryState.Stage(evaluation, images, collectionMetrics, response);
        VersionStamp stamp = evaluation.NextStamp(replaced.Stamp);
        if (images.After.IsEmpty)
        {
            evaluation.Delete(RecordKind.Item, images.Key);
        }
        else
        {
            evaluation.PutItem(images.Key, new ItemHeader(stamp, (int)response.SizeAfter), images.After);
        }

        TableSchema table = evaluation.Schema;
        uint unchanged = table.WaitsForIndexes ? ConsistentIndexWrites.UnchangedOf(table, response) : 0;
        ChangeStaging.Stage(evaluation, images, stamp, ChangeFlags.None, unchanged);
        Tombstones.Stage(evaluation, images, replaced.Stamp, stamp);
        return limitError;
    }

    /// <summary>Stages the delete of an item that does not exist here. In a global table, an older write of the item
    /// may still be on its way, so the delete leaves a tombstone and is sent to the other regions. A running
    /// rewind needs the tombstone too, and a later one needs the delete in the journal.</summary>
    /// <returns>False if the table needs neither, so that the delete has no effect.</returns>
    public static bool StageAbsentDelete(Evaluation evaluation, in ItemVersion replaced, in ItemImages images)
    {
        if (!evaluation.Schema.KeepsTombstones && !ChangeStaging.RecordsAbsentDeletes(evaluation))
        {
            return false;
        }

        VersionStamp stamp = evaluation.NextStamp(replaced.Stamp);
        ChangeStaging.StageAbsentDelete(evaluation, images.Key, stamp, ChangeFlags.None);
        Tombstones.Stage(evaluation, images, replaced.Stamp, stamp);
        return true;
    }

    /// <summary>Replaces the sizes in a response by the billed ones. The effects must have been staged.</summary>
    public static void Bill(
        TableSchema table, ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after, WriteResponse response)
    {
        response.SizeBefore = (uint)BilledSize.OfWrite(table, new MapView(before.Span), (int)response.SizeBefore);
        response.SizeAfter = response.SizeAfter == 0
            ? 0
            : (uint)BilledSize.OfWrite(table, new MapView(after.Span), (int)response.SizeAfter);
    }

    public static uint SizeOf(ReadOnlyMemory<byte> item)
        => item.IsEmpty ? 0 : (uint)ItemSize.OfItem(new MapView(item.Span));
}
