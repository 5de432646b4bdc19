using System.Buffers.Binary;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Items;

/// <summary>
/// The total size of all items and index entries with one partition key, in a table with LSIs. Stored on disk as a
/// little-endian i64.
/// </summary>
internal static class ItemCollection
{
    private const int TableBytes = 4;

    public static byte[] Key(TableSchema schema, MapView item)
    {
        item.TryGet(schema.PartitionKey.NameUtf8.Span, out AttributeView partitionKey);
        return MetaKeys.Of(
            RecordKind.ItemCollection, schema.Id, KeyCodec.BasePrefix(schema.Id, partitionKey).AsSpan(TableBytes));
    }

    public static long Decode(ReadOnlyMemory<byte>? value)
        => value is { } bytes ? BinaryPrimitives.ReadInt64LittleEndian(bytes.Span) : 0;

    public static byte[] Encode(long bytes)
    {
        byte[] value = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(value, bytes);
        return value;
    }
}
