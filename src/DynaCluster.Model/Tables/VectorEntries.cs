using System.Buffers.Binary;
using System.Runtime.InteropServices;
using DynaCluster.Model.Items;
using DynaCluster.Model.Numbers;

namespace DynaCluster.Model.Tables;

/// <summary>
/// The entries of vector indexes. An entry is the projected item with its filter attributes, in which the vector is a
/// binary value of little-endian floats.
/// </summary>
public static class VectorEntries
{
    /// <summary>Whether an item with the index's key has an entry. A backup, another region or the time before the
    /// index can supply values that a write would be rejected for (hazard V3).</summary>
    public static bool Accepts(VectorSchema vector, MapView item)
    {
        if (!item.TryGet(vector.AttributeUtf8.Span, out AttributeView value) || !HasShape(vector, value)
            || FindInvalid(value.List) >= 0)
        {
            return false;
        }

        for (int i = 0; i < vector.Filters.Count; i++)
        {
            if (item.TryGet(vector.Filters[i].NameUtf8.Span, out value) && value.Type != vector.Filters[i].Type)
            {
                return false;
            }
        }

        return true;
    }

    /// <param name="item">Must be accepted by the index.</param>
    public static void Write(TableSchema table, GlobalIndexSchema index, MapView item, ItemWriter target)
    {
        VectorSchema vector = index.Vector!; // it has accepted the item
        Span<float> floats = stackalloc float[vector.Dimensions];
        target.BeginMap();
        foreach (MapEntry entry in item)
        {
            if (entry.Name.SequenceEqual(vector.AttributeUtf8.Span))
            {
                int count = 0;
                foreach (AttributeView element in entry.Value.List)
                {
                    floats[count++] = NumberCodec.ToSingle(element.Bytes);
                }

                target.Name(entry.Name);
                target.Binary(MemoryMarshal.AsBytes(floats));
            }
            else if (ItemExtracts.Holds(table, index, entry.Name))
            {
                target.Entry(entry);
            }
        }

        target.EndMap();
    }

    public static ReadOnlySpan<float> VectorOf(VectorSchema vector, MapView entry)
    {
        Invariant.That(entry.TryGet(vector.AttributeUtf8.Span, out AttributeView value));
        Invariant.That(value.Bytes.Length == vector.Dimensions * sizeof(float));
        return MemoryMarshal.Cast<byte, float>(value.Bytes);
    }

    /// <summary>Writes the map on which a search's filter is evaluated.</summary>
    public static void WriteFilterValues(VectorSchema vector, MapView entry, ItemWriter target)
    {
        target.BeginMap();
        foreach (MapEntry attribute in entry)
        {
            if (ItemExtracts.IsAmong(vector.Filters, attribute.Name))
            {
                target.Name(attribute.Name);
                WriteComparable(attribute.Value, target);
            }
        }

        target.EndMap();
    }

    /// <summary>A filter compares numbers as doubles, so a number becomes bytes in the order of its double.</summary>
    public static void WriteComparable(AttributeView value, ItemWriter target)
    {
        if (value.Type != AttributeType.Number)
        {
            target.Value(value);
            return;
        }

        long bits = BitConverter.DoubleToInt64Bits(NumberCodec.ToDouble(value.Bytes));
        Span<byte> ordered = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(ordered, bits < 0 ? ~bits : bits | long.MinValue);
        target.Binary(ordered);
    }

    /// <summary>Writes an entry as a search returns it, before its projection expression.</summary>
    /// <param name="withVector">The vector becomes a list with one binary value for each float, so that a projection
    /// can select elements. Otherwise it is left out.</param>
    public static void WriteResult(VectorSchema vector, MapView entry, bool withVector, ItemWriter target)
    {
        target.BeginMap();
        foreach (MapEntry attribute in entry)
        {
            if (!attribute.Name.SequenceEqual(vector.AttributeUtf8.Span))
            {
                target.Entry(attribute);
            }
            else if (withVector)
            {
                target.Name(attribute.Name);
                target.BeginList();
                for (ReadOnlySpan<byte> rest = attribute.Value.Bytes; !rest.IsEmpty; rest = rest[sizeof(float)..])
                {
                    target.Binary(rest[..sizeof(float)]);
                }

                target.EndList();
            }
        }

        target.EndMap();
    }

    /// <summary>The billed size of a result, in which each returned dimension counts four bytes.</summary>
    public static int SizeOfResult(VectorSchema vector, MapView result)
        => ItemSize.OfItem(result) - (result.TryGet(vector.AttributeUtf8.Span, out AttributeView floats)
            ? ItemSize.OfValue(floats) - (floats.Count * sizeof(float))
            : 0);

    internal static bool HasShape(VectorSchema vector, AttributeView value)
        => value.Type == AttributeType.List && value.Count == vector.Dimensions;

    /// <returns>The position of the first element that does not round to a finite float, or -1.</returns>
    internal static int FindInvalid(ListView list)
    {
        int position = 0;
        foreach (AttributeView element in list)
        {
            if (element.Type != AttributeType.Number || !NumberCodec.IsFiniteSingle(element.Bytes))
            {
                return position;
            }

            position++;
        }

        return -1;
    }
}
