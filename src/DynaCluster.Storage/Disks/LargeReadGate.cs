namespace DynaCluster.Storage.Disks;

/// <summary>
/// Limits how many reads build a large result at once. The reads of one table enter in order and never take all slots,
/// and only the first waiting read of each table competes for a free one. Thread-safe.
/// </summary>
internal sealed class LargeReadGate(int slots)
{
    private readonly object _gate = new();
    private readonly Dictionary<uint, TableQueue> _tables = [];
    private readonly int _tableSlotsMax = Math.Max(1, slots * 3 / 4);
    private int _slotsInUse;

    /// <summary>Blocks the calling thread until it has a slot.</summary>
    public void Enter(uint table)
    {
        lock (_gate)
        {
            if (!_tables.TryGetValue(table, out TableQueue? queue))
            {
                _tables.Add(table, queue = new TableQueue());
            }

            long ticket = queue.Arrived++;
            while (ticket != queue.Entered || queue.Entered - queue.Left >= _tableSlotsMax || _slotsInUse >= slots)
            {
                Monitor.Wait(_gate);
            }

            queue.Entered++;
            _slotsInUse++;
            Monitor.PulseAll(_gate); // the table's next read may find a free slot too
        }
    }

    public void Exit(uint table)
    {
        lock (_gate)
        {
            _slotsInUse--;
            TableQueue queue = _tables[table];
            if (++queue.Left == queue.Arrived)
            {
                _tables.Remove(table);
            }

            Monitor.PulseAll(_gate);
        }
    }

    private sealed class TableQueue
    {
        public long Arrived { get; set; }

        public long Entered { get; set; }

        public long Left { get; set; }
    }
}
