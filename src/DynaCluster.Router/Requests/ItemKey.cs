using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;

namespace DynaCluster.Router.Requests;

/// <summary>An item's location: the hash selects its group, and the storage key its position in that group.</summary>
internal readonly record struct ItemKey(ulong Hash, byte[] StorageKey)
{
    /// <param name="item">An item or key that was checked against the schema.</param>
    public static ItemKey Of(TableSchema schema, MapView item)
    {
        item.TryGet(schema.PartitionKey.NameUtf8.Span, out AttributeView partitionKey);
        AttributeView sortKey = default;
        if (schema.SortKey is { } sort)
        {
            item.TryGet(sort.NameUtf8.Span, out sortKey);
        }

        return new ItemKey(KeyCodec.Hash(partitionKey), KeyCodec.BaseKey(schema.Id, partitionKey, sortKey));
    }

    /// <summary>Creates a target without a group, which the partition client sets later.</summary>
    public static Target TargetOf(TableSchema schema)
        => new() { Table = schema.Id, SchemaVersion = schema.Version };

    public bool IsSameItem(ItemKey other) => Hash == other.Hash && StorageKey.AsSpan().SequenceEqual(other.StorageKey);
}
