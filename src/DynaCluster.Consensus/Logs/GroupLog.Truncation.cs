using DynaCluster.Model;

namespace DynaCluster.Consensus.Logs;

public sealed partial class GroupLog
{
    /// <summary>The log that one group may retain before a state flush is requested.</summary>
    internal const long GroupLogPinnedBytesMax = 32L * 1024 * 1024;

    /// <summary>The log that a group keeps for replicas that fetch it, or an eighth of its state if that is more. A
    /// replica that falls further behind must start over.</summary>
    internal const long GroupLogRetainedBytesMax = 1024L * 1024 * 1024;

    /// <summary>The log tail that a group keeps for lagging voters. A voter that lags more needs a snapshot.</summary>
    internal const long GroupLogTailBytesMax = 64L * 1024 * 1024;

    /// <summary>The distance between the points at which the log's prefix can be truncated.</summary>
    internal const long LogCutBytes = 256 * 1024;

    /// <summary>
    /// The indexes at which the log's prefix may be truncated, one for every <see cref="LogCutBytes"/>, each
    /// with the total bytes appended up to it.
    /// </summary>
    private readonly Queue<(long Index, long Bytes)> _truncationPoints = new();

    /// <summary>The number of holds, by the first index that they keep in the log.</summary>
    private readonly SortedDictionary<long, int> _holdCounts = [];

    private long _appendedBytes;
    private long _retainedBytesMax = GroupLogRetainedBytesMax;
    private long _flushRequestedIndex; // the applied index at the last flush request
    private long _reportedCommonIndex; // the last common index that a leader reported: all voters have the log up to it
    private long _pinned;
    private long _flushedBytes;
    private long _truncatedBytes;

    /// <summary>The bytes of the log that cannot be truncated until the state is flushed.</summary>
    public long PinnedBytes => Volatile.Read(ref _pinned);

    /// <summary>
    /// On a leader, the index up to which every voter has the log on disk. For a voter that has acknowledged nothing in
    /// this term, the index that the previous leader reported is used.
    /// </summary>
    public long CommonIndex
    {
        get
        {
            lock (_gate)
            {
                long common = _durable;
                foreach (ulong voter in Members.Voters)
                {
                    if (voter != Identity.Replica)
                    {
                        long durable = AcknowledgementOf(voter).Durable;
                        common = Math.Min(common, durable > 0 ? durable : _reportedCommonIndex);
                    }
                }

                return common;
            }
        }
    }

    /// <summary>
    /// Records the common index that the leader reported. Later entries are retained for the other voters, up to a
    /// limit, because this replica may become the next leader.
    /// </summary>
    public void SetCommonIndex(long common)
    {
        lock (_gate)
        {
            _reportedCommonIndex = common;
        }
    }

    /// <summary>
    /// Keeps the entries from an index on while a learner fetches them, until the hold is disposed. If the retained log
    /// exceeds a byte limit, it is truncated anyway and the learner has to start again.
    /// </summary>
    /// <returns>Null if the first entry has already been truncated.</returns>
    public IDisposable? TryHold(long first)
    {
        lock (_gate)
        {
            if (first <= _start.Position.Index)
            {
                return null;
            }

            if (_holdCounts.Count == 0 && !_disposed)
            {
                // A larger state takes longer to copy (hazard E32).
                _retainedBytesMax = Math.Max(GroupLogRetainedBytesMax, _state.MeasureBytes() / 8);
            }

            _holdCounts[first] = _holdCounts.GetValueOrDefault(first) + 1;
        }

        return new Hold(this, first);
    }

    private void Release(long first)
    {
        lock (_gate)
        {
            if (--_holdCounts[first] == 0)
            {
                _holdCounts.Remove(first);
            }
        }
    }

    /// <summary>
    /// Asks the state to flush, unless it has nothing to flush or has not finished the previous request.
    /// </summary>
    internal void RequestFlush()
    {
        lock (_gate)
        {
            long flushed = _state.FlushedIndex;
            if (flushed < _flushRequestedIndex || flushed >= _applied)
            {
                return;
            }

            _flushRequestedIndex = _applied;
        }

        _state.RequestFlush();
    }

    private void RecoverSize(LogContents contents)
    {
        if (contents.Last != 0)
        {
            _appendedBytes = contents.Bytes;
            _truncationPoints.Enqueue((contents.Last, contents.Bytes));
        }

        UpdatePinnedBytes();
    }

    /// <summary>
    /// Removes the truncation points from an index on, so that the queue stays in ascending order. The bytes of a
    /// removed suffix still count as retained until prefix truncation passes its position.
    /// </summary>
    private void RemoveTruncationPoints(long first)
    {
        (long Index, long Bytes)[] kept = _truncationPoints.Where(c => c.Index < first).ToArray();
        _truncationPoints.Clear();
        foreach ((long Index, long Bytes) cut in kept)
        {
            _truncationPoints.Enqueue(cut);
        }
    }

    private void TrackSize(long index, int bytes)
    {
        long before = _appendedBytes / LogCutBytes;
        _appendedBytes += bytes;
        if (_appendedBytes / LogCutBytes > before)
        {
            _truncationPoints.Enqueue((index, _appendedBytes));
        }

        UpdatePinnedBytes();
    }

    private void UpdatePinnedBytes()
    {
        Volatile.Write(ref _pinned, _appendedBytes - Math.Max(_truncatedBytes, _flushedBytes));
    }

    /// <summary>
    /// Truncates the prefix that the flushed state covers, and requests a flush if too much of the log is still pinned.
    /// </summary>
    internal void TruncateFlushed()
    {
        long pinned;
        lock (_gate)
        {
            long cut = 0;
            long flushed = Math.Min(_state.FlushedIndex, _applied); // the batch being applied is still in use
            long unneeded = _holdCounts.Count > 0 && _appendedBytes - _truncatedBytes <= _retainedBytesMax
                ? Math.Min(flushed, _holdCounts.First().Key - 1)
                : flushed;
            long common = long.MaxValue;
            if (Members.Voters.Count != 1)
            {
                bool isReplicating = _replicatingTerm != 0 && _replicatingTerm == _ballot.Term;
                common = isReplicating ? CommonIndex : _reportedCommonIndex;
            }

            while (_truncationPoints.TryPeek(out (long Index, long Bytes) next) && next.Index <= unneeded
                && (next.Index <= common || _appendedBytes - next.Bytes >= GroupLogTailBytesMax))
            {
                _truncationPoints.Dequeue();
                (cut, _truncatedBytes) = (next.Index, next.Bytes);
            }

            if (cut > 0)
            {
                TruncatePrefix(cut);
            }

            UpdateFlushedBytes(flushed);
            UpdatePinnedBytes();
            pinned = PinnedBytes;
        }

        if (pinned > GroupLogPinnedBytesMax)
        {
            RequestFlush();
        }
    }

    /// <summary>
    /// Excludes flushed entries from the pinned bytes. They are retained only for other replicas, so a flush would not
    /// free them.
    /// </summary>
    private void UpdateFlushedBytes(long flushed)
    {
        foreach ((long index, long bytes) in _truncationPoints)
        {
            if (index > flushed)
            {
                break;
            }

            _flushedBytes = bytes;
        }
    }

    private void TruncatePrefix(long cut)
    {
        Invariant.That(cut <= _applied && cut <= _durable);
        Invariant.That(cut <= _state.FlushedIndex);
        _start = new LogStart(new LogPosition(cut, TermOf(cut)), MembersAt(cut));
        while (_terms.Count > 1 && _terms[1].Index <= cut)
        {
            _terms.RemoveAt(0);
        }

        ForgetMemberships(cut);
        _node.TruncatePrefix(this, _start);
        while (_recent.Count > 0 && _recent.First <= cut)
        {
            _recent.Evict();
        }
    }

    private sealed class Hold(GroupLog log, long first) : IDisposable
    {
        private int _released;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _released, 1) == 0)
            {
                log.Release(first);
            }
        }
    }
}
