using DynaCluster.Model.Items;

namespace DynaCluster.Model.Tables;

/// <summary>Extracts the parts of an item that a GSI stores.</summary>
public static partial class ItemExtracts
{
    /// <summary>Of an item with fewer attributes nothing is extracted before its indexes are looked after.</summary>
    private const int WideItemAttributes = 256;

    /// <summary>
    /// What the table's key and its indexes name of an item that has very many attributes: each of up to 20 global
    /// indexes looks through them several times. Else the item as it is. An ALL projection has more.
    /// </summary>
    public static MapView Indexed(TableSchema table, MapView item)
    {
        if (item.Count < WideItemAttributes || table.GlobalIndexes.Count == 0)
        {
            return item;
        }

        using ItemWriter named = new(1024);
        named.BeginMap();
        IReadOnlyList<ReadOnlyMemory<byte>> names = table.IndexedNames;
        int next = 0;
        foreach (MapEntry entry in item)
        {
            while (next < names.Count && names[next].Span.SequenceCompareTo(entry.Name) < 0)
            {
                next++;
            }

            if (next == names.Count)
            {
                break;
            }

            if (names[next].Span.SequenceEqual(entry.Name))
            {
                named.Entry(entry);
            }
        }

        named.EndMap();
        return new MapView(named.ToArray());
    }

    /// <summary>
    /// Writes the key attributes of the table and of a global index as one Map value (LastEvaluatedKey).
    /// </summary>
    public static void WriteKey(TableSchema table, GlobalIndexSchema index, MapView item, ItemWriter target)
    {
        target.BeginMap();
        foreach (MapEntry entry in item)
        {
            if (IsKey(table, index, entry.Name))
            {
                target.Entry(entry);
            }
        }

        target.EndMap();
    }

    /// <summary>
    /// Writes what a global index holds of the item as one Map value; of an ALL projection it is the item.
    /// </summary>
    public static void WriteProjected(TableSchema table, GlobalIndexSchema index, MapView item, ItemWriter target)
    {
        if (index.Projection == IndexProjection.All)
        {
            target.Value(new AttributeView(item.Encoded));
            return;
        }

        target.BeginMap();
        foreach (MapEntry entry in item)
        {
            if (Holds(table, index, entry.Name))
            {
                target.Entry(entry);
            }
        }

        target.EndMap();
    }

    /// <summary>Writes the key attributes of the table and of all its global indexes, as far as the item has them, as
    /// one Map value.</summary>
    public static void WriteAllKeys(TableSchema table, MapView item, ItemWriter target)
    {
        target.BeginMap();
        foreach (MapEntry entry in item)
        {
            if (IsKeyOfAny(table, entry.Name))
            {
                target.Entry(entry);
            }
        }

        target.EndMap();
    }

    /// <summary>Whether a global index holds an attribute of this name.</summary>
    public static bool Holds(TableSchema table, GlobalIndexSchema index, ReadOnlySpan<byte> name)
        => index.Projection == IndexProjection.All || IsKey(table, index, name)
            || (index.Vector is { } vector
                && (name.SequenceEqual(vector.AttributeUtf8.Span) || IsAmong(vector.Filters, name)))
            || (index.Projection == IndexProjection.Include && IsAmong(index.NonKeyAttributes, name));

    /// <summary>Whether the attribute is part of the key of the table or of the global index.</summary>
    public static bool IsKey(TableSchema table, GlobalIndexSchema index, ReadOnlySpan<byte> name)
        => name.SequenceEqual(table.PartitionKey.NameUtf8.Span)
            || (table.SortKey is { } sortKey && name.SequenceEqual(sortKey.NameUtf8.Span))
            || IsAmong(index.PartitionKey, name)
            || IsAmong(index.SortKey, name);

    private static bool IsKeyOfAny(TableSchema table, ReadOnlySpan<byte> name)
    {
        for (int i = 0; i < table.GlobalIndexes.Count; i++)
        {
            if (IsAmong(table.GlobalIndexes[i].PartitionKey, name) || IsAmong(table.GlobalIndexes[i].SortKey, name))
            {
                return true;
            }
        }

        return name.SequenceEqual(table.PartitionKey.NameUtf8.Span)
            || (table.SortKey is { } sortKey && name.SequenceEqual(sortKey.NameUtf8.Span));
    }

    internal static bool IsAmong(IReadOnlyList<KeyAttributeSchema> keys, ReadOnlySpan<byte> name)
    {
        for (int i = 0; i < keys.Count; i++)
        {
            if (name.SequenceEqual(keys[i].NameUtf8.Span))
            {
                return true;
            }
        }

        return false;
    }
}
