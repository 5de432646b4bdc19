using DynaCluster.Model;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Items;

/// <summary>
/// Computes what a write costs in each GSI and vector index: nothing if the entry is unchanged, the larger of the old
/// and new entry if it is updated in place, and both if its key changes. The entries are written asynchronously.
/// </summary>
internal static class GlobalIndexUnits
{
    private const int WriteUnitBytes = 1024;

    /// <param name="response">Supplies the item's old and new sizes, and receives the units.</param>
    public static void Add(TableSchema table, in ItemImages images, WriteResponse response)
    {
        if (table.GlobalIndexes.Count == 0)
        {
            return;
        }

        var entries = new EntryImages(table, images, response);
        for (int i = 0; i < table.GlobalIndexes.Count; i++)
        {
            GlobalIndexSchema index = table.GlobalIndexes[i];
            if (Of(index, entries) is { } units)
            {
                response.IndexUnits.Add(units);
            }
        }
    }

    /// <returns>Null if the write does not change the index.</returns>
    private static IndexUnits? Of(GlobalIndexSchema index, in EntryImages images)
    {
        bool had = GlobalIndexKeys.Holds(index, images.Before);
        bool has = GlobalIndexKeys.Holds(index, images.After);
        bool sameKey = had && has && AreSame(index.PartitionKey, images.Before, images.After)
            && AreSame(index.SortKey, images.Before, images.After);
        if ((!had && !has) || (sameKey && IsSameEntry(index, images)))
        {
            return null;
        }

        int before = had ? CostOf(index, images, isAfter: false) : 0;
        int after = has ? CostOf(index, images, isAfter: true) : 0;
        int cost = sameKey ? Math.Max(before, after) : before + after;
        return index.Vector is null
            ? new IndexUnits { Index = index.Id, Units = cost }
            : new IndexUnits { Index = index.Id, VectorBytes = (uint)cost };
    }

    /// <returns>The units of a GSI's entry, or the bytes of a vector index's.</returns>
    private static int CostOf(GlobalIndexSchema index, in EntryImages images, bool isAfter)
    {
        MapView whole = new((isAfter ? images.Whole.After : images.Whole.Before).Span);
        if (index.Vector is not null)
        {
            return Math.Max(Limits.VectorRequestBytesMin, BilledSize.OfEntry(images.Table, index, whole));
        }

        int size = index.Projection == IndexProjection.All
            ? BilledSize.OfWrite(images.Table, whole, isAfter ? images.SizeAfter : images.SizeBefore)
            : SizeOf(images.Table, index, isAfter ? images.After : images.Before);
        return (size + WriteUnitBytes - 1) / WriteUnitBytes;
    }

    private static bool AreSame(IReadOnlyList<KeyAttributeSchema> keys, MapView before, MapView after)
    {
        for (int i = 0; i < keys.Count; i++)
        {
            before.TryGet(keys[i].NameUtf8.Span, out AttributeView old);
            after.TryGet(keys[i].NameUtf8.Span, out AttributeView updated);
            if (!old.Encoded.SequenceEqual(updated.Encoded))
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsSameEntry(GlobalIndexSchema index, in EntryImages images)
    {
        if (index.Projection == IndexProjection.All || images.IsSameItem)
        {
            return images.IsSameItem;
        }

        TableSchema table = images.Table;
        MapView.Enumerator old = images.Before.GetEnumerator();
        MapView.Enumerator updated = images.After.GetEnumerator();
        while (true)
        {
            bool more = MoveToProjected(table, index, ref old);
            if (MoveToProjected(table, index, ref updated) != more)
            {
                return false;
            }

            if (!more)
            {
                return true;
            }

            if (!old.Current.Encoded.SequenceEqual(updated.Current.Encoded))
            {
                return false;
            }
        }
    }

    private static bool MoveToProjected(TableSchema table, GlobalIndexSchema index, ref MapView.Enumerator item)
    {
        while (item.MoveNext())
        {
            if (ItemExtracts.Holds(table, index, item.Current.Name))
            {
                return true;
            }
        }

        return false;
    }

    private static int SizeOf(TableSchema table, GlobalIndexSchema index, MapView item)
    {
        int size = 0;
        foreach (MapEntry entry in item)
        {
            if (ItemExtracts.Holds(table, index, entry.Name))
            {
                size += entry.Name.Length + ItemSize.OfValue(entry.Value);
            }
        }

        return size;
    }

    /// <summary>
    /// The indexed attributes of an item before and after a write, with the full item's sizes and whether it changed.
    /// An empty image means that the item does not exist.
    /// </summary>
    private readonly ref struct EntryImages(TableSchema table, in ItemImages images, WriteResponse response)
    {
        public TableSchema Table { get; } = table;

        public ItemImages Whole { get; } = images;

        public MapView Before { get; } = ItemExtracts.Indexed(table, new MapView(images.Before.Span));

        public MapView After { get; } = ItemExtracts.Indexed(table, new MapView(images.After.Span));

        public bool IsSameItem { get; } = images.Before.Span.SequenceEqual(images.After.Span);

        public int SizeBefore { get; } = (int)response.SizeBefore;

        public int SizeAfter { get; } = (int)response.SizeAfter;
    }
}
