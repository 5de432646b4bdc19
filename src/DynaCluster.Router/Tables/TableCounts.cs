using DynaCluster.Protocol;

namespace DynaCluster.Router.Tables;

/// <summary>The item counts and sizes of a table and its indexes, summed over its groups. Not thread-safe.</summary>
internal sealed class TableCounts
{
    private readonly Dictionary<uint, (long Items, long Bytes)> _indexes = [];

    public long Items => OfIndex(0).Items;

    public long SizeBytes => OfIndex(0).Bytes;

    public void Add(TableStatisticsResponse statistics)
    {
        Add(0, statistics.ItemCount, statistics.SizeBytes);
        foreach (IndexStatistics index in statistics.Indexes)
        {
            Add(index.Index, index.ItemCount, index.SizeBytes);
        }
    }

    /// <summary>After a split, a group's part can be negative, and so can a sum that lacks a group.</summary>
    public (long Items, long Bytes) OfIndex(uint index) => _indexes.TryGetValue(index, out (long Items, long Bytes) sum)
        ? (Math.Max(0, sum.Items), Math.Max(0, sum.Bytes))
        : default;

    private void Add(uint index, long items, long bytes)
    {
        (long Items, long Bytes) sum = _indexes.GetValueOrDefault(index);
        _indexes[index] = (sum.Items + items, sum.Bytes + bytes);
    }
}
