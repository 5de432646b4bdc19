using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Kinesis;

/// <summary>The next changes of a feed, as many as fit into one request.</summary>
/// <param name="Feed">The feed as it was when the changes were read.</param>
/// <param name="Next">The checkpoint after the batch.</param>
internal sealed record KinesisBatch(KinesisFeed Feed, KinesisCheckpoint Next)
{
    /// <summary>Kinesis's limit for the records of one PutRecords request.</summary>
    private const int KinesisBatchRecordsMax = 500;

    /// <summary>A batch ends with the record that reaches this size.</summary>
    private const int KinesisBatchBytes = 1024 * 1024;

    public List<KinesisRecord> Records { get; } = [];

    /// <summary>When the first change was committed, in Unix milliseconds; 0 if there is none.</summary>
    public long OldestMs { get; private set; }

    /// <summary>The log index of the first change; 0 if there is none.</summary>
    public long OldestIndex { get; private set; }

    /// <returns>Null if the feed has been removed.</returns>
    public static KinesisBatch? Read(PartitionState state, KinesisFeed known, KinesisCheckpoint from, string region)
    {
        // Read the feed after opening the cursor: if the cursor has changes past the feed's end, the end is then known.
        using IStorageCursor cursor = state.OpenCursor(
            ColumnFamily.Changes,
            new ChangeOffset(from.Index, from.Ordinal).Key(known.Table),
            new ChangeOffset(long.MaxValue, 0).Key(known.Table),
            reverse: false,
            new CursorUse(KinesisBatchBytes, IsScan: true));
        if (KinesisFeeds.Reread(state, known) is not { } feed)
        {
            return null;
        }

        KinesisBatch batch = new(feed, from.Clone());

        // The cursor has all changes up to the feed's end only if the end was known before the cursor was opened.
        if (batch.Fill(cursor, new KinesisJson(batch.Feed, region)) && known.EndIndex != 0)
        {
            (batch.Next.Index, batch.Next.Ordinal) = (known.EndIndex, 0);
        }

        return batch;
    }

    /// <returns>Whether the cursor has no more changes of the feed.</returns>
    private bool Fill(IStorageCursor cursor, KinesisJson json)
    {
        for (long bytes = 0; Records.Count < KinesisBatchRecordsMax && bytes < KinesisBatchBytes;)
        {
            if (!cursor.MoveNext() || (Feed.EndIndex != 0 && ChangeOffset.OfKey(cursor.Key).Index >= Feed.EndIndex))
            {
                return true;
            }

            ChangeRecord change = new(cursor.Value);
            KinesisRecord? record = change.ChangesItem ? json.Write(change) : null;
            if (record?.Bytes > Limits.KinesisRecordBytesDefault && Records.Count > 0)
            {
                return false; // a large record is sent alone, because it can fill a whole request
            }

            (Next.Index, Next.Ordinal) = ChangeOffset.OfKey(cursor.Key).Next;
            Next.PassedBytes += ChangeRecord.BacklogBytes(cursor.Value);
            OldestIndex = OldestIndex == 0 ? Next.Index : OldestIndex;
            OldestMs = OldestMs == 0 ? HybridTime.Milliseconds(change.CommittedAt) : OldestMs;
            bytes += record?.Data.Length ?? cursor.Value.Length;
            if (record is not null)
            {
                Records.Add(record);
            }
        }

        return false;
    }
}
