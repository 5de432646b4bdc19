using DynaCluster.Model.Changes;
using DynaCluster.Protocol;
using DynaCluster.Storage.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Streams;

/// <summary>Reads a table's changes for one stream shard from a replica's applied state.</summary>
internal static class ChangesRead
{
    /// <summary>Changes that one read of a stream may skip because they do not belong to the stream.</summary>
    private const int StreamSkippedMax = 10_000;

    private const int ReadaheadBytes = 128 * 1024;

    public static ChangesResponse Read(PartitionState state, ChangesRequest request)
    {
        // Read the applied index first. A shard that is then still open can be closed only by a later entry, so all
        // changes up to the index belong to it. A cursor that is opened afterwards also sees all of those changes.
        var afterApplied = new ChangeOffset(state.AppliedIndex + 1, 0);
        if (FindShard(state, request) is not { } shard)
        {
            return new ChangesResponse { NoShard = true };
        }

        bool closed = shard.EndIndex != 0;
        ChangeOffset end = closed ? new ChangeOffset(shard.EndIndex, 0) : afterApplied;
        if (request.Start == ChangeStart.Latest)
        {
            return new ChangesResponse { Next = PositionOf(end), Ended = closed };
        }

        ChangeOffset from = Max(StartOf(request), new ChangeOffset(shard.StartIndex, 0));
        ChangesResponse response = new();
        ChangeOffset next = from < end ? Collect(state, request, response, (from, end)) : from;

        // Read the trim mark after the changes. It only advances, so it covers every trim that the cursor saw.
        byte[] markKey = MetaKeys.Of(RecordKind.TrimMark, request.Table);
        ChangeOffset mark = ChangeRetention.MarkOf(state.Get(ColumnFamily.Meta, markKey));
        if (from < mark && from < end)
        {
            return new ChangesResponse { Trimmed = true, FirstKept = PositionOf(mark < end ? mark : end) };
        }

        response.Next = PositionOf(next);
        (response.HasMore, response.Ended) = (next < end, closed && next >= end);
        return response;
    }

    private static Shard? FindShard(PartitionState state, ChangesRequest request)
        => state.Get(ColumnFamily.Meta, MetaKeys.Shard(request.Table, request.Stream, request.Shard)) is { } stored
            ? Shard.Parser.ParseFrom(stored)
            : null;

    /// <returns>The offset at which the next read continues.</returns>
    private static ChangeOffset Collect(
        PartitionState state,
        ChangesRequest request,
        ChangesResponse response,
        (ChangeOffset From, ChangeOffset End) part)
    {
        using IStorageCursor cursor = state.OpenCursor(
            ColumnFamily.Changes, part.From.Key(request.Table), part.End.Key(request.Table), reverse: false,
            CursorUse.ForPage(request.Limit, ReadaheadBytes, isScan: true));
        ChangeOffset next = part.From;
        long bytes = 0;
        int skipped = 0;
        while (cursor.MoveNext())
        {
            ChangeOffset offset = ChangeOffset.OfKey(cursor.Key);
            bool isShown = new ChangeRecord(cursor.Value).ChangesItem;
            bytes += cursor.Value.Length;
            bool isFull = response.Changes.Count >= request.Limit
                || (bytes > request.MaxBytes && response.Changes.Count > 0)
                || skipped >= StreamSkippedMax;
            if (isFull)
            {
                return next;
            }

            ReadPool.NoteResultSize(bytes);
            next = offset.Next;
            if (!isShown)
            {
                skipped++; // the record is only for an index or for other regions; the item did not change
                continue;
            }

            response.Changes.Add(new Change
            {
                Position = PositionOf(offset),
                Record = ByteString.CopyFrom(cursor.Value),
            });
        }

        return part.End;
    }

    private static ChangeOffset StartOf(ChangesRequest request)
    {
        var from = new ChangeOffset(request.From?.Index ?? 0, request.From?.Ordinal ?? 0);
        return request.Start == ChangeStart.After ? from.Next : from;
    }

    private static ChangeOffset Max(ChangeOffset one, ChangeOffset other) => one < other ? other : one;

    private static ChangePosition PositionOf(ChangeOffset offset)
        => new() { Index = offset.Index, Ordinal = offset.Ordinal };
}
