using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;
using Google.Protobuf;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// Finds, opens and closes a group's stream shards, including changes still in flight. A shard ends where the next one
/// begins: at the index of the first entry that may hold changes of the next shard.
/// </summary>
/// <param name="newest">Returns a Meta key's value from the effects in flight, or else from the store.</param>
internal sealed class ShardRegistry(PartitionState state, MetaLookup newest)
{
    /// <summary>Above the log indexes that ids without a time show, so that ids sort even if the clock is wrong.
    /// </summary>
    private const long IdMsMin = 1_000_000_000_000;

    /// <summary>Returns the stream's open shard, or null.</summary>
    public Shard? FindOpen(uint table, uint stream)
    {
        byte[]? key = LastKey(MetaKeys.Shards(table, stream), MetaKeys.Shards(table, checked(stream + 1)));

        // An entry in flight that closed this shard has opened the next shard at its end index.
        while (key is not null && newest(key) is { } value)
        {
            Shard shard = Shard.Parser.ParseFrom(value.Span);
            if (shard.EndIndex == 0)
            {
                return shard;
            }

            key = MetaKeys.Shard(table, stream, shard.EndIndex);
        }

        return null;
    }

    /// <summary>
    /// Follows a schema change or a drop: closes the old stream's shard, opens the new stream's, and stores the
    /// retention in the table's newest shard.
    /// </summary>
    /// <returns>The records to write to the Meta column family.</returns>
    public IEnumerable<(byte[] Key, byte[] Value)> Change(SchemaChange change)
    {
        (uint table, StreamRetention? retention) = (change.Table, change.StreamRetention);
        (StreamSchema? before, StreamSchema? after) = (change.Before?.Stream, change.After?.Stream);
        ShardEdge edge = new(change.Index, change.At.ToUnixTimeMilliseconds());
        if (before is not null && FindOpen(table, before.Id) is { } open)
        {
            Shard changed = new(open) { Retention = retention };
            if (before.Id != after?.Id || !changed.Equals(open))
            {
                yield return Record(table, before.Id, before.Id == after?.Id ? changed : Closed(changed, edge));
            }
        }
        else if (after is null && retention is not null
            && LastKey(MetaKeys.Shards(table), MetaKeys.Shards(checked(table + 1))) is { } key
            && newest(key) is { } disabled)
        {
            Shard last = new(Shard.Parser.ParseFrom(disabled.Span)) { Retention = retention };
            yield return (key, last.ToByteArray());
        }

        if (after is not null && after.Id != before?.Id)
        {
            yield return Record(table, after.Id, ChildOf(new Shard { Retention = retention }, after, edge));
        }
    }

    /// <summary>Closes an open shard and opens its child.</summary>
    public static IReadOnlyList<(byte[] Key, byte[] Value)> Roll(
        uint table, StreamSchema stream, Shard open, ShardEdge edge)
        => [Record(table, stream.Id, Closed(open, edge)), Record(table, stream.Id, ChildOf(open, stream, edge))];

    /// <param name="parent">Has no start index if the new shard is its stream's first.</param>
    public static Shard ChildOf(Shard parent, StreamSchema stream, ShardEdge edge) => new()
    {
        StartIndex = edge.Index,
        StartedAtMs = edge.TimeMs,
        IdMs = stream.HasTimedShards
            ? Math.Max(Math.Max(edge.TimeMs, IdMsMin), Math.Max(parent.IdMs, parent.StartIndex) + 1)
            : 0,
        ParentStart = parent.StartIndex,
        ParentIdMs = parent.IdMs,
        Retention = parent.Retention,
    };

    private static Shard Closed(Shard open, ShardEdge edge)
        => new(open) { EndIndex = edge.Index, EndedAtMs = edge.TimeMs };

    private static (byte[] Key, byte[] Value) Record(uint table, uint stream, Shard shard)
        => (MetaKeys.Shard(table, stream, shard.StartIndex), shard.ToByteArray());

    private byte[]? LastKey(byte[] low, byte[] high)
    {
        using IStorageCursor cursor = state.OpenCursor(ColumnFamily.Meta, low, high, reverse: true);
        return cursor.MoveNext() ? cursor.Key.ToArray() : null;
    }
}

/// <summary>The newest value of a key of ColumnFamily.Meta, or null.</summary>
internal delegate ReadOnlyMemory<byte>? MetaLookup(byte[] key);

/// <summary>Where one shard ends and another one begins.</summary>
/// <param name="Index">Earlier log entries hold no changes of the new shard; this and later entries hold none of the
/// old shard.</param>
/// <param name="TimeMs">Unix time.</param>
internal readonly record struct ShardEdge(long Index, long TimeMs);
