using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Sequencing;

/// <summary>A log entry that the group's state has processed, and its outcome.</summary>
/// <param name="CommittedAt">When applying began, for traces.</param>
internal readonly record struct AppliedEntry(long Index, long Term, ApplyVerdict Verdict, long CommittedAt = 0);

/// <summary>
/// The batches that are appended to the log and have no outcome yet, in log order. The log's apply task settles them,
/// so responses wait for no other task; the sequencer collects the settled ones. If the followers commit a batch before
/// this node has synced it, its clients' writes are acknowledged earlier still. Thread-safe.
/// </summary>
internal sealed class EntriesInFlight
{
    private readonly Lock _gate = new();
    private readonly Queue<SequencedBatch> _appended = new();
    private readonly Queue<SequencedBatch> _settled = new();
    private readonly List<AppliedEntry> _appliedDuringAppend = [];
    private bool _appending;

    /// <summary>The end of <see cref="_appended"/>: the batches that are not acknowledged early.</summary>
    private readonly Queue<SequencedBatch> _undecided = new();

    /// <summary>The last entry that was committed without this node's disk, and is certain to apply.</summary>
    private LogPosition _replicated;
    private LogPosition _acknowledged;

    /// <summary>The number of batches that still wait for a quorum, or must be applied before they respond.</summary>
    public int Undecided
    {
        get
        {
            lock (_gate)
            {
                return _undecided.Count;
            }
        }
    }

    /// <summary>The last entry that was acknowledged before it was applied.</summary>
    public LogPosition Acknowledged
    {
        get
        {
            lock (_gate)
            {
                return _acknowledged;
            }
        }
    }

    /// <summary>Called when there may be settled batches to collect; set before the log starts.</summary>
    public Action? Settled { get; set; }

    /// <summary>
    /// Announces an append. Entries that are applied before <see cref="EndAppend"/> is called are matched to their
    /// batches only then.
    /// </summary>
    public void BeginAppend()
    {
        lock (_gate)
        {
            Invariant.That(!_appending);
            _appending = true;
        }
    }

    /// <param name="batch">The appended batch, or null if the append failed.</param>
    public void EndAppend(SequencedBatch? batch)
    {
        lock (_gate)
        {
            Invariant.That(_appending);
            _appending = false;
            if (batch is not null)
            {
                _appended.Enqueue(batch);
                _undecided.Enqueue(batch);
            }

            foreach (AppliedEntry entry in _appliedDuringAppend)
            {
                Match(entry);
            }

            _appliedDuringAppend.Clear();
            AcknowledgeReplicated();
        }
    }

    /// <summary>Called by the log's apply task, in log order, after it has written the entries to the store.</summary>
    public void Applied(ReadOnlySpan<AppliedEntry> entries)
    {
        lock (_gate)
        {
            foreach (AppliedEntry entry in entries)
            {
                if (_appending)
                {
                    _appliedDuringAppend.Add(entry);
                }
                else
                {
                    Match(entry);
                }
            }
        }

        Settled?.Invoke();
    }

    /// <inheritdoc cref="ReplicatedState.NoteReplicated"/>
    public void Replicated(LogPosition position)
    {
        lock (_gate)
        {
            if (_replicated.Index < position.Index)
            {
                _replicated = position;
                AcknowledgeReplicated();
            }
        }

        Settled?.Invoke();
    }

    public bool TryTakeSettled(out SequencedBatch batch)
    {
        lock (_gate)
        {
            return _settled.TryDequeue(out batch!);
        }
    }

    /// <summary>Completes the writes of overdue batches with an unknown outcome.</summary>
    public void Expire(long now)
    {
        lock (_gate)
        {
            foreach (SequencedBatch batch in _appended)
            {
                batch.Expire(now);
            }
        }
    }

    /// <summary>Completes when every batch that is in flight now has an outcome.</summary>
    public Task WhenSettled()
    {
        lock (_gate)
        {
            return Task.WhenAll(_appended.Select(batch => batch.Fate));
        }
    }

    /// <summary>Settles all batches in flight with an unknown outcome, because the replica is stopping.</summary>
    public void Abandon()
    {
        lock (_gate)
        {
            while (_appended.TryDequeue(out SequencedBatch? batch))
            {
                Settle(batch, WriteOutcome.Unknown);
            }
        }
    }

    /// <summary>It waits for the end of an append, before which the verdict of an earlier batch may be unmatched.
    /// </summary>
    private void AcknowledgeReplicated()
    {
        while (!_appending && _undecided.TryPeek(out SequencedBatch? batch)
            && batch.Position.Term == _replicated.Term && batch.Position.Index <= _replicated.Index)
        {
            _acknowledged = batch.Position;
            _undecided.Dequeue().Acknowledge();
        }
    }

    private void Match(AppliedEntry entry)
    {
        while (_appended.TryPeek(out SequencedBatch? first))
        {
            LogPosition position = first.Position;
            if (position.Index < entry.Index)
            {
                // The state passed this index without reporting an entry, because a snapshot was installed.
                Settle(_appended.Dequeue(), WriteOutcome.Unknown);
            }
            else if (position.Index == entry.Index && position.Term == entry.Term)
            {
                Invariant.That(entry.Verdict == ApplyVerdict.Accepted || !first.IsAcknowledged);
                first.CommittedAt = entry.CommittedAt;
                Settle(
                    _appended.Dequeue(),
                    entry.Verdict == ApplyVerdict.Accepted ? WriteOutcome.Applied : WriteOutcome.NotApplied);
            }
            else if (position.Term < entry.Term)
            {
                // A later term wrote this index or an earlier one, so no entry of the batch's term can follow.
                Settle(_appended.Dequeue(), WriteOutcome.NotApplied);
            }
            else
            {
                break;
            }
        }
    }

    private void Settle(SequencedBatch batch, WriteOutcome outcome)
    {
        if (!batch.IsAcknowledged)
        {
            _undecided.Dequeue();
        }

        batch.Settle(outcome);
        _settled.Enqueue(batch);
    }
}
