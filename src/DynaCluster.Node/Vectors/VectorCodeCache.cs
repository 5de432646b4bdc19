using System.Buffers.Binary;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Sequencing;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Vectors;

/// <summary>The storage keys [Low, High) that a search reads in one group.</summary>
internal sealed record VectorRange(uint Table, VectorSchema Vector, byte[] Low, byte[] High)
{
    /// <summary>The index, and the hash of the HASH value or 0.</summary>
    public (uint Index, ulong Hash) Id
        => (BinaryPrimitives.ReadUInt32BigEndian(Low), Vector.HasHash ? KeyCodec.HashOf(Low) : 0);

    public bool Overlaps(ReadOnlySpan<byte> low, ReadOnlySpan<byte> high)
        => low.SequenceCompareTo(High) < 0 && high.SequenceCompareTo(Low) > 0;
}

/// <summary>The codes that a search can use. Every entry below the end has a current row, or is pending.</summary>
internal sealed record CachedCodes(CodeSpace Space, CodeSlice[] Slices, byte[] End, byte[][] Pending);

/// <summary>
/// Builds codes for the ranges that a replica's searches read, and keeps them current. They only save time, so a set
/// may be incomplete or be dropped at any moment. Thread-safe.
/// </summary>
internal sealed class VectorCodeCache(GroupCore core, VectorMemory memory, VectorSettings settings)
    : BackgroundTask(core.Failed)
{
    private const int KeysPerStep = 1024;
    private const int CentreSamples = 256;

    private readonly Lock _lock = new();
    private readonly Dictionary<(uint Index, ulong Hash), CachedRange> _ranges = [];
    private readonly Queue<CachedRange> _work = new();
    private readonly ChangeSignal _queued = new();
    private bool _isClosed;

    public VectorSettings Settings => settings;

    /// <returns>Null if the range has no codes.</returns>
    public CachedCodes? Find(VectorRange range)
    {
        lock (_lock)
        {
            if (!_ranges.TryGetValue(range.Id, out CachedRange? cached))
            {
                return null;
            }

            if (!cached.Range.Low.SequenceEqual(range.Low) || !cached.Range.High.SequenceEqual(range.High))
            {
                Drop(cached); // the group has split
                return null;
            }

            memory.NoteUse(cached.Holder);
            return cached.Built is { } built ? built with { Pending = [.. cached.Pending] } : null;
        }
    }

    /// <summary>Starts or resumes building the codes of a range.</summary>
    public void Request(VectorRange range)
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                return;
            }

            if (!_ranges.TryGetValue(range.Id, out CachedRange? cached))
            {
                _ranges.Add(range.Id, cached = new CachedRange(range));
                cached.Holder = memory.Join(() => Evict(cached));
                core.State.IndexWatcher = NoteChange;
            }

            cached.IsWanted = true;
            Enqueue(cached);
        }
    }

    protected override async Task ActAsync()
    {
        try
        {
            while (true)
            {
                Stopping.ThrowIfCancellationRequested();
                Task queued = _queued.Next;
                await (Dequeue() is { } cached
                    ? core.Reads.RunLargeAsync(cached.Range.Table, () => Step(cached))
                    : queued.WaitAsync(Stopping));
            }
        }
        finally
        {
            Close();
        }
    }

    /// <summary>Runs while entries are applied, so it only notes the key.</summary>
    /// <param name="end">The end of a deleted range; empty for one key.</param>
    private void NoteChange(ReadOnlySpan<byte> key, ReadOnlySpan<byte> end)
    {
        lock (_lock)
        {
            if (!end.IsEmpty)
            {
                foreach (CachedRange cached in _ranges.Values.ToArray())
                {
                    if (cached.Range.Overlaps(key, end))
                    {
                        Drop(cached); // hazard V10
                    }
                }
            }
            else if (BinaryPrimitives.ReadUInt32BigEndian(key) is var index and >= GlobalIndexSchema.FirstId
                && (_ranges.TryGetValue((index, 0), out CachedRange? changed)
                    || _ranges.TryGetValue((index, KeyCodec.HashOf(key)), out changed))
                && key.SequenceCompareTo(changed.Range.Low) >= 0 && key.SequenceCompareTo(changed.Range.High) < 0)
            {
                changed.Pending.Add(key.ToArray());
                Enqueue(changed);
                if (changed.Pending.Count > settings.PendingKeysMax)
                {
                    Drop(changed);
                }
            }
        }
    }

    /// <summary>Frees a dropped range's codes. Otherwise updates the rows of some pending keys, and builds a page.
    /// </summary>
    private bool Step(CachedRange cached)
    {
        byte[][] keys;
        bool isWanted;
        lock (_lock)
        {
            (keys, isWanted) = ([.. cached.Pending.Take(KeysPerStep)], cached.IsWanted);
        }

        bool isUsable = !cached.IsDropped && Update(cached, keys);
        bool isUnfinished = isUsable && isWanted && Build(cached);
        lock (_lock)
        {
            cached.Pending.RemoveRange(0, keys.Length);
            cached.IsWanted &= isUnfinished || !isWanted;
            cached.Built = cached.Set is { } set ? new CachedCodes(set.Space, set.Slices, cached.End, []) : null;
            if (isUsable && cached.Set?.Slices is [{ Count: > 0 }, ..])
            {
                if (cached.IsWanted || cached.Pending.Count > 0)
                {
                    Enqueue(cached);
                }

                return true;
            }

            Forget(cached);
        }

        cached.Set?.Dispose();
        cached.Set = null;
        return false;
    }

    /// <returns>False if the set should be dropped.</returns>
    private bool Update(CachedRange cached, byte[][] keys)
    {
        if (cached.Set is not { } set)
        {
            return true;
        }

        // The build has yet to read the other keys.
        foreach (byte[] key in keys.Where(key => key.AsSpan().SequenceCompareTo(cached.End) < 0))
        {
            using PooledValue? entry = core.State.Read(ColumnFamily.LocalIndex, key);
            if (entry is null)
            {
                set.Delete(key);
            }
            else if (!set.TryPut(key, new MapView(entry.Memory.Span), isBuilding: false))
            {
                return false;
            }
        }

        return !set.IsWasteful;
    }

    /// <returns>False if the set is complete, or if there is no memory for more.</returns>
    private bool Build(CachedRange cached)
    {
        VectorRange range = cached.Range;
        CodeSet set = cached.Set ??= new CodeSet(range.Vector, CreateSpace(range), memory, settings.SliceRowsMax);
        using IStorageCursor cursor = Open(cached.End, range.High);
        for (int bytes = 0; cursor.MoveNext(); bytes += cursor.Value.Length)
        {
            if (bytes >= settings.PageBytes || !set.TryPut(cursor.Key, new MapView(cursor.Value), isBuilding: true))
            {
                cached.End = cursor.Key.ToArray();
                return bytes >= settings.PageBytes;
            }
        }

        cached.End = range.High;
        return false;
    }

    private CodeSpace CreateSpace(VectorRange range)
    {
        List<float[]> samples = [];
        using IStorageCursor cursor = Open(range.Low, range.High);
        while (samples.Count < CentreSamples && cursor.MoveNext())
        {
            samples.Add(VectorEntries.VectorOf(range.Vector, new MapView(cursor.Value)).ToArray());
        }

        return new CodeSpace(range.Vector, samples);
    }

    private IStorageCursor Open(byte[] low, byte[] high) => core.State.OpenCursorWithIndex(
        new StateRange(ColumnFamily.LocalIndex, low, high) { Use = new(settings.PageBytes, IsScan: true) }).Cursor;

    private void Evict(CachedRange cached)
    {
        lock (_lock)
        {
            Drop(cached);
        }
    }

    /// <summary>Must be called under the lock. The next step frees the codes.</summary>
    private void Drop(CachedRange cached)
    {
        if (!cached.IsDropped)
        {
            Forget(cached);
            Enqueue(cached);
        }
    }

    private void Forget(CachedRange cached)
    {
        if (!cached.IsDropped)
        {
            cached.IsDropped = true;
            _ranges.Remove(cached.Range.Id);
            memory.Leave(cached.Holder);
            core.State.IndexWatcher = _ranges.Count == 0 ? null : core.State.IndexWatcher;
        }
    }

    private void Enqueue(CachedRange cached)
    {
        if (!cached.IsQueued)
        {
            cached.IsQueued = true;
            _work.Enqueue(cached);
            _queued.Pulse();
        }
    }

    private CachedRange? Dequeue()
    {
        lock (_lock)
        {
            _work.TryDequeue(out CachedRange? next);
            next?.IsQueued = false;
            return next;
        }
    }

    private void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            _ranges.Values.ToList().ForEach(Drop);
        }

        while (Dequeue() is { } cached)
        {
            cached.Set?.Dispose();
        }
    }

    /// <summary>The background task owns the set and its end. The lock protects the rest.</summary>
    private sealed class CachedRange(VectorRange range)
    {
        public VectorRange Range => range;

        public LinkedListNode<VectorMemory.Holder> Holder { get; set; } = null!; // set before the lock is released

        public CodeSet? Set { get; set; }

        public byte[] End { get; set; } = range.Low;

        /// <summary>What searches see of the set.</summary>
        public CachedCodes? Built { get; set; }

        /// <summary>The keys that have changed, until their rows are current.</summary>
        public List<byte[]> Pending { get; } = [];

        /// <summary>A search has asked for more codes.</summary>
        public bool IsWanted { get; set; }

        public bool IsQueued { get; set; }

        public bool IsDropped { get; set; }
    }
}
