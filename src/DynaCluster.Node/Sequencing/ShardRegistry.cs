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
    /// <summary>Returns the stream's open shard, or null.</summary>
    public Shard? FindOpen(uint table, uint stream)
    {
        byte[] low = MetaKeys.Shards(table, stream);
        byte[] high = MetaKeys.Shards(table, checked(stream + 1));
        using IStorageCursor cursor = state.OpenCursor(ColumnFamily.Meta, low, high, reverse: true);
        byte[]? key = cursor.MoveNext() ? cursor.Key.ToArray() : null;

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
    /// Closes the old stream's shard and opens the new stream's, when a schema change or a drop changes a table's
    /// stream.
    /// </summary>
    /// <param name="ended">The id of the previous stream, or 0 if there was none.</param>
    /// <param name="begun">The id of the new stream, or 0 if there is none.</param>
    /// <param name="edge">The log index and the time of the change.</param>
    /// <returns>The records to write to the Meta column family.</returns>
    public IReadOnlyList<(byte[] Key, byte[] Value)> Change(uint table, uint ended, uint begun, ShardEdge edge)
    {
        List<(byte[] Key, byte[] Value)> changed = [];
        if (ended == begun)
        {
            return changed;
        }

        if (ended != 0 && FindOpen(table, ended) is { } open)
        {
            changed.Add(Close(table, ended, open, edge));
        }

        if (begun != 0)
        {
            changed.Add(Open(table, begun, parent: 0, edge));
        }

        return changed;
    }

    /// <summary>Closes an open shard and opens its child.</summary>
    public static IReadOnlyList<(byte[] Key, byte[] Value)> Roll(
        uint table, uint stream, Shard open, ShardEdge edge)
        => [Close(table, stream, open, edge), Open(table, stream, open.StartIndex, edge)];

    private static (byte[] Key, byte[] Value) Close(uint table, uint stream, Shard open, ShardEdge edge)
    {
        Shard closed = open.Clone();
        closed.EndIndex = edge.Index;
        closed.EndedAtMs = edge.TimeMs;
        return (MetaKeys.Shard(table, stream, closed.StartIndex), closed.ToByteArray());
    }

    private static (byte[] Key, byte[] Value) Open(uint table, uint stream, long parent, ShardEdge edge)
    {
        var shard = new Shard { StartIndex = edge.Index, ParentStart = parent, StartedAtMs = edge.TimeMs };
        return (MetaKeys.Shard(table, stream, edge.Index), shard.ToByteArray());
    }
}

/// <summary>The newest value of a key of ColumnFamily.Meta, or null.</summary>
internal delegate ReadOnlyMemory<byte>? MetaLookup(byte[] key);

/// <summary>Where one shard ends and another one begins.</summary>
/// <param name="Index">Earlier log entries hold no changes of the new shard; this and later entries hold none of the
/// old shard.</param>
/// <param name="TimeMs">Unix time.</param>
internal readonly record struct ShardEdge(long Index, long TimeMs);
