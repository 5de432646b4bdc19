using System.Formats.Cbor;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;

namespace DynaCluster.Router.Dax;

/// <summary>Writes the keys and items of one response.</summary>
internal sealed class DaxItemWriter(CborWriter writer, AttributeLists lists)
{
    private readonly CborWriter _inner = CborExtensions.NewWriter();
    private AttributeList _last = AttributeList.Empty;

    /// <summary>Writes an item as a request with this projection expects it, without its key.</summary>
    public void WriteItem(TableSchema table, MapView item, DaxProjection? projection)
    {
        if (projection is null)
        {
            WriteValues(table, item);
        }
        else
        {
            projection.Write(writer, item);
        }
    }

    /// <summary>Writes the attributes other than the key, which the client knows.</summary>
    /// <param name="isPartial">An update returns only what it has changed, as a map by position.</param>
    public void WriteValues(TableSchema table, MapView item, bool isPartial = false)
    {
        if (!HasNames(table, item, _last))
        {
            _last = ListOf(table, item);
        }

        _inner.WriteInt64(_last.Id);
        if (isPartial)
        {
            _inner.WriteStartMap(_last.Names.Length);
        }

        int position = 0;
        foreach (MapEntry entry in item)
        {
            if (!IsKey(table, entry.Name))
            {
                if (isPartial)
                {
                    _inner.WriteInt32(position++);
                }

                DaxValues.Write(_inner, entry.Value);
            }
        }

        if (isPartial)
        {
            _inner.WriteEndMap();
        }

        writer.WriteEmbedded(_inner);
    }

    /// <inheritdoc cref="DaxInputs.ReadKey"/>
    public void WriteKey(TableSchema table, MapView item)
    {
        item.TryGet(table.PartitionKey.NameUtf8.Span, out AttributeView partition);
        AttributeView last = partition;
        if (table.SortKey is not null || partition.Type == AttributeType.Number)
        {
            DaxValues.Write(_inner, partition);
            last = table.SortKey is { } sort && item.TryGet(sort.NameUtf8.Span, out AttributeView value)
                ? value
                : default;
        }

        writer.WriteEmbedded(_inner, !last.Exists ? default
            : last.Type == AttributeType.Number ? DaxNumbers.ToSortKey(last.Bytes)
            : last.Bytes);
    }

    /// <summary>The Go client reads only a map of indefinite length here.</summary>
    public void WriteIndexKey(MapView key)
    {
        DaxValues.WriteMap(_inner, key, count: null);
        writer.WriteEmbedded(_inner);
    }

    private static bool IsKey(TableSchema table, ReadOnlySpan<byte> name)
        => name.SequenceEqual(table.PartitionKey.NameUtf8.Span)
            || (table.SortKey is { } sort && name.SequenceEqual(sort.NameUtf8.Span));

    /// <summary>The items of a page mostly have the same names, and comparing them costs less than a hash.</summary>
    private static bool HasNames(TableSchema table, MapView item, AttributeList list)
    {
        int at = 0;
        foreach (MapEntry entry in item)
        {
            if (!IsKey(table, entry.Name)
                && (at == list.Names.Length || !entry.Name.SequenceEqual(list.Names[at++].Span)))
            {
                return false;
            }
        }

        return at == list.Names.Length;
    }

    private AttributeList ListOf(TableSchema table, MapView item)
    {
        int count = 0;
        foreach (MapEntry entry in item)
        {
            count += IsKey(table, entry.Name) ? 0 : 1;
        }

        _inner.WriteStartArray(count);
        foreach (MapEntry entry in item)
        {
            if (!IsKey(table, entry.Name))
            {
                _inner.WriteUtf8(entry.Name);
            }
        }

        _inner.WriteEndArray();
        byte[] encoded = _inner.Encode();
        _inner.Reset();
        return lists.Remember(encoded);
    }
}
