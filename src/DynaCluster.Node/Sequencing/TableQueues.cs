using DynaCluster.Model;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// The writes that wait for a group's sequencer: one queue per table, served round robin by bytes, so that a hot
/// table does not starve the others. Not thread-safe: its owner locks.
/// </summary>
internal sealed class TableQueues
{
    /// <summary>Operations of one table that wait for a group's sequencer; above it a write is throttled.</summary>
    internal const int SequencerQueueOperationsMax = 4096;
    internal const int SequencerQueueBytesMax = 16 * 1024 * 1024;

    /// <summary>The same limit for all tables of one group together.</summary>
    internal const int SequencerQueuesBytesMax = 64 * 1024 * 1024;

    /// <summary>The bytes that are taken from one table's queue before the next table's turn.</summary>
    internal const int SequencerQuantumBytes = 64 * 1024;

    /// <summary>
    /// The most that one write counts for, so that even the largest write fits and leaves space for others.
    /// </summary>
    private const int WriteBytesMax = SequencerQueueBytesMax / 4;

    private readonly Dictionary<uint, TableQueue> _tables = [];
    private readonly Queue<TableQueue> _rotation = new();

    public int Count { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>Returns false if the table's or the group's queue limit is reached.</summary>
    public bool TryAdd(GroupWrite write)
    {
        TableQueue queue = QueueOf(write.Table.Table);

        // Large writes may fill only half of a queue, which leaves space for small writes to wait behind them.
        int bytes = write.QueuedBytes = Math.Min(write.Bytes + write.PrefetchedBytes, WriteBytesMax);
        int divisor = bytes > Limits.UncountedBytesMax ? 2 : 1;
        bool full = queue.Writes.Count >= SequencerQueueOperationsMax
            || queue.Bytes + bytes > SequencerQueueBytesMax / divisor
            || Bytes + bytes > SequencerQueuesBytesMax / divisor;
        if (full && !write.EndsTransaction)
        {
            return false;
        }

        queue.Writes.Enqueue(write);
        queue.Bytes += bytes;
        Bytes += bytes;
        Count++;
        AddToRotation(queue);
        return true;
    }

    /// <summary>Returns the next write in round-robin order without removing it.</summary>
    public bool TryPeek(out GroupWrite write)
    {
        while (_rotation.TryPeek(out TableQueue? queue))
        {
            if (queue.Blocked || queue.Writes.Count == 0)
            {
                _rotation.Dequeue();
                queue.IsInRotation = false;
                queue.Credit = 0;
            }
            else if (queue.Credit <= 0)
            {
                queue.Credit += SequencerQuantumBytes;
                _rotation.Enqueue(_rotation.Dequeue());
            }
            else
            {
                write = queue.Writes.Peek();
                return true;
            }
        }

        write = null!; // the caller uses it only if the result is true
        return false;
    }

    /// <summary>Removes the write that <see cref="TryPeek"/> returned.</summary>
    public void Take()
    {
        TableQueue queue = _rotation.Peek();
        queue.Credit -= Remove(queue).Bytes;
    }

    public bool IsBlocked(uint table) => _tables.TryGetValue(table, out TableQueue? queue) && queue.Blocked;

    /// <summary>
    /// Holds back the table's writes until a schema change, a drop or a postponed evaluation has finished. That
    /// includes writes that arrive later, so a table without a queue gets one.
    /// </summary>
    public void Block(uint table) => QueueOf(table).Blocked = true;

    public void Unblock(uint table)
    {
        if (_tables.TryGetValue(table, out TableQueue? queue))
        {
            queue.Blocked = false;
            AddToRotation(queue);
            if (queue.Writes.Count == 0 && !queue.IsInRotation)
            {
                // Idle queues are removed, so that dropped tables leave nothing behind.
                _tables.Remove(table);
            }
        }
    }

    /// <summary>Removes the writes that arrived at or before a timestamp; long.MaxValue removes all.</summary>
    public void RemoveUpTo(long timestamp, List<GroupWrite> removed)
    {
        foreach (TableQueue queue in _tables.Values)
        {
            while (queue.Writes.TryPeek(out GroupWrite? write) && write.ArrivedAt <= timestamp)
            {
                removed.Add(Remove(queue));
            }
        }
    }

    /// <summary>Unblocks all tables, because the reasons for blocking them ended with the epoch.</summary>
    public void UnblockAll()
    {
        foreach (TableQueue queue in _tables.Values)
        {
            queue.Blocked = false;
            AddToRotation(queue);
        }
    }

    private TableQueue QueueOf(uint table)
    {
        if (!_tables.TryGetValue(table, out TableQueue? queue))
        {
            queue = new TableQueue(table);
            _tables.Add(table, queue);
        }

        return queue;
    }

    private GroupWrite Remove(TableQueue queue)
    {
        GroupWrite write = queue.Writes.Dequeue();
        queue.Bytes -= write.QueuedBytes;
        Bytes -= write.QueuedBytes;
        Count--;
        return write;
    }

    private void AddToRotation(TableQueue queue)
    {
        if (!queue.IsInRotation && !queue.Blocked && queue.Writes.Count > 0)
        {
            queue.IsInRotation = true;
            _rotation.Enqueue(queue);
        }
    }

    private sealed class TableQueue(uint table)
    {
        public uint Table { get; } = table;

        public Queue<GroupWrite> Writes { get; } = new();

        public long Bytes { get; set; }

        public long Credit { get; set; }

        public bool IsInRotation { get; set; }

        public bool Blocked { get; set; }
    }
}
