using DynaCluster.Model;

namespace DynaCluster.Consensus.Logs;

public sealed partial class GroupLog
{
    /// <summary>The log that one group may retain before a state flush is requested.</summary>
    internal const long GroupLogPinnedBytesMax = 32L * 1024 * 1024;

    /// <summary>The log that a group keeps for replicas that fetch it, or a share of its state if that is more. A
    /// replica that falls further behind must start over.</summary>
    internal const long GroupLogRetainedBytesMax = 1024L * 1024 * 1024;

    /// <summary>The short tail: the log that a group always keeps for lagging voters. It keeps a long tail, up to a
    /// share of its state, as far as the node allows. A voter that lags more needs a snapshot.</summary>
    internal const long GroupLogTailBytesMax = 64L * 1024 * 1024;

    /// <summary>The distance between the points at which the log's prefix can be truncated.</summary>
    internal const long LogCutBytes = 256 * 1024;

    /// <summary>Catching up from the log costs more per byte than a copy, so the log is kept only up to this part of
    /// the state.</summary>
    private const int StateBytesPerRetainedByte = 4;

    /// <summary>The state is measured again when this much has been appended, if its size matters.</summary>
    private const long MeasureBytes = 16 * 1024 * 1024;

    /// <summary>One for every <see cref="LogCutBytes"/>.</summary>
    private readonly TruncationPoints _truncationPoints = new();

    /// <summary>The number of holds, by the first index that they keep in the log.</summary>
    private readonly SortedDictionary<long, int> _holdCounts = [];

    private long _appendedBytes;
    private (long StateBytes, long AppendedBytes) _measured;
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
        _appendedBytes = contents.Bytes;
        foreach ((long index, long bytes) in contents.Cuts)
        {
            _truncationPoints.Add(new TruncationPoint(index, bytes, Time.GetTimestamp()));
        }

        UpdatePinnedBytes();
    }

    private void TrackSize(long index, int bytes)
    {
        long before = _appendedBytes / LogCutBytes;
        _appendedBytes += bytes;
        if (_appendedBytes / LogCutBytes > before)
        {
            _truncationPoints.Add(new TruncationPoint(index, _appendedBytes, Time.GetTimestamp()));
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
    /// <param name="shortTailBytes">If the node lacks room, the bytes to which the tail is shortened.</param>
    internal void TruncateFlushed(long? shortTailBytes = null)
    {
        long pinned;
        lock (_gate)
        {
            if (_disposed)
            {
                return;
            }

            long cut = 0;
            long flushed = Math.Min(_state.FlushedIndex, _applied); // the batch being applied is still in use
            long unneeded = _holdCounts.Count > 0 && MayHold(hasRoom: shortTailBytes is null)
                ? Math.Min(flushed, _holdCounts.First().Key - 1)
                : flushed;
            long common = FindCommonIndex();
            while (_truncationPoints.First is { } next && next.Index <= unneeded
                && (next.Index <= common || IsBeyondTail(next, shortTailBytes)))
            {
                _truncationPoints.RemoveFirst();
                (cut, _truncatedBytes) = (next.Index, next.Bytes);
            }

            if (cut > 0)
            {
                TruncatePrefix(cut);
            }

            // Flushed entries are retained only for other replicas, so they are not pinned.
            _flushedBytes = _truncationPoints.LastUpTo(flushed)?.Bytes ?? _flushedBytes;
            UpdatePinnedBytes();
            pinned = PinnedBytes;
        }

        if (pinned > GroupLogPinnedBytesMax)
        {
            RequestFlush();
        }
    }

    internal RetainedLog MeasureRetained()
    {
        lock (_gate)
        {
            long start = _start.Position.Index;
            return new RetainedLog(
                _appendedBytes - _truncatedBytes, _last - start,
                IsUseful: FindCommonIndex() >= start || _holdCounts.Keys.Any(first => first > start));
        }
    }

    private long FindCommonIndex()
        => Members.Voters.Count == 1 ? long.MaxValue
            : _replicatingTerm != 0 && _replicatingTerm == _ballot.Term ? CommonIndex
            : _reportedCommonIndex;

    /// <summary>A larger state takes longer to copy, so it keeps half of its share even without room (hazard E32).
    /// </summary>
    private bool MayHold(bool hasRoom)
        => _appendedBytes - _truncatedBytes is var retained
            && (retained <= GroupLogRetainedBytesMax || retained <= MeasureShare() / (hasRoom ? 1 : 2));

    private bool IsBeyondTail(TruncationPoint point, long? shortTailBytes)
        => _appendedBytes - point.Bytes is var behind
            && behind >= (shortTailBytes ?? GroupLogTailBytesMax)
            && (shortTailBytes is not null || Time.GetElapsedTime(point.At) >= _node.LongTailAge
                || behind >= MeasureShare());

    private long MeasureShare()
    {
        if (_appendedBytes - _measured.AppendedBytes >= MeasureBytes)
        {
            _measured = (_state.MeasureBytes(), _appendedBytes);
        }

        return _measured.StateBytes / StateBytesPerRetainedByte;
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
