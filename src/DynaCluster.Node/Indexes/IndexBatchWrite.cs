using DynaCluster.Model.Changes;
using DynaCluster.Model.Items;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Indexes;

/// <summary>
/// Writes a batch of GSI entries from one source group. The batch is accepted only if it continues from the previous
/// one, and is stored in one log entry together with its end offset. Entries of dropped indexes are ignored.
/// </summary>
internal sealed class IndexBatchWrite : GroupWrite<IndexBatchResponse>
{
    /// <summary>The index entry bytes in one entry of a destination's log; one index entry always fits. An item's index
    /// entries can be twenty times its size, which is too large for one frame between nodes.</summary>
    private const int IndexBatchPartBytesMax = 2 * 1024 * 1024;

    private const int OverheadBytes = 128;

    private readonly IndexBatchRequest _request;
    private readonly List<EntryWrite> _writes = [];

    private readonly bool _isWhole;

    /// <param name="isWhole">False if more parts of the batch follow. Only the last part stores the offset.</param>
    public IndexBatchWrite(IndexBatchRequest request, bool isWhole = true)
    {
        _request = request;
        _isWhole = isWhole;
        Bytes = OverheadBytes;
        var last = new Dictionary<byte[], int>(ByteKeyComparer.Instance);
        foreach (IndexEntryChange change in request.Changes)
        {
            var write = new EntryWrite(change.Index, change.Key.ToByteArray(), change.Entry);
            Bytes += write.Key.Length + write.Entry.Length;
            if (last.TryGetValue(write.Key, out int at))
            {
                _writes[at] = write; // only the last change of a key counts
            }
            else
            {
                last.Add(write.Key, _writes.Count);
                _writes.Add(write);
            }
        }
    }

    /// <summary>
    /// Writes a batch in as many log entries as it needs, because an item's index entries can be twenty times its size.
    /// If the last part never arrives, the earlier parts are harmless: the sender that resumes sends them again.
    /// </summary>
    public static async Task<IndexBatchResponse> SubmitAsync(GroupSequencer sequencer, IndexBatchRequest request)
    {
        IndexBatchRequest part = PartOf(request);
        long bytes = 0;
        foreach (IndexEntryChange change in request.Changes)
        {
            if (bytes > 0 && bytes + change.Entry.Length > IndexBatchPartBytesMax)
            {
                IndexBatchResponse response = await sequencer.SubmitAsync(new IndexBatchWrite(part, isWhole: false));
                if (response.Error is not null || response.Dropped || !Equals(response.Stored, request.Previous))
                {
                    return response;
                }

                (part, bytes) = (PartOf(request), 0);
            }

            part.Changes.Add(change);
            bytes += change.Key.Length + change.Entry.Length;
        }

        return await sequencer.SubmitAsync(new IndexBatchWrite(part));
    }

    public override TableVersion Table => default;

    public override uint ReadTable => _request.Table;

    public override ulong RangeEpoch => _request.RangeEpoch;

    public override int Bytes { get; }

    public override void Prefetch(PartitionState state, GroupSchemas schemas)
    {
        long tag = state.AppliedIndex;
        foreach (EntryWrite write in _writes)
        {
            write.Before = new Prefetched(tag, state.Read(ColumnFamily.LocalIndex, write.Key));
        }
    }

    public override void Evaluate(Evaluation evaluation)
    {
        Stage(evaluation);
        foreach (EntryWrite write in _writes)
        {
            write.Before.Value?.Dispose();
            write.Before = default;
        }
    }

    protected override IndexBatchResponse Failure(RequestError error) => new() { Error = error };

    private static IndexBatchRequest PartOf(IndexBatchRequest request) => new()
    {
        Group = request.Group,
        RangeEpoch = request.RangeEpoch,
        SourceGroup = request.SourceGroup,
        Table = request.Table,
        Ask = request.Ask,
        Previous = request.Previous,
        Last = request.Last,
    };

    private static int SizeOf(ReadOnlyMemory<byte> entry)
        => entry.IsEmpty ? 0 : ItemSize.OfItem(new MapView(entry.Span));

    private void Stage(Evaluation evaluation)
    {
        if (evaluation.IsDropped(_request.Table))
        {
            Decide(new IndexBatchResponse { Dropped = true });
            return;
        }

        byte[] key = ChangeKeys.Watermark(_request.Table, _request.SourceGroup);
        ReadOnlyMemory<byte> stored = evaluation.Read(RecordKind.IndexWatermark, key).GetValueOrDefault();
        ChangeOffset storedOffset = ChangeKeys.DecodeOffset(stored.Span);
        ChangeOffset last = ChangePositions.PlaceOf(_request.Last);
        if (_request.Ask || storedOffset != ChangePositions.PlaceOf(_request.Previous) || last <= storedOffset)
        {
            Decide(new IndexBatchResponse { Stored = ChangePositions.Of(storedOffset) });
            return;
        }

        foreach (EntryWrite write in _writes)
        {
            if (!evaluation.IsDropped(write.Index))
            {
                Stage(evaluation, write);
            }
        }

        if (_isWhole)
        {
            evaluation.Put(RecordKind.IndexWatermark, key, ChangeKeys.Encode(last));
        }

        Decide(new IndexBatchResponse { Stored = _isWhole ? _request.Last : _request.Previous });
    }

    private static void Stage(Evaluation evaluation, EntryWrite write)
    {
        ReadOnlyMemory<byte> before =
            evaluation.Read(RecordKind.GlobalIndexEntry, write.Key, write.Before).GetValueOrDefault();
        if (before.Span.SequenceEqual(write.Entry.Span))
        {
            return;
        }

        if (write.Entry.IsEmpty)
        {
            evaluation.Delete(RecordKind.GlobalIndexEntry, write.Key);
        }
        else
        {
            evaluation.Put(RecordKind.GlobalIndexEntry, write.Key, write.Entry.Memory);
        }

        evaluation.NoteIndexChange(
            write.Index,
            (write.Entry.IsEmpty ? 0 : 1) - (before.IsEmpty ? 0 : 1),
            SizeOf(write.Entry.Memory) - SizeOf(before));
    }

    /// <param name="Entry">Empty if the index entry is deleted.</param>
    private sealed record EntryWrite(uint Index, byte[] Key, ByteString Entry)
    {
        public Prefetched Before { get; set; }
    }
}
