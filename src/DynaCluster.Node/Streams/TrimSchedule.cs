using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Streams;

/// <summary>
/// Decides, from memory alone, which tables of a group need a trim or a new shard. A table is due when a shard is, when
/// its schema has changed, and when it has logged enough. With fewer changes it waits, because each trim adds a range
/// deletion that slows the store's reads. One instance serves one leadership. Not thread-safe.
/// </summary>
internal sealed class TrimSchedule
{
    /// <summary>A table that has logged this much in a group is trimmed ahead of its hourly trim.</summary>
    internal const long ChangeTrimBytes = 1024 * 1024;

    private readonly PartitionState _state;
    private readonly long _pauseMs;
    private readonly Dictionary<uint, TableSchedule> _tables = [];

    /// <summary>What each table had logged at the last poll, and its bytes when it last became urgent.</summary>
    private readonly Dictionary<uint, ChangeTail> _counted = [];

    private GroupTables _seen;

    /// <param name="seen">The group's tables before the other two were read.</param>
    /// <param name="withChanges">They are due at once, because an earlier leader may have left any amount.</param>
    public TrimSchedule(
        PartitionState state, TimeSpan pause, GroupTables seen, IEnumerable<uint> withChanges,
        Dictionary<uint, long> shardDeadlines)
    {
        (_state, _pauseMs, _seen) = (state, (long)pause.TotalMilliseconds, seen);
        foreach ((uint table, long deadlineMs) in shardDeadlines)
        {
            Of(table).DueMs = deadlineMs;
        }

        foreach (uint table in withChanges)
        {
            (Of(table).HasChanges, Of(table).UrgentUpTo) = (true, state.AppliedIndex);
        }
    }

    /// <summary>The tables to visit now, by ascending id.</summary>
    /// <param name="isDiskLow">Makes every table with changes due, so that nothing stays longer than needed.</param>
    public List<TableSchedule> FindDue(long nowMs, bool isDiskLow)
    {
        (GroupTables earlier, _seen) = (_seen, _state.Tables);
        foreach (uint table in _seen.ChangedSince(earlier))
        {
            Of(table).UrgentUpTo = _state.AppliedIndex + 1;
        }

        foreach ((uint table, ChangeTail tail) in _state.ChangeTails)
        {
            ChangeTail counted = _counted.GetValueOrDefault(table);
            if (tail.Newest != counted.Newest)
            {
                TableSchedule one = Of(table);
                bool isUrgent = tail.Bytes - counted.Bytes >= ChangeTrimBytes;
                (one.HasChanges, one.DueMs) = (true, Math.Min(one.DueMs, nowMs + _pauseMs));
                one.UrgentUpTo = isUrgent ? Math.Max(one.UrgentUpTo, tail.Newest.Index) : one.UrgentUpTo;
                _counted[table] = new ChangeTail(tail.Newest, isUrgent ? tail.Bytes : counted.Bytes);
            }
        }

        return
        [
            .. _tables.Values.Where(one => one.DueMs <= nowMs || one.UrgentUpTo != 0 || (isDiskLow && one.HasChanges))
                .OrderBy(static one => one.Table),
        ];
    }

    /// <summary>Records what a table has left after its trim.</summary>
    public void NoteVisit(TableSchedule table, TrimResult left, long nowMs)
    {
        table.HasChanges = left.HasChanges;
        table.UrgentUpTo = left.IsAwaited ? table.UrgentUpTo : 0;
        table.DueMs = Math.Min(left.ShardDeadlineMs, left.HasChanges ? nowMs + _pauseMs : long.MaxValue);
        if (table.DueMs == long.MaxValue)
        {
            _tables.Remove(table.Table);
        }
    }

    private TableSchedule Of(uint table)
        => _tables.TryGetValue(table, out TableSchedule? known) ? known : _tables[table] = new TableSchedule(table);
}

/// <summary>When one table is visited next.</summary>
internal sealed class TableSchedule(uint table)
{
    public uint Table => table;

    /// <summary>Unix time.</summary>
    public long DueMs { get; set; } = long.MaxValue;

    public bool HasChanges { get; set; }

    /// <summary>Unless it is 0, the table stays due until its consumers have confirmed this log index.</summary>
    public long UrgentUpTo { get; set; }
}

/// <param name="IsAwaited">A consumer has yet to confirm <see cref="TableSchedule.UrgentUpTo"/>.</param>
/// <param name="ShardDeadlineMs"><see cref="long.MaxValue"/> if the table has no shard.</param>
internal readonly record struct TrimResult(bool HasChanges, bool IsAwaited, long ShardDeadlineMs);
