using System.Formats.Cbor;
using System.Text;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Codecs;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Transactions;

namespace DynaCluster.Router.Dax;

/// <summary>The size of one item collection after a write.</summary>
/// <param name="Item">An encoded map with the partition key.</param>
internal sealed record CollectionSize(
    ReadOnlyMemory<byte> TableName, TableSchema Table, ReadOnlyMemory<byte> Item, long Bytes);

/// <summary>Writes consumed capacity and item collection metrics.</summary>
internal static class DaxCapacity
{
    private const int Units = 1;

    /// <param name="isLong">Transactions have a form with read and write units.</param>
    public static void WriteAll(CborWriter writer, CapacityMode mode, IEnumerable<TableUnits> all, bool isLong)
    {
        ConsumedCapacity[] capacities =
            [.. all.Select(one => CapacityMessages.Of(mode, one.Name, one.Table, one.Units))
                .OfType<ConsumedCapacity>()];
        writer.WriteStartArray(capacities.Length);
        Array.ForEach(
            capacities, one => (isLong ? WriteLong : (Action<CborWriter, ConsumedCapacity>)Write)(writer, one));
        writer.WriteEndArray();
    }

    public static void Write(CborWriter writer, ConsumedCapacity capacity)
    {
        CborWriter inner = CborExtensions.NewWriter();
        inner.WriteTextString(capacity.TableName);
        inner.WriteFloat64(capacity.CapacityUnits);
        if (capacity.HasTableUnits)
        {
            inner.WriteFloat64(capacity.TableUnits);
        }
        else
        {
            inner.WriteNull();
        }

        WriteIndexes(inner, capacity.GlobalSecondaryIndexes, inner.WriteFloat64);
        WriteIndexes(inner, capacity.LocalSecondaryIndexes, inner.WriteFloat64);
        writer.WriteEmbedded(inner);
    }

    public static void Write(CborWriter writer, CollectionSize size)
    {
        MapView item = new(size.Item.Span);
        ItemCollectionMetrics metrics = CapacityMessages.Metrics(size.Table, item, size.Bytes);
        item.TryGet(size.Table.PartitionKey.NameUtf8.Span, out AttributeView key);
        CborWriter inner = CborExtensions.NewWriter();
        DaxValues.Write(inner, key);
        inner.WriteFloat64(metrics.SizeLowGb);
        inner.WriteFloat64(metrics.SizeHighGb);
        writer.WriteEmbedded(inner);
    }

    public static void WriteAll(CborWriter writer, IEnumerable<CollectionSize> sizes)
    {
        ILookup<string,
        CollectionSize> tables = sizes.ToLookup(static one => Encoding.UTF8.GetString(one.TableName.Span));
        writer.WriteStartMap(tables.Count);
        foreach (IGrouping<string, CollectionSize> table in tables)
        {
            writer.WriteTextString(table.Key);
            writer.WriteStartArray(table.Count());
            foreach (CollectionSize size in table)
            {
                Write(writer, size);
            }

            writer.WriteEndArray();
        }

        writer.WriteEndMap();
    }

    private static void WriteLong(CborWriter writer, ConsumedCapacity capacity)
    {
        int kind = capacity.HasReadCapacityUnits ? 2 : 3;
        void WriteUnits(double units)
        {
            writer.WriteInt32(Units);
            writer.WriteFloat64(units);
            writer.WriteInt32(kind);
            writer.WriteFloat64(units);
        }

        void WritePart(double units)
        {
            writer.WriteStartMap(2);
            WriteUnits(units);
            writer.WriteEndMap();
        }

        (int Key, IList<IndexCapacity> All)[] indexes =
            [.. new (int Key, IList<IndexCapacity> All)[] { (6, capacity.GlobalSecondaryIndexes),
                (7, capacity.LocalSecondaryIndexes) }
                .Where(static one => one.All.Count > 0)];
        writer.WriteStartMap(3 + (capacity.HasTableUnits ? 1 : 0) + indexes.Length);
        WriteUnits(capacity.CapacityUnits);
        writer.WriteInt32(4);
        writer.WriteTextString(capacity.TableName);
        if (capacity.HasTableUnits)
        {
            writer.WriteInt32(5);
            WritePart(capacity.TableUnits);
        }

        foreach ((int key, IList<IndexCapacity> all) in indexes)
        {
            writer.WriteInt32(key);
            WriteIndexes(writer, all, WritePart);
        }

        writer.WriteEndMap();
    }

    private static void WriteIndexes(CborWriter writer, IList<IndexCapacity> indexes, Action<double> writeUnits)
    {
        if (indexes.Count == 0)
        {
            writer.WriteNull();
            return;
        }

        writer.WriteStartMap(indexes.Count);
        foreach (IndexCapacity index in indexes)
        {
            writer.WriteTextString(index.IndexName);
            writeUnits(index.CapacityUnits);
        }

        writer.WriteEndMap();
    }
}
