using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Items;

/// <summary>
/// Computes a write's capacity units for each GSI: none if the index entry is unchanged, the larger of the old and new
/// entry if it is updated in place, and both if its key changes. The entries themselves are written asynchronously.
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
            int units = Of(index, entries);
            if (units > 0)
            {
                response.IndexUnits.Add(new IndexUnits { Index = index.Id, Units = units });
            }
        }
    }

    private static int Of(GlobalIndexSchema index, in EntryImages images)
    {
        bool had = GlobalIndexKeys.Holds(index, images.Before);
        bool has = GlobalIndexKeys.Holds(index, images.After);
        if (!had && !has)
        {
            return 0;
        }

        bool sameKey = had && has && AreSame(index.PartitionKey, images.Before, images.After)
            && AreSame(index.SortKey, images.Before, images.After);
        if (sameKey && IsSameEntry(index, images))
        {
            return 0;
        }

        bool projectsAll = index.Projection == IndexProjection.All;
        int oldSize = 0;
        if (had)
        {
            oldSize = projectsAll ? images.SizeBefore : SizeOf(images.Table, index, images.Before);
        }

        int newSize = 0;
        if (has)
        {
            newSize = projectsAll ? images.SizeAfter : SizeOf(images.Table, index, images.After);
        }

        return sameKey ? Units(Math.Max(oldSize, newSize)) : Units(oldSize) + Units(newSize);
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

    // An existing entry costs at least one unit; a missing entry has size 0 and costs none.
    private static int Units(int size) => (size + WriteUnitBytes - 1) / WriteUnitBytes;

    /// <summary>
    /// The indexed attributes of an item before and after a write, with the full item's sizes and whether it changed.
    /// An empty image means that the item does not exist.
    /// </summary>
    private readonly ref struct EntryImages(TableSchema table, in ItemImages images, WriteResponse response)
    {
        public TableSchema Table { get; } = table;

        public MapView Before { get; } = ItemExtracts.Indexed(table, new MapView(images.Before.Span));

        public MapView After { get; } = ItemExtracts.Indexed(table, new MapView(images.After.Span));

        public bool IsSameItem { get; } = images.Before.Span.SequenceEqual(images.After.Span);

        public int SizeBefore { get; } = (int)response.SizeBefore;

        public int SizeAfter { get; } = (int)response.SizeAfter;
    }
}
