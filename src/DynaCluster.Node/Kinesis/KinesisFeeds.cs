using System.Buffers.Binary;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Kinesis;

/// <summary>
/// Reads and writes a group's feeds and their checkpoints. Only schema entries change a feed, and only its sender moves
/// its checkpoint, so neither overwrites the other.
/// </summary>
internal static class KinesisFeeds
{
    public static List<KinesisFeed> All(PartitionState state)
        => Read(state, KinesisFeed.Parser, MetaKeys.All(RecordKind.KinesisFeed));

    /// <returns>Null if the feed has been removed.</returns>
    public static KinesisFeed? Reread(PartitionState state, KinesisFeed feed)
        => state.Get(ColumnFamily.Meta, KeyOf(RecordKind.KinesisFeed, feed)) is { } stored
            ? KinesisFeed.Parser.ParseFrom(stored)
            : null;

    /// <returns>Null if the feed has been removed.</returns>
    public static KinesisCheckpoint? CheckpointOf(PartitionState state, KinesisFeed feed)
        => state.Get(ColumnFamily.Meta, KeyOf(RecordKind.KinesisCheckpoint, feed)) is { } stored
            ? KinesisCheckpoint.Parser.ParseFrom(stored)
            : null;

    /// <summary>Whether the feed's checkpoint is before a change of it with at most this log index.</summary>
    public static bool HasBacklog(PartitionState state, KinesisFeed feed, long index)
    {
        if (CheckpointOf(state, feed) is not { } at || at.Index > index)
        {
            return false;
        }

        using IStorageCursor cursor = state.OpenCursor(
            ColumnFamily.Changes, new ChangeOffset(at.Index, at.Ordinal).Key(feed.Table),
            new ChangeOffset(index + 1, 0).Key(feed.Table), reverse: false);
        return cursor.MoveNext();
    }

    /// <summary>The offset from which the table's changes must be kept; null if it has no feed.</summary>
    public static ChangeOffset? Confirmed(PartitionState state, uint table) => Read(
            state,
            KinesisCheckpoint.Parser,
            (MetaKeys.Of(RecordKind.KinesisCheckpoint, table), MetaKeys.Of(RecordKind.KinesisCheckpoint, table + 1)))
        .Min(static checkpoint => (ChangeOffset?)new ChangeOffset(checkpoint.Index, checkpoint.Ordinal));

    /// <summary>The <see cref="SchemaEffect"/> that starts, updates and ends feeds.</summary>
    public static void Change(EntryWriter writer, SchemaChange change)
    {
        (KinesisFeed? before, KinesisFeed? after) = (FeedOf(change.Before), FeedOf(change.After));
        bool isSameFeed = before?.SinceVersion == after?.SinceVersion;
        if (before is not null && !isSameFeed)
        {
            (before.EndIndex, before.EndedAtMs) = (change.Index, change.At.ToUnixTimeMilliseconds());
            Put(writer, RecordKind.KinesisFeed, before, before);
        }

        if (after is not null)
        {
            Put(writer, RecordKind.KinesisFeed, after, after);
        }

        if (after is not null && !isSameFeed)
        {
            Put(writer, RecordKind.KinesisCheckpoint, after, new KinesisCheckpoint
            {
                Index = change.Index,
                PassedBytes = change.Epoch.TotalsOf(change.Table).Bytes(TableTotals.ChangeLog),
            });
        }
    }

    public static byte[] KeyOf(RecordKind kind, KinesisFeed feed)
    {
        Span<byte> version = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(version, feed.SinceVersion);
        return MetaKeys.Of(kind, feed.Table, version);
    }

    private static KinesisFeed? FeedOf(TableSchema? table) => table?.Kinesis is not { } destination ? null : new()
    {
        Table = table.Id,
        SinceVersion = destination.Since,
        TableName = table.Name,
        KeyNames = { new[] { table.PartitionKey.Name, table.SortKey?.Name }.OfType<string>() },
        StreamArn = destination.StreamArn,
        Microseconds = destination.HasMicroseconds,
    };

    private static void Put(EntryWriter writer, RecordKind kind, KinesisFeed feed, IMessage value)
        => writer.Put(ColumnFamily.Meta, KeyOf(kind, feed), value.ToByteArray());

    private static List<T> Read<T>(PartitionState state, MessageParser<T> parser, (byte[] Low, byte[] High) range)
        where T : IMessage<T>
        => [.. MetaRecords.Read(state, range, parser).Select(static one => one.Record)];
}
