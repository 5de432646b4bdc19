using DynaCluster.Model;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// The bytes of changes per table that some GSI destination has not confirmed yet, both appended by this leadership and
/// inherited from earlier ones. Thread-safe; its memory use is bounded by the backlog that it counts.
/// </summary>
/// <param name="bytesMax">The limit per table, above which the table's writes are throttled.</param>
internal sealed class ChangeBacklog(long bytesMax = Limits.IndexBacklogBytesMax)
{
    /// <summary>Consecutive entries are counted as one step until the step has this many bytes.</summary>
    private const long StepBytes = 256 * 1024;

    private readonly Lock _gate = new();
    private readonly Dictionary<uint, TableBacklog> _appended = [];
    private readonly Dictionary<uint, TableBacklog> _inherited = [];
    private long _inheritedUpTo;

    /// <summary>Changes up to this log index were appended under an earlier leadership.</summary>
    public long FoundIndex
    {
        get
        {
            lock (_gate)
            {
                return _inheritedUpTo;
            }
        }
    }

    public bool IsFull(uint table) => BytesOf(table) > bytesMax;

    public long BytesOf(uint table)
    {
        lock (_gate)
        {
            return (_appended.GetValueOrDefault(table)?.Bytes ?? 0) + (_inherited.GetValueOrDefault(table)?.Bytes ?? 0);
        }
    }

    /// <summary>Resets the counts when a leadership begins.</summary>
    /// <param name="index">The log index of the leadership's first entry.</param>
    public void Begin(long index)
    {
        lock (_gate)
        {
            _inheritedUpTo = index;
            _appended.Clear();
            _inherited.Clear();
        }
    }

    /// <param name="index">The entry's log index; never lower than in the previous call.</param>
    public void Add(uint table, long index, long bytes)
    {
        lock (_gate)
        {
            Add(_appended, table, index, bytes);
        }
    }

    /// <summary>Counts a change if it was appended under an earlier leadership.</summary>
    /// <inheritdoc cref="Add(uint, long, long)"/>
    public void Find(uint table, long index, long bytes)
    {
        lock (_gate)
        {
            if (index <= _inheritedUpTo)
            {
                Add(_inherited, table, index, bytes);
            }
        }
    }

    /// <summary>Records that all destinations have the table's changes up to this log index.</summary>
    public void Confirm(uint table, long index)
    {
        lock (_gate)
        {
            Confirm(_appended, table, index);
            Confirm(_inherited, table, index);
        }
    }

    public void Forget(uint table) => Confirm(table, long.MaxValue);

    private static void Add(Dictionary<uint, TableBacklog> tables, uint table, long index, long bytes)
    {
        if (!tables.TryGetValue(table, out TableBacklog? backlog))
        {
            tables.Add(table, backlog = new TableBacklog());
        }

        backlog.Add(index, bytes);
    }

    private static void Confirm(Dictionary<uint, TableBacklog> tables, uint table, long index)
    {
        if (tables.TryGetValue(table, out TableBacklog? backlog) && backlog.Confirm(index))
        {
            tables.Remove(table);
        }
    }

    private sealed class TableBacklog
    {
        private readonly LinkedList<(long Index, long Bytes)> _steps = new();

        public long Bytes { get; private set; }

        public void Add(long index, long bytes)
        {
            Bytes += bytes;
            if (_steps.Last is { Value: { Bytes: < StepBytes } last })
            {
                _steps.Last.Value = (index, last.Bytes + bytes);
            }
            else
            {
                _steps.AddLast((index, bytes));
            }
        }

        /// <returns>True if the backlog is now empty.</returns>
        public bool Confirm(long index)
        {
            while (_steps.First is { } first && first.Value.Index <= index)
            {
                Bytes -= first.Value.Bytes;
                _steps.RemoveFirst();
            }

            return _steps.Count == 0;
        }
    }
}
