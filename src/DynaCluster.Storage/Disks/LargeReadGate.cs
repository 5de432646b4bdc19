namespace DynaCluster.Storage.Disks;

/// <summary>
/// Limits how many reads build a large result at once. The reads of one table enter in order and never take all slots,
/// and only the first waiting read of each table competes for a free one. Thread-safe.
/// </summary>
internal sealed class LargeReadGate(int places)
{
    private readonly object _gate = new();
    private readonly Dictionary<uint, Line> _tables = [];
    private readonly int _tablePlaces = Math.Max(1, places * 3 / 4);
    private int _taken;

    /// <summary>Blocks the calling thread until it has a slot.</summary>
    public void Enter(uint table)
    {
        lock (_gate)
        {
            if (!_tables.TryGetValue(table, out Line? line))
            {
                _tables.Add(table, line = new Line());
            }

            long ticket = line.Arrived++;
            while (ticket != line.Entered || line.Entered - line.Left >= _tablePlaces || _taken >= places)
            {
                Monitor.Wait(_gate);
            }

            line.Entered++;
            _taken++;
            Monitor.PulseAll(_gate); // the table's next read may find a free slot too
        }
    }

    public void Exit(uint table)
    {
        lock (_gate)
        {
            _taken--;
            Line line = _tables[table];
            if (++line.Left == line.Arrived)
            {
                _tables.Remove(table);
            }

            Monitor.PulseAll(_gate);
        }
    }

    private sealed class Line
    {
        public long Arrived { get; set; }

        public long Entered { get; set; }

        public long Left { get; set; }
    }
}
