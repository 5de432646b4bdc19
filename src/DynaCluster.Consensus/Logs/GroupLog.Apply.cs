using DynaCluster.Consensus.Faults;
using DynaCluster.Consensus.Loops;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Logs;

public sealed partial class GroupLog
{
    /// <summary>Applied entries that a group keeps in memory; older ones are read from the store.</summary>
    internal const int GroupLogRecentBytesMax = 1024 * 1024;
    private const int GroupLogRecentEntriesMax = 1024;

    /// <summary>Entries that are applied to a group's state in one call.</summary>
    internal const int ApplyEntriesMax = 256;
    private const int ApplyBytesMax = 4 * 1024 * 1024;

    private static readonly TimeSpan s_stallPause = TimeSpan.FromMilliseconds(500);
    private readonly AsyncSignal _applySignal = new();
    private readonly List<LogEntry> _stored = [];
    private readonly LogEntry[] _applyBatch = new LogEntry[ApplyEntriesMax];
    private readonly PriorityQueue<TaskCompletionSource, long> _waiters = new();
    private Task _applying = Task.CompletedTask;

    /// <summary>The total record size of the newest entries, which are cached in memory.</summary>
    public long RecentBytes => Read(() => _recent.Bytes);

    /// <summary>Whether the state is unable to apply the next committed entry.</summary>
    public bool IsStalled { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Completes when the state has applied the index.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled, or the log was closed.</exception>
    public ValueTask WaitForAppliedAsync(long index, CancellationToken token)
    {
        if (Volatile.Read(ref _applied) >= index)
        {
            return ValueTask.CompletedTask;
        }

        TaskCompletionSource waiter;
        lock (_gate)
        {
            if (_applied >= index)
            {
                return ValueTask.CompletedTask;
            }

            ObjectDisposedException.ThrowIf(_disposed, this);
            waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiters.Enqueue(waiter, index);
        }

        return new ValueTask(token.CanBeCanceled ? waiter.Task.OnContext().WaitAsync(token) : waiter.Task);
    }

    /// <summary>The apply loop, which is the only task that applies entries to the state.</summary>
    private async Task ApplyCommittedAsync()
    {
        try
        {
            while (!IsClosed)
            {
                await _applySignal.WaitAsync();
                if (RaftLoop.IsCurrent && !IsApplyShort)
                {
                    await Task.Yield();
                }

                while (TakeApplyBatch() is var count && count > 0)
                {
                    FailPoints.Reach(FailPoint.CommittedBeforeApplied);
                    count = await _state.PrepareAsync(_applyBatch.AsMemory(0, count));
                    IsStalled = count == 0;
                    if (IsStalled)
                    {
                        await Task.Delay(s_stallPause, Time);
                        continue;
                    }

                    _state.Apply(_applyBatch.AsSpan(0, count));
                    Invariant.That(_state.FlushedIndex <= _state.AppliedIndex);
                    TruncateFlushed();
                    FinishApplyBatch(_applyBatch[count - 1].Index);
                    if (QuorumIndex > DurableIndex)
                    {
                        AdvanceLeaderCommit(); // the entries behind these may be certain now
                    }

                    if (RaftLoop.IsCurrent && AppliedIndex < CommitIndex)
                    {
                        _applySignal.Set(); // the other groups come first (hazard L10)
                        break;
                    }
                }
            }
        }
        catch (StoreException failure) when (failure.IsRecoverable)
        {
            IsStalled = true; // the state's owner reopens or replaces it
        }
        catch (Exception e)
        {
            _node.Stop(
                $"group {Identity.Group} could not apply its log after index {AppliedIndex}. Keep the data directory "
                + "and report this as a bug",
                e);
        }
    }

    private bool IsClosed => Volatile.Read(ref _disposed);

    /// <summary>Whether the entries that are not applied are small, and all in memory (hazard L9).</summary>
    private bool IsApplyShort
    {
        get
        {
            lock (_gate)
            {
                return _unappliedBytes <= Limits.LoopWorkBytesMax && _recent.Count > 0 && _recent.First <= _applied + 1;
            }
        }
    }

    /// <summary>
    /// Loads the next batch of committed entries from memory or from the store, and returns its size.
    /// </summary>
    private int TakeApplyBatch()
    {
        long from, to;
        lock (_gate)
        {
            from = _applied + 1;
            to = _commit;
            if (_disposed || from > to)
            {
                return 0;
            }

            if (_recent.Count > 0 && from >= _recent.First)
            {
                return TakeRecent(from, to);
            }

            to = _recent.Count > 0 ? Math.Min(to, _recent.First - 1) : to;
        }

        to = Math.Min(to, from + _applyBatch.Length - 1);
        _stored.Clear();
        _node.Store.Read(Identity.Group, from, to, ApplyBytesMax, _stored);
        _stored.CopyTo(_applyBatch);
        return _stored.Count;
    }

    private int TakeRecent(long from, long to)
    {
        int count = 0;
        long bytes = 0;
        while (from + count <= to && count < _applyBatch.Length)
        {
            LogEntry entry = _recent.Get(from + count);
            bytes += entry.Payload.Length;
            if (count > 0 && bytes > ApplyBytesMax)
            {
                break;
            }

            _applyBatch[count++] = entry;
        }

        return count;
    }

    private void FinishApplyBatch(long applied)
    {
        Invariant.That(_state.AppliedIndex == applied);
        lock (_gate)
        {
            for (long index = _applied + 1; index <= applied; index++)
            {
                if (_recent.Count > 0 && index >= _recent.First)
                {
                    _unappliedBytes -= _recent.Record(index).Length;
                }
            }

            Volatile.Write(ref _applied, applied);
            while (_recent.Count > 0 && _recent.First <= applied
                && (_recent.Bytes > GroupLogRecentBytesMax || _recent.Count > GroupLogRecentEntriesMax))
            {
                _recent.Evict();
            }

            while (_waiters.TryPeek(out TaskCompletionSource? waiter, out long index) && index <= applied)
            {
                _waiters.Dequeue();
                waiter.TrySetResult();
            }
        }
    }

    private void CancelWaiters()
    {
        lock (_gate)
        {
            while (_waiters.TryDequeue(out TaskCompletionSource? waiter, out _))
            {
                waiter.TrySetCanceled();
            }
        }
    }
}
