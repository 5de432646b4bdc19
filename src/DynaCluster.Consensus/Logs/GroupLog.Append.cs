using DynaCluster.Model;
using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Logs;

public sealed partial class GroupLog
{
    /// <summary>A group's entries that are appended but not yet applied. Further appends are rejected.</summary>
    internal const int GroupLogUnappliedBytesMax = 32 * 1024 * 1024;

    private readonly List<LogPosition> _terms = [];
    private long _lastApplication;
    private long _leadingTerm;
    private long _replicatingTerm;
    private int _tailNumber;
    private long _unappliedBytes;

    /// <summary>The current term, which is always durable.</summary>
    public long Term => Volatile.Read(ref _term);

    /// <summary>Whether this replica leads in the current term.</summary>
    public bool IsLeading => Read(() => _leadingTerm != 0 && _leadingTerm == _ballot.Term);

    /// <summary>Allows this replica to append application entries in the term.</summary>
    public void BeginLeadership(long term)
    {
        lock (_gate)
        {
            if (term != _ballot.Term)
            {
                return; // deposed before it began
            }

            _leadingTerm = term;
            _replicatingTerm = term;
            _lastApplication = 0;
        }

        AdvanceLeaderCommit();
    }

    public void EndLeadership()
    {
        lock (_gate)
        {
            _leadingTerm = 0;
        }
    }

    /// <summary>
    /// Implements <see cref="IReplicatedLog.TryAppend"/>. Also rejects the entry while too much data is queued or not
    /// yet applied.
    /// </summary>
    public LogPosition? TryAppend(long term, long after, ReadOnlySpan<byte> payload)
    {
        Invariant.That(payload.Length <= Limits.LogEntryBytesMax);
        byte[] buffer = RecentEntries.Rent(payload); // the only copy, made outside the lock
        LogPosition? position = null;
        lock (_gate)
        {
            bool full = _unappliedBytes > 0 && _unappliedBytes + payload.Length > GroupLogUnappliedBytesMax;
            if (!_disposed && !full && term == _leadingTerm && term == _ballot.Term && after == _lastApplication)
            {
                position = Append(term, LogEntryKind.Application, buffer, payload.Length);
                _lastApplication = position?.Index ?? _lastApplication;
            }
        }

        if (position is null)
        {
            RecentEntries.Return(buffer);
        }

        return position;
    }

    /// <summary>Appends the empty entry that gives a new leader an entry in its own term.</summary>
    /// <returns>Null if the term is not the current one.</returns>
    public LogPosition? TryAppendEmpty(long term) => TryAppendRaftEntry(term, LogEntryKind.Empty, default);

    /// <summary>Returns the term at an index, which may be that of <see cref="Start"/>.</summary>
    /// <returns>Null if the entry was truncated or has not been appended yet.</returns>
    public long? TermAt(long index)
    {
        lock (_gate)
        {
            return index < _start.Position.Index || index > _last ? null : TermOf(index);
        }
    }

    /// <summary>Called, in order, after each write of the node log that contained entries of this group.</summary>
    internal void OnDurable(LogEnd end)
    {
        lock (_gate)
        {
            if (end.Tail != _tailNumber)
            {
                return; // the suffix was truncated meanwhile, and a later write replaces it
            }

            Invariant.That(end.Index > _durable && end.Index <= _last);
            Volatile.Write(ref _durable, end.Index);
            CompleteDurableWaiters();
        }

        AdvanceLeaderCommit();
    }

    /// <summary>Appends an entry that Raft itself needs. It is accepted even if the queue is full.</summary>
    private LogPosition? TryAppendRaftEntry(long term, LogEntryKind kind, ReadOnlySpan<byte> payload)
    {
        byte[] buffer = RecentEntries.Rent(payload);
        LogPosition? position = null;
        lock (_gate)
        {
            if (!_disposed && term == _ballot.Term)
            {
                _replicatingTerm = term;
                position = Append(term, kind, buffer, payload.Length);
            }
        }

        if (position is null)
        {
            RecentEntries.Return(buffer);
        }

        return position;
    }

    private LogPosition? Append(long term, LogEntryKind kind, byte[] buffer, int payloadBytes)
    {
        var position = new LogPosition(_last + 1, term);
        int length = LogRecord.HeaderBytes + payloadBytes;
        LogRecord.Seal(buffer.AsSpan(0, length), Identity.Group, position.Index, term, kind);
        ReadOnlyMemory<byte> record = buffer.AsMemory(0, length);
        var tail = new LogTail { First = position.Index, Records = new(in record), Bytes = length, Tail = _tailNumber };
        if (!_node.TryAppend(this, tail, bounded: kind == LogEntryKind.Application))
        {
            return null;
        }

        TrackEntry(position, kind, buffer, length);
        return position;
    }

    /// <summary>Updates the in-memory state for an entry that has been queued for writing.</summary>
    private void TrackEntry(LogPosition position, LogEntryKind kind, byte[] buffer, int length)
    {
        Invariant.That(position.Index == _last + 1);
        _recent.Add(position.Index, buffer, length);
        _unappliedBytes += length;
        if (_terms.Count == 0 || _terms[^1].Term != position.Term)
        {
            Invariant.That(_terms.Count == 0 || _terms[^1].Term < position.Term);
            _terms.Add(position);
        }

        TrackSize(position.Index, length);
        TrackMembership(position.Index, kind, buffer.AsSpan(LogRecord.HeaderBytes, length - LogRecord.HeaderBytes));
        Volatile.Write(ref _last, position.Index);
    }

    private long TermOf(long index)
    {
        for (int i = _terms.Count - 1; i >= 0; i--)
        {
            if (_terms[i].Index <= index)
            {
                return _terms[i].Term;
            }
        }

        Invariant.That(index == _start.Position.Index);
        return _start.Position.Term;
    }
}
