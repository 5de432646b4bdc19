using DynaCluster.Consensus;
using DynaCluster.Consensus.Loops;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Telemetry;
using DynaCluster.Storage.Entries;
using DynaCluster.Telemetry.Traces;

namespace DynaCluster.Node.Sequencing;

/// <summary>Leadership: appends a barrier, then runs one epoch after another until leadership is lost.</summary>
internal sealed partial class GroupSequencer
{
    private async Task LeadAsync(Leadership leadership)
    {
        using CancellationTokenRegistration lost =
            leadership.Lost.UnsafeRegister(static signal => ((AsyncSignal)signal!).Set(), _signal);
        _lastAppended = 0;
        lock (_queueLock)
        {
            _accepting = true;
        }

        try
        {
            bool isFirst = true;
            while (IsLeading(leadership))
            {
                if (await BeginEpochAsync(leadership) is { } epoch)
                {
                    if (isFirst)
                    {
                        _parts.Backlog.Begin(epoch.Index);
                        isFirst = false;
                    }

                    await ServeAsync(epoch);
                }
            }
        }
        finally
        {
            lock (_queueLock)
            {
                _accepting = false;
            }

            EndQueued(long.MaxValue);
            _parts.Events.LeadershipEnded(_parts.Log.Group, leadership.Term);
        }
    }

    /// <summary>Appends this leader's own barrier entry. The epoch begins when that entry is applied.</summary>
    /// <returns>Null if the append failed, or if leadership ended before the barrier was applied.</returns>
    private async Task<LeaderEpoch?> BeginEpochAsync(Leadership leadership)
    {
        // The clock's lower bounds are known only after the barrier is applied, so the barrier carries no timestamp.
        _writer.BeginBarrier();
        byte[] entry = _writer.Finish(new EntryHeader(Epoch: 0, Previous: 0, CommittedAt: 0, HighestStamp: 0));
        var barrier = new SequencedBatch(null);
        if (!TryAppend(leadership, barrier, entry))
        {
            await PauseAsync(leadership);
            return null;
        }

        await WaitForOutcomeAsync(barrier, leadership);
        bool applied = barrier.Fate.IsCompleted && await barrier.Fate == WriteOutcome.Applied;
        if (!applied || _parts.State.Meta.Epoch != barrier.Position.Index)
        {
            // Until the barrier is applied, the state may lack acknowledged writes. If a later barrier was applied,
            // another leader has taken over.
            await PauseAsync(leadership);
            return null;
        }

        _parts.Events.EpochBegan(_parts.Log.Group, leadership.Term, barrier.Position.Index);
        return await _parts.Reads.RunAsync(0, () => new LeaderEpoch(leadership, barrier.Position.Index, _parts));
    }

    private async Task WaitForOutcomeAsync(SequencedBatch batch, Leadership leadership)
    {
        while (!batch.Fate.IsCompleted && IsLeading(leadership))
        {
            await _signal.WaitAsync();
            CollectSettled();
            ExpireQueuedWrites();
        }
    }

    private async Task ServeAsync(LeaderEpoch epoch)
    {
        _open = new OpenEntry(_writer, epoch);
        _serving = epoch;
        _caughtUp.TrySetResult();
        _parts.Serving();
        try
        {
            int steps = 0;
            while (IsLeading(epoch.Leadership))
            {
                CollectSettled();
                ExpireQueuedWrites();
                if (epoch.Poisoned)
                {
                    _parts.Events.EpochPoisoned(_parts.Log.Group, epoch.Index);
                    break;
                }

                if (_split is { } split && Open().IsEmpty && epoch.InFlight == 0)
                {
                    await AppendSplitAsync(epoch, split);
                    break;
                }

                if (RaftLoop.IsCurrent && IsStepLong(++steps))
                {
                    await Task.Yield();
                }
                else if (!(_split is null ? Step(epoch) : Close(epoch)))
                {
                    await _signal.WaitAsync();
                    steps = 0;
                }
            }
        }
        finally
        {
            EndEpoch();
        }
    }

    /// <summary>A turn on the loop has one small entry, and the step that finds nothing more (hazard L10).</summary>
    private bool IsStepLong(int steps)
    {
        lock (_queueLock)
        {
            return _queues.Count > 0 && (steps > 2 || _queues.Bytes > Limits.LoopWorkBytesMax);
        }
    }

    /// <summary>Discards the overlay and all writes that were evaluated but not appended.</summary>
    private void EndEpoch()
    {
        _serving = null;
        _lockMemory.Clear();
        _controlEntries.Clear();
        _open?.Batch.Settle(WriteOutcome.NotApplied);
        _open = null;
        lock (_queueLock)
        {
            _queues.UnblockAll();
            _split?.Batch.Settle(WriteOutcome.NotApplied);
            _split = null;
            while (_resumedWrites.TryDequeue(out GroupWrite? resumed))
            {
                resumed.End(WriteOutcome.NotApplied);
            }
        }
    }

    /// <summary>
    /// Appends the entry and sets the batch's log position. If this fails, the entry never enters the log.
    /// </summary>
    private bool TryAppend(Leadership leadership, SequencedBatch batch, byte[] entry)
    {
        LogPosition? position = null;
        batch.Deadline = _parts.Time.GetTimestamp() + _deadlineTicks;
        batch.AppendedAt = WriteStages.Now;
        _parts.InFlight.BeginAppend();
        try
        {
            position = _parts.Log.TryAppend(leadership, _lastAppended, entry);
            if (position is { } appended)
            {
                Invariant.That(appended.Index > _lastAppended);
                batch.Position = appended;
                _lastAppended = appended.Index;
            }
        }
        finally
        {
            _parts.InFlight.EndAppend(position is null ? null : batch);
        }

        return position is not null;
    }

    private void CollectSettled()
    {
        while (_parts.InFlight.TryTakeSettled(out SequencedBatch batch))
        {
            if (batch.Epoch is { } epoch)
            {
                WriteOutcome outcome = batch.Fate.GetAwaiter().GetResult(); // already completed, so this does not block
                epoch.Retire(batch, outcome);
                if (outcome == WriteOutcome.Applied && batch.Watched is { } records)
                {
                    records.ForEach(record => RecordApplied?.Invoke(record.Kind, record.Key));
                }
            }

            if (batch.BlockedTable != 0)
            {
                lock (_queueLock)
                {
                    _queues.Unblock(batch.BlockedTable);
                }
            }
        }
    }

    private void ExpireQueuedWrites()
    {
        if (_ticked)
        {
            _ticked = false;
            EndQueued(_parts.Time.GetTimestamp() - _deadlineTicks);
        }
    }

    private async Task PauseAsync(Leadership leadership)
    {
        if (IsLeading(leadership))
        {
            await Task.Delay(s_appendPause, _parts.Time);
        }
    }
}
