using DynaCluster.Model.Tables;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Items;

/// <summary>Reads a table's statistics in one group from the applied state.</summary>
internal static class StatisticsRead
{
    /// <param name="others">They are left out if the group does not know one of them.</param>
    public static TableStatisticsResponse Read(PartitionState state, TableSchema schema, TableSchema?[] others)
    {
        TableStatisticsResponse response = Read(state, schema);
        response.Others.Add(others.Contains(null) ? [] : others.Select(other => Read(state, other)));
        return response;
    }

    /// <param name="schema">Null if the group does not know the table, and so has none of its items.</param>
    public static TableStatisticsResponse Read(PartitionState state, TableSchema? schema)
    {
        var response = new TableStatisticsResponse();
        if (schema is null)
        {
            return response;
        }

        TableTotals totals = TableTotals.Decode(state.Get(ColumnFamily.Meta, TableTotals.Key(schema.Id)));
        response.ItemCount = totals.Count(0);
        response.SizeBytes = totals.Bytes(0);
        foreach (LocalIndexSchema index in schema.LocalIndexes)
        {
            response.Indexes.Add(new IndexStatistics
            {
                Index = index.Id,
                ItemCount = totals.Count(index.Id),
                SizeBytes = totals.Bytes(index.Id),
            });
        }

        foreach (GlobalIndexSchema index in schema.GlobalIndexes)
        {
            TableTotals indexTotals = TableTotals.Decode(state.Get(ColumnFamily.Meta, TableTotals.Key(index.Id)));
            response.Indexes.Add(new IndexStatistics
            {
                Index = index.Id,
                ItemCount = indexTotals.Count(0),
                SizeBytes = indexTotals.Bytes(0),
            });
        }

        return response;
    }
}
