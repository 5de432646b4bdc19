using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Time;
using DynaCluster.Model.Topology;
using DynaCluster.Placement.Catalog;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Simulation.Checkers;

/// <summary>Compares what a table's consumers were made to have with what follows from its items.</summary>
public sealed class DerivedState(SimulatedCluster cluster)
{
    /// <summary>What is wrong with the entries of the table's global indexes; null: nothing.</summary>
    public string? Compare(TableSchema table)
    {
        SortedDictionary<string, string> expected = [];
        SortedDictionary<string, string> found = [];
        HashSet<uint> ofOtherTables = [.. cluster.Serving
            .SelectMany(static life => life.Host?.Catalog.Current.Tables ?? CatalogTables.Empty)
            .Where(other => other.Schema.Id != table.Id)
            .SelectMany(static other => other.Definition.GlobalIndexes.Select(static index => index.Id))];
        foreach (uint group in cluster.DataGroups)
        {
            if (cluster.Copy(group) is not { } copy)
            {
                return $"group {group} is not served";
            }

            foreach ((byte[] _, byte[] stored) in Read(copy.State, ColumnFamily.Items, table.Id, table.Id + 1))
            {
                Expect(table, cluster.Ring.Map, new MapView(ItemHeader.ItemOf(stored.AsSpan())), expected);
            }

            foreach ((byte[] key, byte[] entry) in Read(
                copy.State, ColumnFamily.LocalIndex, GlobalIndexSchema.FirstId, uint.MaxValue))
            {
                if (!ofOtherTables.Contains(BinaryPrimitives.ReadUInt32BigEndian(key)))
                {
                    found.Add($"{group} {Convert.ToHexString(key)}", Convert.ToHexString(entry));
                }
            }
        }

        return Difference(expected, found);
    }

    /// <summary>What is wrong with the table's changes as the history of its items, or with what is left of them; null:
    /// nothing. Their times grow from entry to entry, whoever led, whatever its clock said. Only a time that is
    /// still far in the future may have been set back.</summary>
    public string? CompareHistory(TableSchema table)
    {
        ulong future = HybridTime.Of((cluster.World.Time.GetUtcNow() + Limits.ClockResetLead).ToUnixTimeMilliseconds());
        foreach (uint group in cluster.DataGroups)
        {
            if (cluster.Copy(group) is not { } copy)
            {
                return $"group {group} is not served";
            }

            long applied = copy.Start.Position.Index;
            if (cluster.Changes.Compare(group, table.Id, copy.State, applied) is { } lost)
            {
                return $"group {group}: {lost}";
            }

            SortedDictionary<string, string> images = [];
            (long Index, ulong Time) last = default;
            foreach ((ChangeOffset place, byte[] value) in cluster.Changes.OfLineage(group, table.Id, applied))
            {
                (long Index, ulong Time) now = (place.Index, new ChangeRecord(value).CommittedAt);
                if (now.Index > last.Index
                    ? now.Time <= last.Time && !(last.Time > future && now.Time < future)
                    : now != last)
                {
                    return $"group {group}, change at {now.Index}: its time {now.Time} follows {last.Time}";
                }

                last = now;
                byte[] changed = ItemExtracts.StorageKey(table, new ChangeRecord(value).Keyed);
                if (cluster.Ring.Map.GroupOf(KeyCodec.HashOf(changed)) == group
                    && Follow(table, new ChangeRecord(value), images) is { } broken)
                {
                    return $"group {group}, change at {place}: {broken}";
                }
            }

            SortedDictionary<string, string> items = [];
            foreach ((byte[] key, byte[] stored) in Read(copy.State, ColumnFamily.Items, table.Id, table.Id + 1))
            {
                items.Add(Convert.ToHexString(key), Convert.ToHexString(ItemHeader.ItemOf(stored.AsSpan())));
            }

            if (Difference(items, images) is { } difference)
            {
                return $"group {group}, the end of the history: {difference}";
            }
        }

        return null;
    }

    private static string? Follow(TableSchema table, ChangeRecord record, SortedDictionary<string, string> images)
    {
        if ((record.Flags & (ChangeFlags.Backfill | ChangeFlags.Unchanged)) != 0)
        {
            return null;
        }

        string key = Convert.ToHexString(ItemExtracts.StorageKey(table, record.Keyed));
        string before = images.GetValueOrDefault(key, "");
        string old = Convert.ToHexString(record.OldImage.Encoded);
        string now = Convert.ToHexString(record.NewImage.Encoded);
        bool had = (record.Flags & ChangeFlags.HadItem) != 0;
        bool has = (record.Flags & ChangeFlags.HasItem) != 0;
        if (old != before || had != (old.Length > 0) || has != (now.Length > 0) || old == now)
        {
            return $"{key} was {before}, the record says {record.Flags}: {old} to {now}";
        }

        images.Remove(key);
        if (has)
        {
            images.Add(key, now);
        }

        return null;
    }

    private static void Expect(
        TableSchema table, PartitionMap map, MapView item, SortedDictionary<string, string> expected)
    {
        using ItemWriter writer = new();
        foreach (GlobalIndexSchema index in table.GlobalIndexes)
        {
            if (GlobalIndexKeys.StorageKey(table, index, item) is { } key)
            {
                writer.Reset();
                if (index.Vector is null)
                {
                    ItemExtracts.WriteProjected(table, index, item, writer);
                }
                else
                {
                    VectorEntries.Write(table, index, item, writer);
                }

                uint group = map.GroupOf(GlobalIndexKeys.HashOf(key));
                expected.Add($"{group} {Convert.ToHexString(key)}", Convert.ToHexString(writer.ToArray()));
            }
        }
    }

    internal static string? Difference(
        SortedDictionary<string, string> expected, SortedDictionary<string, string> found)
    {
        foreach ((string key, string value) in expected)
        {
            if (!found.TryGetValue(key, out string? there) || there != value)
            {
                return $"{key} is {there ?? "missing"}, expected {value}";
            }
        }

        return found.Keys.FirstOrDefault(key => !expected.ContainsKey(key)) is { } extra
            ? $"{extra} is too much"
            : null;
    }

    private static List<(byte[] Key, byte[] Value)> Read(
        IStorageEngine state, ColumnFamily family, uint low, uint high)
    {
        List<(byte[], byte[])> rows = [];
        using IStorageCursor cursor =
            state.OpenCursor(family, KeyCodec.HashEdge(low, 0), KeyCodec.HashEdge(high, 0), reverse: false);
        while (cursor.MoveNext())
        {
            rows.Add((cursor.Key.ToArray(), cursor.Value.ToArray()));
        }

        return rows;
    }
}
