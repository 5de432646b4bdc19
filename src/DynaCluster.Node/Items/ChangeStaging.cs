using DynaCluster.Model.Changes;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;

namespace DynaCluster.Node.Items;

/// <summary>
/// Stages the change record for a write of one item, with only as much of the images as the table's consumers need. A
/// table without consumers gets no record. A write that changes nothing is recorded for other regions, which would
/// otherwise accept a version that has lost under last-writer-wins here, and for the journal, so that a rewind leaves
/// the item alone.
/// </summary>
internal static class ChangeStaging
{
    /// <summary>Must be called directly after the item is staged.</summary>
    /// <param name="stamp">The timestamp of the new version or of the delete.</param>
    /// <param name="cause">The origin of the write, if it is not a client's request.</param>
    /// <param name="unchangedIndexes">A mask of the GSIs that are known to stay the same.</param>
    public static void Stage(
        Evaluation evaluation, in ItemImages images, VersionStamp stamp, ChangeFlags cause, uint unchangedIndexes = 0)
    {
        TableSchema schema = evaluation.Schema;
        if (!schema.HasChangeLog)
        {
            return;
        }

        bool isSame = images.Before.Span.SequenceEqual(images.After.Span);
        bool isReplicated = schema.Replication is not null && ChangeRecord.IsForRegions(cause);
        bool isIndexed = schema.HasIndexEntries && !isSame;
        StreamImages? streamImages = isSame ? null : StreamImagesOf(schema);
        bool isRecorded = schema.Recording != 0 && (!isSame || evaluation.HasSafeguards());
        bool recordsImages = isRecorded && !isSame;
        if (!isReplicated && !isIndexed && !isRecorded && streamImages is null)
        {
            return;
        }

        bool hadItem = !images.Before.IsEmpty;
        bool hasItem = !images.After.IsEmpty;
        bool showsNew = streamImages is StreamImages.NewImage or StreamImages.NewAndOldImages;
        bool showsOld = streamImages is StreamImages.OldImage or StreamImages.NewAndOldImages;
        ChangeFlags flags = cause | (hadItem ? ChangeFlags.HadItem : 0) | (hasItem ? ChangeFlags.HasItem : 0)
            | (isSame ? ChangeFlags.Unchanged : 0) | (isRecorded ? ChangeFlags.Recorded : 0);
        if (hasItem && (showsNew || isIndexed || isReplicated || recordsImages))
        {
            flags |= ChangeFlags.ItemFollows;
        }

        ReadOnlyMemory<byte> first = default;
        if (hadItem && showsOld)
        {
            first = images.Before;
        }
        else if (hadItem && recordsImages)
        {
            // A transaction can replace 40 MB of items, which no log entry could hold. A batch from another region
            // limits its own size, and may change a key twice, so that the applied state lacks the second old image.
            bool fits = (cause & ChangeFlags.Replicated) != 0
                || evaluation.JournalBytes + images.Before.Length <= evaluation.Sizes.BatchBytes;
            flags |= ChangeFlags.OldImageForJournal | (fits ? 0 : ChangeFlags.OldImageInState);
            first = fits ? images.Before : default;
        }
        else if (hadItem && isIndexed)
        {
            flags |= ChangeFlags.OldKeysOnly;
            first = Keys(evaluation, images.Before);
        }
        else if ((flags & ChangeFlags.ItemFollows) == 0)
        {
            flags |= ChangeFlags.KeysOnly;
            first = Keys(evaluation, hasItem ? images.After : images.Before);
        }

        ChangeHead head = new(flags, schema.Version, stamp, unchangedIndexes)
        {
            CommitTime = isRecorded ? evaluation.CommitTime : 0,
        };
        evaluation.PutChange(ChangeRecord.Write(head, first.Span, default));
    }

    /// <summary>Stages the record for the delete of an item that does not exist.</summary>
    /// <inheritdoc cref="Stage" path="/param"/>
    public static void StageAbsentDelete(Evaluation evaluation, byte[] key, VersionStamp stamp, ChangeFlags cause)
    {
        TableSchema schema = evaluation.Schema;
        bool isRecorded = RecordsAbsentDeletes(evaluation);
        if (!isRecorded && !(schema.Replication is not null && ChangeRecord.IsForRegions(cause)))
        {
            return;
        }

        evaluation.Scratch.Reset();
        ItemExtracts.WriteStoredKey(schema, key, evaluation.Scratch);
        ChangeFlags flags =
            cause | ChangeFlags.Unchanged | ChangeFlags.KeysOnly | (isRecorded ? ChangeFlags.Recorded : 0);
        ChangeHead head = new(flags, schema.Version, stamp) { CommitTime = isRecorded ? evaluation.CommitTime : 0 };
        evaluation.PutChange(ChangeRecord.Write(head, evaluation.Scratch.ToArray(), default));
    }

    public static bool RecordsAbsentDeletes(Evaluation evaluation)
        => evaluation.Schema.Recording != 0 && evaluation.HasSafeguards();

    /// <summary>The images that the table's stream or Kinesis destination needs; null if it has neither.</summary>
    private static StreamImages? StreamImagesOf(TableSchema schema)
        => schema.Kinesis is null ? schema.Stream?.Images : StreamImages.NewAndOldImages;

    /// <summary>Encodes the key attributes of the table and of its GSIs.</summary>
    private static byte[] Keys(Evaluation evaluation, ReadOnlyMemory<byte> image)
    {
        ItemWriter scratch = evaluation.Scratch;
        scratch.Reset();
        ItemExtracts.WriteAllKeys(evaluation.Schema, new MapView(image.Span), scratch);
        return scratch.ToArray();
    }
}
