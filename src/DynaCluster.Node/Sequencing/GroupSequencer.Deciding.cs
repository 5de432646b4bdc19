using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using Google.Protobuf;

namespace DynaCluster.Node.Sequencing;

/// <summary>Evaluation: turns queued writes into log entries.</summary>
internal sealed partial class GroupSequencer
{
    /// <summary>A write returns to the queue at most this often for a value that is not cached. The sequencer then
    /// reads it from the disk, so that even a cache that is far too small lets every write finish.</summary>
    internal const int EvaluationMissesMax = 256;

    /// <summary>The bytes that one sequencer has appended and that are not applied yet.</summary>
    internal const int BytesInFlightMax = 8 * 1024 * 1024;

    /// <summary>The same in entries, so that one group cannot fill the queue of the node's log.</summary>
    internal const int UnappliedEntriesMax = 256;

    internal const int EntryOperationsMax = 512;

    /// <summary>This many queued bytes justify a new entry while another is in flight.</summary>
    private const int EntryGatheredBytes = 128 * 1024;

    /// <summary>How long writes are evaluated for one entry, not counting the last write. Conditions can be expensive,
    /// and other tables are waiting.</summary>
    internal static readonly TimeSpan EntryEvaluationDuration = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan s_confirmationDuration =
        TimeSpan.FromMilliseconds(Limits.WriteDeadlineMilliseconds);

    private readonly Queue<ControlEntry> _controlEntries = new();
    private readonly List<Task> _sideTasks = [];

    /// <summary>
    /// Postponed writes that are ready to be evaluated again; their tables stay blocked until then. Guarded by
    /// <see cref="_queueLock"/>.
    /// </summary>
    private readonly Queue<GroupWrite> _resumedWrites = new();
    private int _confirming;
    private OpenEntry? _open;

    /// <summary>
    /// Appends one entry or starts one leadership confirmation, if there is work and the limits allow it.
    /// </summary>
    /// <returns>False if there is nothing to do until the next signal.</returns>
    private bool Step(LeaderEpoch epoch)
    {
        if (!CanAppend(epoch)
            || ConfirmationsRunning() >= Timing.EntriesInFlightMax || WaitsForMoreWrites() || _pacer.IsPaused())
        {
            return false;
        }

        long startedAt = _parts.Time.GetTimestamp();
        if (_controlEntries.Count == 0)
        {
            Fill(epoch, startedAt);
        }

        // Writes that were evaluated under the old schema must precede the schema change in the log.
        if (_controlEntries.Count > 0 && Open().IsEmpty)
        {
            AppendControl(epoch, _controlEntries.Dequeue());
            return true;
        }

        bool hasClosed = Close(epoch);
        _lockMemory.Resize(2 * epoch.Locks.Bytes); // settling an item reads the one that it replaces
        Busy.EndStep(_parts.Time, startedAt);
        return hasClosed;
    }

    /// <summary>
    /// Whether to wait for more writes. While an entry is in flight, the next one waits until that entry settles or
    /// enough writes are queued, because replicating an entry costs the same for one write as for many.
    /// </summary>
    private bool WaitsForMoreWrites()
    {
        if (_parts.InFlight.Undecided == 0 || !Open().IsEmpty
            || (Timing.GatherDurationMax is { } max && !IsGathering(max)))
        {
            return false;
        }

        lock (_queueLock)
        {
            return _queues.Count < _parts.GatheredOperations && _queues.Bytes < EntryGatheredBytes;
        }
    }

    /// <summary>Between regions, waiting for the previous entry would add up to a round trip (hazard G5).</summary>
    private bool IsGathering(TimeSpan duration)
    {
        TimeSpan left = duration - _parts.Time.GetElapsedTime(_appendedAt);
        if (left < TimeSpan.FromMilliseconds(1)) // a timer cannot wait for less
        {
            return false;
        }

        _gathering ??= _parts.Time.CreateTimer(_ => _signal.Set(), null, left, Timeout.InfiniteTimeSpan);
        return _gathering.Change(left, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Entries that are acknowledged, but wait for this node's disk, have wider bounds (hazard L14).
    /// </summary>
    private bool CanAppend(LeaderEpoch epoch)
        => _parts.InFlight.Undecided < Timing.EntriesInFlightMax && epoch.InFlightBytes < BytesInFlightMax
            && epoch.InFlight < UnappliedEntriesMax;

    private OpenEntry Open() => _open ?? throw new InvariantBrokenException("an epoch has an open entry");

    /// <summary>
    /// Evaluates queued writes into the open entry until the entry is full, the time limit is reached or the queues are
    /// empty.
    /// </summary>
    private void Fill(LeaderEpoch epoch, long startedAt)
    {
        while (!epoch.Poisoned && Open().Batch.Writes.Count < EntryOperationsMax
            && Open().Bytes < _parts.Sizes.BatchBytes
            && (Open().IsEmpty || _parts.Time.GetElapsedTime(startedAt) < EntryEvaluationDuration)
            && NextWrite() is { } write)
        {
            if (write.BeginsEntry && Open().HasEffects && !AppendOpen(epoch))
            {
                write.End(WriteOutcome.NotApplied);
                return;
            }

            if (!TryEvaluate(epoch, write))
            {
                continue;
            }

            // A write that does not fit begins the next entry, which depends on the results of this one.
            bool fits = Open().Bytes + _evaluation.StagedBytes <= _parts.Sizes.BatchBytes && !_evaluation.ReadsState;
            if (!fits && Open().HasEffects && !AppendOpen(epoch))
            {
                write.End(WriteOutcome.NotApplied);
                return;
            }

            Open().Add(write, _evaluation);
            if (!fits)
            {
                return;
            }
        }
    }

    private bool TryEvaluate(LeaderEpoch epoch, GroupWrite write)
    {
        if (write is { Memory: not null, EndsTransaction: false } && _parts.Memory.Reserve.IsUsedUp)
        {
            write.EndWithoutMemory(); // earlier writes have built far more than they had asked for
            return false;
        }

        TableSchema? schema = write.Table.Table == 0 ? null : _parts.Schemas.Find(write.Table.Table);
        _evaluation.Begin(epoch, write.Table, schema, _lastAppended + 1);
        Busy.Note(write);
        try
        {
            Evaluate(epoch, write);
            _evaluation.CheckSize();
            write.HoldEffects(_evaluation.StagedBytes);
            if (_evaluation.IsPostponed)
            {
                Postpone(epoch, write);
            }

            return !_evaluation.IsPostponed;
        }
        catch (CacheMissException miss)
        {
            // A cursor cannot name what it missed, so its write reads from the disk in its next attempt.
            write.Misses += miss.Keys.Count > 0 ? 1 : EvaluationMissesMax;
            _sideTasks.Add(ResubmitAsync(write, miss.Keys));
            return false;
        }
        catch (InvariantBrokenException)
        {
            write.End(WriteOutcome.NotApplied);
            throw;
        }
        catch (Exception fault)
        {
            // None of this write's mutations reached the entry, so the other writes are unaffected.
            Fail(write, fault);
            return false;
        }
    }

    /// <summary>Also loads the totals that the entry will update, since a miss cannot be handled after this.</summary>
    /// <exception cref="CacheMissException">The evaluation needs the disk.</exception>
    private void Evaluate(LeaderEpoch epoch, GroupWrite write)
    {
        using CachedReads? cached = write.Misses < EvaluationMissesMax ? CachedReads.Begin(throws: true) : null;
        epoch.LoadTotals(write.Table.Table);
        foreach (TableVersion other in write.OtherTables)
        {
            epoch.LoadTotals(other.Table);
        }

        write.Evaluate(_evaluation);
        if (_evaluation.IndexChanges.Count > 0) // enumerating allocates
        {
            foreach (uint index in _evaluation.IndexChanges.Keys)
            {
                epoch.LoadTotals(index);
            }
        }
    }

    private void Fail(GroupWrite write, Exception fault)
    {
        if (fault is StoreException { Fault: StoreFault.Damaged })
        {
            // Another voter leads soon, if there is one.
            write.Refuse(ApiErrors.StoreDamaged);
            write.End(_parts.Log.Members.Voters.Count > 1 ? WriteOutcome.NotApplied : WriteOutcome.Applied);
            return;
        }

        _parts.Events.EvaluationFailed(fault, _parts.Log.Group);
        write.Refuse(ApiErrors.InternalFailure);
        write.End(WriteOutcome.Applied);
    }

    /// <summary>
    /// Runs the expensive part of an evaluation outside the sequencer. The table's other writes wait, so that the
    /// result is still valid when the write is evaluated again.
    /// </summary>
    private void Postpone(LeaderEpoch epoch, GroupWrite write)
    {
        lock (_queueLock)
        {
            _queues.Block(write.Table.Table);
        }

        _sideTasks.Add(PrepareAsync(epoch, write));
    }

    private async Task PrepareAsync(LeaderEpoch epoch, GroupWrite write)
    {
        await Task.Yield();
        bool failed = false;
        try
        {
            write.Prepare();
        }
        catch (Exception fault) when (fault is not InvariantBrokenException)
        {
            Fail(write, fault);
            failed = true;
        }

        lock (_queueLock)
        {
            if (!ReferenceEquals(_serving, epoch))
            {
                write.End(WriteOutcome.NotApplied); // the end of the epoch has already unblocked the table
            }
            else if (failed)
            {
                _queues.Unblock(write.Table.Table);
            }
            else
            {
                _resumedWrites.Enqueue(write);
            }
        }

        _signal.Set();
    }

    /// <summary>
    /// Returns the next write that may be evaluated now. Writes that admission rejects are added to the open entry
    /// without evaluation.
    /// </summary>
    private GroupWrite? NextWrite()
    {
        while (Open().Batch.Writes.Count < EntryOperationsMax)
        {
            GroupWrite write;
            bool isResumed;
            lock (_queueLock)
            {
                isResumed = _resumedWrites.TryDequeue(out write!);
                if (isResumed)
                {
                    _queues.Unblock(write.Table.Table);
                }
                else if (!_queues.TryPeek(out write))
                {
                    return null;
                }
            }

            Admission admission = isResumed ? AdmitOtherTables(write) : Admit(write);
            lock (_queueLock)
            {
                if (admission == Admission.Waits)
                {
                    _queues.Block(write.Table.Table);
                    continue;
                }

                if (!isResumed)
                {
                    _queues.Take();
                }
            }

            if (admission == Admission.Evaluate)
            {
                return write;
            }

            if (admission == Admission.Rejected)
            {
                Open().Add(write);
            }
        }

        return null;
    }

    /// <summary>Adds the batch's changes to the GSI backlog.</summary>
    private void AddToIndexBacklog(SequencedBatch batch)
    {
        foreach ((uint table, long bytes) in batch.ChangeBytes ?? [])
        {
            if (_parts.Schemas.Find(table) is { HasIndexEntries: true })
            {
                _parts.Backlog.Add(table, batch.Position.Index, bytes);
            }
        }
    }

    /// <summary>Appends the open entry or, if it has no effects, starts a leadership confirmation for it.</summary>
    private bool Close(LeaderEpoch epoch)
    {
        OpenEntry open = Open();
        if (open.IsEmpty || epoch.Poisoned)
        {
            return epoch.Poisoned;
        }

        if (!open.HasEffects)
        {
            _open = new OpenEntry(_writer, epoch);
            Interlocked.Increment(ref _confirming);
            _sideTasks.Add(ConfirmAsync(open.Batch, epoch));
            return true;
        }

        bool canAppend = CanAppend(epoch);
        if (canAppend)
        {
            AppendOpen(epoch);
        }

        return canAppend;
    }

    private bool AppendOpen(LeaderEpoch epoch)
    {
        OpenEntry open = Open();
        byte[] entry = open.Finish();
        _open = new OpenEntry(_writer, epoch);
        if (!TryAppend(epoch.Leadership, open.Batch, entry))
        {
            epoch.Poison();
            open.Batch.Settle(WriteOutcome.NotApplied);
            return false;
        }

        epoch.Appended(open.Batch);
        _appendedAt = Timing.GatherDurationMax is null ? 0 : _parts.Time.GetTimestamp();
        AddToIndexBacklog(open.Batch);
        Interlocked.Add(ref _recordedBytes, open.Batch.RecordedBytes);
        _parts.Metrics.EntryAppended(_parts.Log.Group, open.Batch.Writes.Count, entry.Length);
        _parts.Metrics.WritesPaused(_parts.Log.Group, _pacer.Charge(entry.Length));
        return true;
    }

    /// <summary>
    /// Appends an entry that changes a schema or drops a table. Such an entry is not part of the predecessor chain of
    /// effect entries.
    /// </summary>
    private void AppendControl(LeaderEpoch epoch, ControlEntry control)
    {
        // The open entry is empty, so the shared writer is free.
        SchemaChange change = new()
        {
            Epoch = epoch,
            State = _parts.State,
            Table = control.Table,
            Before = _parts.Schemas.Find(control.Table),
            After = control.Definition is { } newDefinition ? TableSchemas.From(newDefinition) : null,
            StreamRetention = control.Retention,
            Index = _lastAppended + 1,
            At = _parts.Time.GetUtcNow(),
        };
        if (control.Definition is { } definition)
        {
            _writer.BeginSchemaChange(new TableVersion(control.Table, definition.Version), definition.ToByteArray());
        }
        else
        {
            _writer.BeginDropTable(control.Table);
            epoch.ForgetTotals(control.Table);
            epoch.Dropping.Add(control.Table);
        }

        foreach (SchemaEffect effect in _parts.SchemaEffects)
        {
            effect(_writer, change);
        }

        byte[] entry = _writer.Finish(
            new EntryHeader(epoch.Index, Previous: 0, epoch.Clock.NextCommittedAt(), epoch.Clock.HighestStamp));
        var batch = new SequencedBatch(epoch) { BlockedTable = control.Table, Bytes = entry.Length };
        _open = new OpenEntry(_writer, epoch);
        if (TryAppend(epoch.Leadership, batch, entry))
        {
            epoch.Appended(batch);
        }
        else
        {
            epoch.Poison();
        }
    }

    /// <summary>
    /// Settles a batch that has no log entry. Its responses wait until everything that it may have read is decided, and
    /// until leadership has been confirmed after the batch arrived.
    /// </summary>
    private async Task ConfirmAsync(SequencedBatch batch, LeaderEpoch epoch)
    {
        WriteOutcome outcome = WriteOutcome.NotApplied;
        try
        {
            bool confirmed = await IsConfirmedAsync(epoch, batch.Writes.TrueForAll(static one => one.RespondsEarly))
                .WaitAsync(s_confirmationDuration, _parts.Time, epoch.Leadership.Lost);
            outcome = confirmed ? WriteOutcome.Applied : WriteOutcome.NotApplied;
        }
        catch (Exception e) when (e is OperationCanceledException or TimeoutException)
        {
            // The batch had no effect, so the callers may retry.
        }
        finally
        {
            batch.Settle(outcome);

            // Decrement before signalling: the sequencer may wake up before this task has completed.
            Interlocked.Decrement(ref _confirming);
            _signal.Set();
        }
    }

    private async Task<bool> IsConfirmedAsync(LeaderEpoch epoch, bool respondsEarly)
    {
        ValueTask<bool> confirming = respondsEarly
            ? _parts.Log.ConfirmTermAsync(epoch.Leadership, epoch.Leadership.Lost)
            : _parts.Log.ConfirmLeadershipAsync(epoch.Leadership, epoch.Leadership.Lost);
        WriteOutcome lastOutcome = epoch.LastBatch is { } last
            ? await (respondsEarly ? last.Decision : last.Fate).WaitAsync(epoch.Leadership.Lost)
            : WriteOutcome.Applied;
        return await confirming && lastOutcome == WriteOutcome.Applied;
    }

    private int ConfirmationsRunning()
    {
        // A task that has signalled but not yet completed is removed in a later call.
        for (int i = _sideTasks.Count - 1; i >= 0; i--)
        {
            if (_sideTasks[i] is { IsCompleted: true } completed)
            {
                _sideTasks.RemoveAt(i);
                completed.GetAwaiter().GetResult(); // rethrows, so that a failed task fails the sequencer
            }
        }

        return Volatile.Read(ref _confirming);
    }

    private Task WhenSideTasksComplete() => Task.WhenAll(_sideTasks);

    /// <param name="Definition">The new definition, or null to drop the table.</param>
    private readonly record struct ControlEntry(uint Table, TableDefinition? Definition, StreamRetention? Retention);
}
