using DynaCluster.Model.Items;

namespace DynaCluster.Model.Tables;

/// <summary>
/// The sizes that capacity is computed from. They differ from <see cref="ItemSize"/> only for the attribute of a vector
/// index, which counts four bytes for each dimension.
/// </summary>
public static class BilledSize
{
    /// <summary>Reads also count a list's overhead. This fits both published measurements of DynamoDB.</summary>
    private const int ReadOverhead = 3;

    /// <param name="size">The item's <see cref="ItemSize"/>.</param>
    public static int OfWrite(TableSchema table, MapView item, int size)
        => table.Vectors.IsEmpty ? size : Measure(table, item, overhead: 0);

    /// <inheritdoc cref="OfWrite"/>
    public static int OfRead(TableSchema? table, MapView item, int size)
        => table is not { Vectors.IsEmpty: false } ? size : Measure(table, item, ReadOverhead);

    /// <summary>The size of an item's entry in a vector index.</summary>
    public static int OfEntry(TableSchema table, GlobalIndexSchema index, MapView item)
    {
        int size = 0;
        foreach (MapEntry entry in item)
        {
            if (entry.Name.SequenceEqual(index.Vector!.AttributeUtf8.Span)) // only vector indexes are measured here
            {
                size += entry.Name.Length + (entry.Value.Count * sizeof(float));
            }
            else if (ItemExtracts.Holds(table, index, entry.Name))
            {
                size += entry.Name.Length + ItemSize.OfValue(entry.Value);
            }
        }

        return size;
    }

    private static int Measure(TableSchema table, MapView item, int overhead)
    {
        int size = 0;
        foreach (MapEntry entry in item)
        {
            size += entry.Name.Length + (IsVector(table, entry)
                ? overhead + (entry.Value.Count * sizeof(float))
                : ItemSize.OfValue(entry.Value));
        }

        return size;
    }

    private static bool IsVector(TableSchema table, MapEntry entry)
    {
        foreach (VectorSchema vector in table.Vectors)
        {
            if (entry.Name.SequenceEqual(vector.AttributeUtf8.Span) && VectorEntries.HasShape(vector, entry.Value))
            {
                return true;
            }
        }

        return false;
    }
}
