using DynaCluster.Model.Flows;

namespace DynaCluster.Storage.Disks;

/// <summary>
/// The threads of a node that wait for disk reads. Tables take turns, and one table never occupies all threads, so a
/// table with many misses does not delay the others. Threads start on demand and end when they are idle. Thread-safe.
/// </summary>
/// <param name="threadsMax">The most reads that are sent to the disk at once.</param>
/// <param name="largeReadsMax">The most reads that build a large result at once.</param>
public sealed class ReadPool(int threadsMax, int largeReadsMax = 1) : ReadScheduler
{
    /// <summary>While this many reads of a table wait for a thread, its further misses are rejected as busy.</summary>
    internal const int DiskReadsWaitingMax = 4096;

    private const int StackBytes = 1024 * 1024;
    private const int SmallResultBytesMax = 64 * 1024;

    /// <summary>A page of 1 MB takes about 4 MB while it is built, so large reads take an eighth of the heap.</summary>
    private const long HeapBytesPerLargeRead = 32 * 1024 * 1024;

    /// <summary>The read that this thread is running, until that read gets a slot for a large result.</summary>
    [ThreadStatic]
    private static (LargeReadGate Gate, uint Table)? s_smallRead;

    private static readonly TimeSpan s_idleTime = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Dictionary<uint, TableReads> _tables = [];

    /// <summary>The tables that have a waiting read and may start it, in round-robin order.</summary>
    private readonly Queue<TableReads> _ready = new();

    /// <summary>The idle workers. The last one is woken first, so that the others can time out and exit.</summary>
    private readonly List<Worker> _idle = [];

    private readonly int _tableThreadsMax = Math.Max(1, threadsMax * 3 / 4);
    private readonly LargeReadGate _largeReadGate = new(largeReadsMax);
    private int _threads;

    public int Running { get; private set; }

    public static ReadPool For(int processors, long heapBytes) => new(
        Math.Clamp(16 * processors, 64, 256), (int)Math.Clamp(heapBytes / HeapBytesPerLargeRead, 4, 256));

    /// <summary>A pool for work that mostly computes, and so gains nothing from more threads.</summary>
    public static ReadPool ForLargeReads(int processors, long heapBytes)
        => new(4 * processors, (int)Math.Clamp(heapBytes / HeapBytesPerLargeRead, 4, 256));

    /// <summary>A read calls this while its result grows. If the result is large and the read runs on a pool, it waits
    /// until few enough other large reads are running.</summary>
    public static void NoteResultSize(long bytes)
    {
        if (bytes > SmallResultBytesMax && s_smallRead is { } read)
        {
            s_smallRead = null;
            read.Gate.Enter(read.Table);
        }
    }

    public override bool IsFull(uint table)
    {
        lock (_lock)
        {
            return _tables.GetValueOrDefault(table)?.Queue.Count >= DiskReadsWaitingMax;
        }
    }

    public override Task<T> RunAsync<T>(uint table, Func<T> read)
    {
        Read<T> work = new(this, table, read);
        Worker? woken = null;
        bool startsThread = false;
        lock (_lock)
        {
            if (!_tables.TryGetValue(table, out TableReads? reads))
            {
                _tables.Add(table, reads = new TableReads(table));
            }

            reads.Queue.Enqueue(work.Run);
            Waiting++;
            EnqueueIfReady(reads);
            bool needsThread = reads.Running + reads.Queue.Count <= _tableThreadsMax;
            if (needsThread && _idle.Count > 0)
            {
                woken = _idle[^1];
                _idle.RemoveAt(_idle.Count - 1);
            }
            else if (needsThread && _threads < threadsMax)
            {
                (startsThread, _threads) = (true, _threads + 1);
            }
        }

        woken?.Wake();
        if (startsThread)
        {
            new Thread(Work, StackBytes) { IsBackground = true, Name = "disk read" }.UnsafeStart();
        }

        return work.Task;
    }

    private T Run<T>(uint table, Func<T> read)
    {
        s_smallRead = (_largeReadGate, table);
        try
        {
            return read();
        }
        finally
        {
            if (s_smallRead is null)
            {
                _largeReadGate.Exit(table);
            }

            s_smallRead = null;
        }
    }

    private void Work()
    {
        Worker self = new();
        TableReads? last = null;
        while (true)
        {
            if (Next(self, ref last) is { } read)
            {
                read();
            }
            else if (!self.Sleep(s_idleTime) && TryEnd(self))
            {
                return;
            }
        }
    }

    /// <summary>Ends the worker's last read and takes its next one. If there is none, the worker is idle.</summary>
    private Action? Next(Worker worker, ref TableReads? last)
    {
        lock (_lock)
        {
            if (last is not null)
            {
                last.Running--;
                Running--;
                EnqueueIfReady(last);
                if (last is { Running: 0, Queue.Count: 0 })
                {
                    _tables.Remove(last.Table);
                }
            }

            if (!_ready.TryDequeue(out last))
            {
                _idle.Add(worker);
                return null;
            }

            Action read = last.Queue.Dequeue();
            (last.IsReady, last.Running, Running, Waiting) = (false, last.Running + 1, Running + 1, Waiting - 1);
            Started++;
            EnqueueIfReady(last);
            return read;
        }
    }

    /// <returns>False if the worker is being woken.</returns>
    private bool TryEnd(Worker worker)
    {
        lock (_lock)
        {
            if (_idle.Remove(worker))
            {
                _threads--;
                return true;
            }
        }

        worker.Sleep(Timeout.InfiniteTimeSpan); // consumes the signal, which would otherwise end its next sleep
        return false;
    }

    private void EnqueueIfReady(TableReads reads)
    {
        if (!reads.IsReady && reads.Queue.Count > 0 && reads.Running < _tableThreadsMax)
        {
            reads.IsReady = true;
            _ready.Enqueue(reads);
        }
    }

    private sealed class TableReads(uint table)
    {
        public uint Table => table;

        public Queue<Action> Queue { get; } = new();

        public int Running { get; set; }

        public bool IsReady { get; set; }
    }

    private sealed class Read<T>(ReadPool pool, uint table, Func<T> read)
        : TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public void Run()
        {
            try
            {
                SetResult(pool.Run(table, read));
            }
            catch (Exception failure)
            {
                SetException(failure);
            }
        }
    }

    private sealed class Worker
    {
        private readonly object _gate = new();
        private bool _isWoken;

        public void Wake()
        {
            lock (_gate)
            {
                _isWoken = true;
                Monitor.Pulse(_gate);
            }
        }

        /// <returns>False if the time has passed without a signal.</returns>
        public bool Sleep(TimeSpan time)
        {
            lock (_gate)
            {
                if (!_isWoken)
                {
                    Monitor.Wait(_gate, time);
                }

                bool isWoken = _isWoken;
                _isWoken = false;
                return isWoken;
            }
        }
    }
}
