using System.Buffers.Binary;
using System.IO.Hashing;
using DynaCluster.Model;
using DynaCluster.Model.Log;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Storage.Partitions;

public sealed partial class PartitionState
{
    private readonly Lock _snapshotLock = new();
    private long _awaitedIndex;
    private TaskCompletionSource<StateSnapshot>? _awaitedSnapshot;

    /// <summary>
    /// Takes a snapshot of the whole state. If the index is 0 or already applied, the snapshot is taken immediately;
    /// otherwise, when exactly that index is applied. The caller disposes of the snapshot. Only one caller can wait at
    /// a time: a new wait cancels the previous one.
    /// </summary>
    /// <param name="token">Cancels the wait. A caller that merely stopped waiting would leak the snapshot.</param>
    public async Task<StateSnapshot> TakeSnapshotAsync(long index, CancellationToken token)
    {
        TaskCompletionSource<StateSnapshot> taken = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_snapshotLock)
        {
            if (index <= AppliedIndex)
            {
                return TakeSnapshot();
            }

            _awaitedSnapshot?.TrySetCanceled(CancellationToken.None);
            (_awaitedSnapshot, _awaitedIndex) = (taken, index);
        }

        using CancellationTokenRegistration cancellation = token.Register(() => taken.TrySetCanceled(token));
        return await taken.Task;
    }

    /// <summary>Opens forward cursors over two ranges of the state, both at the same applied index.</summary>
    public (IStorageCursor First, IStorageCursor Second) OpenCursors(StateRange first, StateRange second)
    {
        lock (_snapshotLock)
        {
            return (Scan(first), Scan(second));
        }
    }

    /// <summary>Opens a cursor over index entries, and a snapshot with their items, at the same applied index.
    /// </summary>
    public (IStorageCursor Entries, IStorageSnapshot Items) OpenIndex(
        ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse, CursorUse use)
    {
        lock (_snapshotLock)
        {
            return (_engine.OpenCursor(ColumnFamily.LocalIndex, low, high, reverse, use), _engine.OpenSnapshot());
        }
    }

    /// <summary>Opens a forward cursor, and returns the applied index of the state that it shows.</summary>
    public (IStorageCursor Cursor, long AppliedIndex) OpenCursorWithIndex(StateRange range)
    {
        lock (_snapshotLock)
        {
            return (Scan(range), AppliedIndex);
        }
    }

    private IStorageCursor Scan(StateRange range)
        => _engine.OpenCursor(range.Family, range.Low, range.High, reverse: false, range.Use);

    private StateSnapshot TakeSnapshot() => new(
        AppliedIndex,
        [.. Enum.GetValues<ColumnFamily>().Select(family => (family, Scan(new StateRange(family, [], []))))]);

    /// <summary>
    /// Returns how many entries may be applied in one write without passing the index at which a snapshot is awaited.
    /// </summary>
    private int RunLength(long first, int count)
    {
        long index = Volatile.Read(ref _awaitedIndex);
        return index >= first && index < first + count - 1 ? (int)(index - first) + 1 : count;
    }

    /// <summary>Writes the batch, and takes the snapshot if a caller is waiting for this index.</summary>
    private void WriteAndServeSnapshot(
        GroupMeta meta, GroupTables tables, ReadOnlySpan<LogEntry> entries, ReadOnlySpan<ApplyVerdict> verdicts)
    {
        lock (_snapshotLock)
        {
            Rows.Write(_batch);
            NotifyWatcher(entries, verdicts);
            (_tables, _meta) = (tables, meta);
            if (_awaitedSnapshot is { } waiting && AppliedIndex >= _awaitedIndex)
            {
                (_awaitedSnapshot, _awaitedIndex) = (null, 0);
                StateSnapshot snapshot = TakeSnapshot();
                if (!waiting.TrySetResult(snapshot))
                {
                    snapshot.Dispose();
                }
            }
        }
    }
}

/// <summary>A snapshot of a group's whole state at one applied index, to be read once.</summary>
public sealed class StateSnapshot : IDisposable
{
    private const long CopyBatchBytes = 256 * 1024;
    private const long CopyFlushBytes = 16 * 1024 * 1024;

    private readonly IReadOnlyList<(ColumnFamily Family, IStorageCursor Cursor)> _cursors;

    internal StateSnapshot(long index, IReadOnlyList<(ColumnFamily Family, IStorageCursor Cursor)> cursors)
    {
        AppliedIndex = index;
        _cursors = cursors;
    }

    public long AppliedIndex { get; }

    /// <summary>
    /// Hashes all records, which are equal on all replicas at this index. The digest does not depend on the engine's
    /// files or formats.
    /// </summary>
    /// <param name="pace">Called with each portion of bytes. It may wait.</param>
    public StateDigest Digest(Action<int>? pace, CancellationToken token)
    {
        XxHash3 hash = new();
        (ulong entries, int bytes) = (0, 0);
        Span<byte> head = stackalloc byte[1 + (2 * sizeof(int))];
        foreach ((ColumnFamily family, IStorageCursor cursor) in _cursors)
        {
            while (cursor.MoveNext())
            {
                head[0] = (byte)family;
                BinaryPrimitives.WriteInt32LittleEndian(head[1..], cursor.Key.Length);
                BinaryPrimitives.WriteInt32LittleEndian(head[(1 + sizeof(int))..], cursor.Value.Length);
                hash.Append(head);
                hash.Append(cursor.Key);
                hash.Append(cursor.Value);
                entries++;
                if ((bytes += cursor.Key.Length + cursor.Value.Length) >= Limits.CheckPortionBytes)
                {
                    token.ThrowIfCancellationRequested();
                    pace?.Invoke(bytes);
                    bytes = 0;
                }
            }
        }

        return new StateDigest(AppliedIndex, hash.GetCurrentHashAsUInt64(), entries);
    }

    /// <summary>Copies all records into an empty engine, and makes them durable. It blocks.</summary>
    /// <param name="copied">Called with the bytes of each batch. It may wait, or throw to end the copy.</param>
    public void CopyTo(IStorageEngine target, Action<int> copied)
    {
        using StorageBatch batch = target.CreateBatch();
        using IDisposable? slow = target.Pace?.Slow(); // its flushes are not held to the pace of compactions
        void Write()
        {
            target.Write(batch);
            copied((int)batch.Bytes);
            batch.Clear();
            if (target.UnflushedBytes >= CopyFlushBytes)
            {
                target.Flush();
            }
        }

        foreach ((ColumnFamily family, IStorageCursor cursor) in _cursors)
        {
            while (cursor.MoveNext())
            {
                batch.Put(family, cursor.Key, cursor.Value);
                if (batch.Bytes >= CopyBatchBytes)
                {
                    Write();
                }
            }
        }

        Write();
        target.Flush();
    }

    public void Dispose()
    {
        foreach ((_, IStorageCursor cursor) in _cursors)
        {
            cursor.Dispose();
        }
    }
}

/// <summary>A key range [low, high) in one column family of a state.</summary>
public readonly record struct StateRange(ColumnFamily Family, byte[] Low, byte[] High)
{
    public CursorUse Use { get; init; } = CursorUse.LongScan;
}

/// <summary>The digest of a group's state at an applied index, which is equal on all its replicas.</summary>
public sealed record StateDigest(long AppliedIndex, ulong Digest, ulong Entries);
