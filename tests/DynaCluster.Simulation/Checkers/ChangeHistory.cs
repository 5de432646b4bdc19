using DynaCluster.Model.Changes;
using DynaCluster.Node.Streams;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Simulation.Checkers;

/// <summary>Keeps every change record that the groups of a cluster ever had: what was trimmed is history all the same,
/// and what was not has to be there.</summary>
/// <param name="time">The true time, which no fault affects.</param>
public sealed class ChangeHistory(TimeProvider time)
{
    private readonly SortedDictionary<uint, SortedDictionary<string, byte[]>> _groups = [];
    private readonly SortedDictionary<uint, long> _seen = [];
    private readonly SortedDictionary<uint, GroupSplit> _origins = [];
    private readonly Dictionary<(uint Group, long Index), DateTimeOffset> _appliedAt = [];

    /// <summary>The true time at which one of a group's own changes was first applied.</summary>
    public DateTimeOffset AppliedAt(uint group, ChangeOffset place) => _appliedAt[(group, place.Index)];

    /// <summary>The changes that a child finds in its first state are its parent's.</summary>
    public void NoteSplit(GroupSplit split) => (_origins[split.Child], _seen[split.Child]) = (split, split.Index);

    /// <summary>The changes of a group's ancestors before their splits, and then its own.</summary>
    public IEnumerable<(ChangeOffset Place, byte[] Record)> OfLineage(uint group, uint table, long last)
        => (_origins.TryGetValue(group, out GroupSplit? origin) ? OfLineage(origin.Parent, table, origin.Index) : [])
            .Concat(Of(group, table, last));

    /// <summary>A replica has applied up to an index. Whoever does so first shows what came with it: nothing is trimmed
    /// before some replica has applied it.</summary>
    public void Applied(uint group, long index, IStorageEngine state)
    {
        long seen = _seen.GetValueOrDefault(group);
        if (index <= seen)
        {
            return;
        }

        _seen[group] = index;
        using IStorageCursor cursor = state.OpenCursor(ColumnFamily.Changes, default, default, reverse: false);
        while (cursor.MoveNext())
        {
            if (ChangeOffset.OfKey(cursor.Key).Index > seen)
            {
                Of(group).Add(Convert.ToHexString(cursor.Key), cursor.Value.ToArray());
                _appliedAt[(group, ChangeOffset.OfKey(cursor.Key).Index)] = time.GetUtcNow();
            }
        }
    }

    /// <summary>All changes of a table in a group, in their order.</summary>
    /// <param name="last">Log index up to which they are asked for.</param>
    public IEnumerable<(ChangeOffset Place, byte[] Record)> Of(uint group, uint table, long last = long.MaxValue)
        => Between(group, table, default, last).Select(
            static one => (ChangeOffset.OfKey(Convert.FromHexString(one.Key)), one.Value));

    /// <summary>What of a table's change log a state lacks or has too much; null: everything from its trim mark on is
    /// there, and nothing before.</summary>
    /// <param name="applied">Log index of the state.</param>
    public string? Compare(uint group, uint table, IStorageEngine state, long applied)
    {
        byte[] markKey = MetaKeys.Of(RecordKind.TrimMark, table);
        ChangeOffset mark = ChangeRetention.MarkOf(state.Get(ColumnFamily.Meta, markKey));
        SortedDictionary<string, string> expected = [];
        foreach ((ChangeOffset at, byte[] record) in OfLineage(group, table, applied).Where(one => one.Place >= mark))
        {
            expected.Add(Convert.ToHexString(at.Key(table)), Convert.ToHexString(record));
        }

        SortedDictionary<string, string> found = [];
        using IStorageCursor cursor = state.OpenCursor(
            ColumnFamily.Changes, default(ChangeOffset).Key(table), default(ChangeOffset).Key(table + 1),
            reverse: false);
        while (cursor.MoveNext())
        {
            found.Add(Convert.ToHexString(cursor.Key), Convert.ToHexString(cursor.Value));
        }

        return DerivedState.Difference(expected, found) is { } difference
            ? $"the change log, trimmed up to {mark}: {difference}"
            : null;
    }

    private IEnumerable<KeyValuePair<string, byte[]>> Between(uint group, uint table, ChangeOffset first, long last)
    {
        string low = Convert.ToHexString(first.Key(table));
        string high = Convert.ToHexString(new ChangeOffset(last, uint.MaxValue).Key(table));
        return Of(group).Where(one => string.CompareOrdinal(one.Key, low) >= 0
            && string.CompareOrdinal(one.Key, high) <= 0);
    }

    private SortedDictionary<string, byte[]> Of(uint group)
    {
        if (!_groups.TryGetValue(group, out SortedDictionary<string, byte[]>? records))
        {
            _groups.Add(group, records = new SortedDictionary<string, byte[]>(StringComparer.Ordinal));
        }

        return records;
    }
}
