using DynaCluster.Model.Changes;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Simulation.Regions;

/// <summary>Compares what regions have of a table with each other, and with all that was ever written to it.</summary>
internal sealed class RegionalState(SimulatedRegions regions, string name)
{
    /// <summary>The first so many regions have the table.</summary>
    public int Replicas { get; init; } = regions.Clusters.Count;

    /// <summary>How the regions differ, or what is unfinished in one; null: all have the same.</summary>
    public async Task<string?> CompareAsync(Func<int, Connection> connect)
    {
        SortedDictionary<string, string>? first = null;
        for (int region = 0; region < Replicas; region++)
        {
            CatalogSnapshot catalog = await connect(region).CatalogAsync(revisionMin: 0);
            if (catalog.Find(name) is not { } table || TableFacts.IsUnfinished(table.Definition))
            {
                return $"region {region}: the table is unfinished: {catalog.Find(name)?.Definition}";
            }

            if (Items(region, table.Schema) is not { } items)
            {
                return $"region {region}: a group is not served";
            }

            first ??= items;
            if (DerivedState.Difference(first, items) is { } difference)
            {
                return $"region {region} differs from the first: {difference}";
            }

            if (new DerivedState(regions.Clusters[region]).Compare(table.Schema) is { } derived)
            {
                return $"region {region}: {derived}"; // a table is in a defined cluster
            }
        }

        return null;
    }

    /// <summary>What is wrong with the state that all regions have; null: nothing.</summary>
    public async Task<string?> JudgeAsync(Func<int, Connection> connect, IReadOnlyList<AcknowledgedPut> puts)
    {
        SortedDictionary<string, Winner> winners = [];
        HashSet<AcknowledgedPut> written = [];
        TableSchema? table = null;
        for (int region = 0; region < regions.Clusters.Count; region++)
        {
            table = (await connect(region).CatalogAsync(revisionMin: 0)).Find(name)!.Schema; // it was compared
            if (new DerivedState(regions.Clusters[region]).CompareHistory(table) is { } broken)
            {
                return $"region {region}, the stream: {broken}";
            }

            SimulatedCluster cluster = regions.Clusters[region];
            foreach (uint group in cluster.DataGroups)
            {
                foreach ((_, byte[] record) in cluster.Changes.Of(group, table.Id))
                {
                    Follow(region, table, new ChangeRecord(record), winners, written);
                }
            }
        }

        if (puts.FirstOrDefault(put => !written.Contains(put)) is { } lost)
        {
            return $"{lost} was acknowledged and never happened";
        }

        SortedDictionary<string, string> expected = [];
        foreach ((string key, Winner winner) in winners)
        {
            if (winner.Item.Length > 0)
            {
                expected.Add(key, $"{winner.Stamp} {winner.Item}");
            }
        }

        return DerivedState.Difference(expected, Items(0, table!)!) is { } wrong
            ? $"not the writes with the highest stamps: {wrong}"
            : null;
    }

    private static void Follow(
        int region, TableSchema table, ChangeRecord record, SortedDictionary<string, Winner> winners,
        HashSet<AcknowledgedPut> written)
    {
        if ((record.Flags & (ChangeFlags.Replicated | ChangeFlags.Backfill)) != 0)
        {
            return;
        }

        string key = KeyOf(ItemExtracts.StorageKey(table, record.Keyed));
        string item = Convert.ToHexString(record.NewImage.Encoded);
        if (item.Length > 0)
        {
            written.Add(new AcknowledgedPut(
                region, RowTable.KeyOf(record.NewImage), RowTable.RowOf(record.NewImage).Value));
        }

        if (!winners.TryGetValue(key, out Winner? known) || known.Stamp < record.Stamp)
        {
            winners[key] = new Winner(record.Stamp, item);
        }
    }

    /// <summary>Regions give a table other ids.</summary>
    private static string KeyOf(ReadOnlySpan<byte> storageKey) => Convert.ToHexString(storageKey[sizeof(uint)..]);

    private SortedDictionary<string, string>? Items(int region, TableSchema table)
    {
        SortedDictionary<string, string> items = [];
        foreach (IStorageEngine? state in States(region))
        {
            if (state is null)
            {
                return null;
            }

            using IStorageCursor cursor = state.OpenCursor(
                ColumnFamily.Items, KeyCodec.HashEdge(table.Id, 0), KeyCodec.TableEnd(table.Id), reverse: false);
            while (cursor.MoveNext())
            {
                items.Add(
                    KeyOf(cursor.Key),
                    $"{ItemHeader.Read(cursor.Value).Stamp} {Convert.ToHexString(ItemHeader.ItemOf(cursor.Value))}");
            }
        }

        return items;
    }

    private IEnumerable<IStorageEngine?> States(int region)
    {
        SimulatedCluster cluster = regions.Clusters[region];
        return cluster.DataGroups.Select(group => cluster.Copy(group)?.State);
    }

    /// <param name="Item">Empty: it was deleted.</param>
    private sealed record Winner(VersionStamp Stamp, string Item);
}
