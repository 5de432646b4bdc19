using System.Runtime.CompilerServices;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Logs;

/// <summary>The follower's side.</summary>
public sealed partial class GroupLog
{
    private readonly PriorityQueue<DurableWaiter, long> _durableWaiters = new();
    private LogPosition _matched; // a term, and the index up to which this log matches that term's leader

    public LogPosition Last => Read(() => new LogPosition(_last, TermOf(_last)));

    /// <summary>The last committed entry.</summary>
    public LogPosition Committed => Read(() => new LogPosition(_commit, TermOf(_commit)));

    /// <summary>
    /// Whether this log contains the position. An index before the log's start counts as contained unless its term is
    /// too high for that, because truncated entries were committed and every leader has them.
    /// </summary>
    public bool Contains(LogPosition place)
    {
        lock (_gate)
        {
            return Holds(place);
        }
    }

    /// <summary>
    /// Appends a leader's entries. Entries that the log already has are kept, and a conflicting suffix is replaced in
    /// one atomic write. Completes when the log is durable up to the last entry, so the caller may then acknowledge
    /// them.
    /// </summary>
    /// <param name="term">The leader's term, which this replica must already have adopted.</param>
    /// <param name="previous">The log position before the first entry.</param>
    /// <param name="entries">Contiguous entries. If empty, the call only checks that the logs match up to
    /// <paramref name="previous"/>.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<ReceiveVerdict> ReceiveAsync(
        long term, LogPosition previous, IReadOnlyList<LogEntry> entries)
    {
        DurableWaiter? waiter;
        bool changed;
        lock (_gate)
        {
            Membership before = Members;
            if (CheckReceive(term, previous) is { } refusal)
            {
                return refusal;
            }

            int known = CountKnown(previous.Index, entries);
            if (known < entries.Count && !TryQueueReceived(entries, known))
            {
                return ReceiveVerdict.Busy;
            }

            long end = previous.Index + entries.Count;
            _matched = new LogPosition(Math.Max(end, _matched.Term == term ? _matched.Index : 0), term);
            waiter = AwaitDurable(end);
            changed = !ReferenceEquals(before, Members);
        }

        if (changed)
        {
            MembersChanged?.Invoke();
        }

        await (waiter?.Signal.WaitAsync() ?? default);
        return waiter is null or { IsDurable: true } ? ReceiveVerdict.Accepted : ReceiveVerdict.OtherTerm;
    }

    /// <summary>
    /// Raises the commit index as far as this replica can verify it. A follower commits only durable entries that match
    /// the log of the current term's leader. A leader commits according to its voters' acknowledgements.
    /// </summary>
    /// <param name="index">The commit index that another replica has reported.</param>
    /// <returns>The resulting commit index.</returns>
    public long Commit(long index)
    {
        long matched = 0;
        lock (_gate)
        {
            // A single voter is its own majority, even before it is notified that it leads.
            if (Members.IsAlone(Identity.Replica))
            {
                matched = index;
            }
            else if (_matched.Term == _ballot.Term)
            {
                matched = _matched.Index;
            }
        }

        AdvanceLeaderCommit();
        return RaiseCommit(Math.Min(index, matched));
    }

    private long RaiseCommit(long index)
    {
        lock (_gate)
        {
            long target = Math.Min(index, _durable); // the state must never be ahead of its own log (hazard L13)
            if (target <= _commit)
            {
                return _commit;
            }

            Volatile.Write(ref _commit, target);
        }

        _applySignal.Set();
        return CommitIndex;
    }

    private bool Holds(LogPosition place) => place.Index < _start.Position.Index
        ? place.Term <= _start.Position.Term
        : place.Index <= _last && TermOf(place.Index) == place.Term;

    /// <summary>A leader may lack committed entries only if it continues from an older snapshot (hazard X15).
    /// </summary>
    private bool TryGiveWay() => TermEras.EraOf(_ballot.Term) > TermEras.EraOf(TermOf(_commit)) && _state.TryGiveWay();

    private ReceiveVerdict? CheckReceive(long term, LogPosition previous)
    {
        if (_disposed || term != _ballot.Term || term == _replicatingTerm)
        {
            return ReceiveVerdict.OtherTerm;
        }

        return Holds(previous) ? null
            : previous.Index <= _commit && TryGiveWay() ? ReceiveVerdict.Busy
            : ReceiveVerdict.Mismatch;
    }

    /// <summary>Counts the leading entries that are already in the log.</summary>
    private int CountKnown(long previous, IReadOnlyList<LogEntry> entries)
    {
        for (int i = 0; i < entries.Count; i++)
        {
            LogEntry entry = entries[i];
            Invariant.That(entry.Index == previous + 1 + i);
            if (!Holds(new LogPosition(entry.Index, entry.Term)))
            {
                return i;
            }
        }

        return entries.Count;
    }

    /// <summary>Queues the entries from <paramref name="known"/> on, replacing any suffix at their indexes.</summary>
    private bool TryQueueReceived(IReadOnlyList<LogEntry> entries, int known)
    {
        long first = entries[known].Index;
        bool replaces = first <= _last;
        if (first <= _commit)
        {
            return TryGiveWay() ? false : throw new InvariantBrokenException(
                $"group {Identity.Group}: the leader's entry {first} differs from the committed entry");
        }

        byte[][] buffers = new byte[entries.Count - known][];
        var records = new ReadOnlyMemory<byte>[buffers.Length];
        long bytes = 0;
        for (int i = 0; i < buffers.Length; i++)
        {
            LogEntry entry = entries[known + i];
            buffers[i] = RecentEntries.Rent(entry.Payload.Span);
            records[i] = buffers[i].AsMemory(0, LogRecord.HeaderBytes + entry.Payload.Length);
            Span<byte> sealing = buffers[i].AsSpan(0, records[i].Length);
            LogRecord.Seal(sealing, Identity.Group, entry.Index, entry.Term, entry.Kind);
            bytes += records[i].Length;
        }

        bool full = _unappliedBytes > 0 && _unappliedBytes + bytes > GroupLogUnappliedBytesMax;
        var tail = new LogTail
        {
            First = first,
            Records = records,
            Bytes = bytes,
            Replaces = replaces,
            Tail = replaces ? _tailNumber + 1 : _tailNumber,
        };
        if (full || !_node.TryAppend(this, tail, bounded: true))
        {
            Array.ForEach(buffers, RecentEntries.Return);
            return false;
        }

        if (replaces)
        {
            ForgetTail(first);
        }

        for (int i = 0; i < buffers.Length; i++)
        {
            LogEntry entry = entries[known + i];
            TrackEntry(new LogPosition(entry.Index, entry.Term), entry.Kind, buffers[i], records[i].Length);
        }

        return true;
    }

    /// <summary>Discards the in-memory state of all entries from an index on.</summary>
    private void ForgetTail(long first)
    {
        _tailNumber++;
        _unappliedBytes -= _recent.RemoveFrom(first);
        _terms.RemoveAll(t => t.Index >= first);
        _memberships.RemoveAll(m => m.Index >= first);
        _latestMembers = MembersAt(first - 1);
        _truncationPoints.RemoveFrom(first);
        _matched = _matched with { Index = Math.Min(_matched.Index, first - 1) };
        Volatile.Write(ref _last, first - 1);
        Volatile.Write(ref _quorum, Math.Min(_quorum, first - 1)); // only a later era replaces these (hazard X15)
        _certain = Math.Min(_certain, first - 1);
        Volatile.Write(ref _durable, Math.Min(_durable, first - 1));
        (DurableWaiter Element, long Priority)[] kept =
            _durableWaiters.UnorderedItems.Where(w => w.Priority < first).ToArray();
        foreach ((DurableWaiter? waiter, long index) in _durableWaiters.UnorderedItems)
        {
            if (index >= first)
            {
                waiter.End(isDurable: false);
            }
        }

        _durableWaiters.Clear();
        _durableWaiters.EnqueueRange(kept);
    }

    /// <returns>Null if the index is durable already.</returns>
    private DurableWaiter? AwaitDurable(long index)
    {
        if (index <= _durable || index <= _start.Position.Index)
        {
            return null;
        }

        DurableWaiter waiter = new(Loop?.Links);
        _durableWaiters.Enqueue(waiter, index);
        return waiter;
    }

    private void CancelDurableWaiters()
    {
        lock (_gate)
        {
            while (_durableWaiters.TryDequeue(out DurableWaiter? waiter, out _))
            {
                waiter.End(isDurable: false);
            }
        }
    }

    private void CompleteDurableWaiters()
    {
        while (_durableWaiters.TryPeek(out DurableWaiter? waiter, out long index) && index <= _durable)
        {
            _durableWaiters.Dequeue();
            waiter.End(isDurable: true);
        }
    }

    private sealed class DurableWaiter(SignalScheduler? scheduler)
    {
        public AsyncSignal Signal { get; } = new() { Scheduler = scheduler };

        public bool IsDurable { get; private set; }

        public void End(bool isDurable)
        {
            IsDurable = isDurable;
            Signal.Set();
        }
    }
}
