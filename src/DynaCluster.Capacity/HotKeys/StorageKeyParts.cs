using System.Buffers.Binary;
using System.Text;
using DynaCluster.Model.Numbers;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.HotKeys;

/// <summary>Takes apart the storage keys of items and index entries. KeyCodec describes their format.</summary>
internal static class StorageKeyParts
{
    /// <param name="index">The index that the key is in; 0 for an item.</param>
    public static ulong HashOf(ReadOnlySpan<byte> key, uint index)
        => BinaryPrimitives.ReadUInt64BigEndian(key[(HeadLength(index) - sizeof(ulong))..]);

    /// <summary>The bytes before the first key attribute.</summary>
    public static int HeadLength(uint index)
        => sizeof(uint) + sizeof(ulong) + (index is > 0 and < GlobalIndexSchema.FirstId ? 1 : 0);

    /// <summary>The length of the first escaped attributes; the whole length if there are fewer.</summary>
    public static int LengthOf(ReadOnlySpan<byte> attributes, int count)
    {
        int length = 0;
        for (int i = 0; i < count; i++)
        {
            int end = attributes[length..].IndexOf((ReadOnlySpan<byte>)[0, 1]);
            length = end < 0 ? attributes.Length : length + end + 2;
        }

        return length;
    }

    /// <summary>The values of a counter's key as text.</summary>
    public static HotKey Describe(KeyCount counter, CapacityResource resource)
    {
        (TableDefinition table, GlobalIndexDefinition? index) = resource;
        HotKey key = new() { Table = table.Name, Index = resource.IndexName, IsCut = counter.IsCut };
        ReadOnlySpan<byte> rest = counter.Key.Span;
        foreach (KeyAttribute attribute in index?.PartitionKey ?? [table.PartitionKey])
        {
            key.PartitionKey.Add(TakeEscaped(ref rest, attribute.Type));
        }

        for (int i = 0; i < index?.SortKey.Count && !rest.IsEmpty; i++)
        {
            key.SortKey.Add(TakeEscaped(ref rest, index.SortKey[i].Type));
        }

        if (index is null && table.SortKey is { } sortKey && !rest.IsEmpty)
        {
            key.SortKey.Add(TextOf(rest, sortKey.Type, isWhole: !counter.IsCut));
        }

        return key;
    }

    private static string TakeEscaped(ref ReadOnlySpan<byte> rest, KeyType type)
    {
        ReadOnlySpan<byte> escaped = rest[..LengthOf(rest, 1)];
        rest = rest[escaped.Length..];
        bool isWhole = escaped.EndsWith((ReadOnlySpan<byte>)[0, 1]);
        List<byte> value = [];
        for (int at = 0; at < escaped.Length - (isWhole ? 2 : 0); at += escaped[at] == 0 ? 2 : 1)
        {
            value.Add(escaped[at]);
        }

        return TextOf([.. value], type, isWhole);
    }

    private static string TextOf(ReadOnlySpan<byte> value, KeyType type, bool isWhole)
    {
        if (type != KeyType.Number)
        {
            return type == KeyType.String ? Encoding.UTF8.GetString(value) : Convert.ToBase64String(value);
        }

        Span<byte> text = stackalloc byte[NumberCodec.TextLengthMax];
        return isWhole ? Encoding.ASCII.GetString(text[..NumberCodec.Format(value, text)]) : "";
    }
}
