namespace DynaCluster.Node.Expiry;

/// <summary>
/// For each table, the earliest expiry time with entries that the sweeper has not visited in this epoch. This lets the
/// next scan skip the storage tombstones left by earlier deletes. Thread-safe; bounded by the number of tables with
/// TTL.
/// </summary>
internal sealed class ExpiryFloors
{
    private readonly Lock _gate = new();
    private readonly Dictionary<uint, (uint Generation, long Seconds)> _floors = [];
    private readonly Dictionary<uint, uint> _backfilled = [];

    /// <summary>Forgets all progress, so that the next sweep scans every table from the start.</summary>
    public void Clear()
    {
        lock (_gate)
        {
            _floors.Clear();
            _backfilled.Clear();
        }
    }

    /// <summary>
    /// Begins a scan up to an expiry time. Entries that are added below that time from now on are left to the next
    /// scan.
    /// </summary>
    /// <param name="end">The exclusive upper bound, in Unix seconds.</param>
    /// <returns>The expiry time at which to start, in Unix seconds.</returns>
    public long Begin(uint table, uint generation, long end)
    {
        lock (_gate)
        {
            long begin = _floors.TryGetValue(table, out (uint Generation, long Seconds) floor)
                && floor.Generation == generation ? floor.Seconds : 0;
            _floors[table] = (generation, end);
            return Math.Min(begin, end);
        }
    }

    /// <summary>Whether no entry below an expiry time is left to scan.</summary>
    /// <param name="horizon">A floor above this time is from a clock that was ahead, and proves nothing.</param>
    public bool IsAbove(uint table, uint generation, long end, long horizon)
    {
        lock (_gate)
        {
            return _floors.TryGetValue(table, out (uint Generation, long Seconds) floor)
                && floor.Generation == generation && floor.Seconds > end && floor.Seconds <= horizon;
        }
    }

    /// <summary>Raises a floor that nothing has lowered since its scan began. The caller must then look for entries
    /// between the two times, and lower it to the first.</summary>
    public bool TryRaise(uint table, uint generation, long end, long horizon)
    {
        lock (_gate)
        {
            bool isUnchanged = _floors.GetValueOrDefault(table) == (generation, end);
            _floors[table] = isUnchanged ? (generation, horizon) : _floors.GetValueOrDefault(table);
            return isUnchanged;
        }
    }

    /// <summary>Records that an entry with this expiry time exists and still has to be scanned.</summary>
    public void Lower(uint table, uint generation, long seconds)
    {
        lock (_gate)
        {
            if (_floors.TryGetValue(table, out (uint Generation, long Seconds) floor)
                && floor.Generation == generation && seconds < floor.Seconds)
            {
                _floors[table] = (generation, seconds);
            }
        }
    }

    /// <summary>Records that all items that existed before TTL was enabled have their expiry entries.</summary>
    public void NoteBackfilled(uint table, uint generation)
    {
        lock (_gate)
        {
            _backfilled[table] = generation;
        }
    }

    public bool IsBackfilled(uint table, uint generation)
    {
        lock (_gate)
        {
            return _backfilled.TryGetValue(table, out uint known) && known == generation;
        }
    }
}
