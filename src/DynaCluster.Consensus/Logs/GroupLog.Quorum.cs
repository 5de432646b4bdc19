using System.Diagnostics;
using DynaCluster.Consensus.Faults;
using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Logs;

/// <summary>
/// The leader's side: tracks each voter's match index and computes the commit index, without relying on the Raft
/// engine's calculation.
/// </summary>
public sealed partial class GroupLog
{
    private readonly Dictionary<ulong, Acknowledgement> _acknowledged = [];
    private long _quorum;

    /// <summary>Raised when this leader has raised <see cref="QuorumIndex"/>.</summary>
    public event Action? QuorumAdvanced;

    /// <inheritdoc cref="IReplicatedLog.QuorumIndex"/>
    public long QuorumIndex => Math.Max(Volatile.Read(ref _quorum), CommitIndex);

    /// <summary>
    /// Records a voter's acknowledgement, and commits the entries that a majority of the latest membership has.
    /// Acknowledgements may be late or duplicated.
    /// </summary>
    /// <param name="term">The term in which the entries were sent.</param>
    /// <param name="durable">The index up to which the replica has this leader's log on disk.</param>
    /// <param name="applied">The replica's applied index.</param>
    public void Acknowledged(ulong replica, long term, long durable, long applied)
    {
        lock (_gate)
        {
            if (term != _replicatingTerm || term != _ballot.Term || replica == Identity.Replica)
            {
                return;
            }

            Acknowledgement known = _acknowledged.GetValueOrDefault(replica);
            _acknowledged[replica] = known.Term == term
                ? new Acknowledgement(term, Math.Max(durable, known.Durable), Math.Max(applied, known.Applied))
                : new Acknowledgement(term, durable, applied);
            ReachReplicated(durable);
        }

        AdvanceLeaderCommit();
    }

    /// <summary>
    /// Returns the indexes that a voter has acknowledged in the current term, or zeros if there are none.
    /// </summary>
    public (long Durable, long Applied) AcknowledgedBy(ulong replica)
    {
        lock (_gate)
        {
            return AcknowledgementOf(replica) is var known ? (known.Durable, known.Applied) : default;
        }
    }

    /// <summary>
    /// Copies entries for sending, from <paramref name="first"/> to at most <paramref name="last"/>. Their payloads
    /// total at most <paramref name="bytesMax"/>, but at least one entry is always copied.
    /// </summary>
    /// <returns>False if the first entry was truncated or is not available yet.</returns>
    public bool TryRead(long first, long last, int bytesMax, List<LogEntry> entries)
    {
        lock (_gate)
        {
            if (first <= _start.Position.Index || first > Math.Min(last, _last))
            {
                return false;
            }

            if (TryReadRecent(first, last, bytesMax, entries))
            {
                return true;
            }

            // Read only durable entries from the store. Beyond them, it may still hold a suffix that is about to be
            // truncated.
            last = Math.Min(last, _recent.Count > 0 ? Math.Min(_durable, _recent.First - 1) : _durable);
        }

        return TryReadStored(first, last, bytesMax, entries);
    }

    /// <summary>Like <see cref="TryRead"/>, but false if the first entry is not in memory.</summary>
    public bool TryReadRecent(long first, long last, int bytesMax, List<LogEntry> entries)
    {
        lock (_gate)
        {
            last = Math.Min(last, _last);
            if (first <= _start.Position.Index || first > last || _recent.Count == 0 || first < _recent.First)
            {
                return false;
            }

            CopyRecent(first, last, bytesMax, entries);
            return true;
        }
    }

    /// <summary>Like <see cref="TryRead"/>, but on a thread that may wait for the disk.</summary>
    /// <returns>Empty if the first entry was truncated or is not available yet.</returns>
    public Task<List<LogEntry>> ReadAsync(long first, int bytesMax) => _node.DiskReads.RunAsync(0, () =>
    {
        List<LogEntry> entries = [];
        TryRead(first, long.MaxValue, bytesMax, entries);
        return entries;
    });

    /// <summary>
    /// Applies Raft's commit rule: commits up to the highest index that a majority of the latest membership has on
    /// disk, if that entry is from the current term. A single voter commits its durable entries of any term.
    /// </summary>
    private void AdvanceLeaderCommit()
    {
        long quorumIndex;
        LogPosition? early;
        lock (_gate)
        {
            if (_replicatingTerm == 0 || _replicatingTerm != _ballot.Term)
            {
                return;
            }

            Membership members = Members;
            quorumIndex = members.IsAlone(Identity.Replica) ? _durable : MajorityIndex(members);
            if (quorumIndex <= _commit || (!members.IsAlone(Identity.Replica) && TermOf(quorumIndex) != _ballot.Term))
            {
                return;
            }

            Volatile.Write(ref _quorum, Math.Max(_quorum, quorumIndex)); // reads see it before any acknowledgement
            early = quorumIndex > _durable ? AdvanceCertain(quorumIndex) : null;
        }

        RaiseCommit(quorumIndex);
        if (early is { } position)
        {
            _state.NoteReplicated(position);
        }

        QuorumAdvanced?.Invoke();
    }

    /// <summary>The highest index that a majority of the voters has on disk.</summary>
    private long MajorityIndex(Membership members)
    {
        Span<long> durable = stackalloc long[members.Voters.Count];
        for (int i = 0; i < durable.Length; i++)
        {
            ulong voter = members.Voters[i];
            durable[i] = voter == Identity.Replica ? _durable : AcknowledgementOf(voter).Durable;
        }

        durable.Sort();
        return Math.Min(durable[(durable.Length - 1) / 2], _last);
    }

    [Conditional(FailPoints.Condition)]
    private void ReachReplicated(long durable)
    {
        if (_memberships.Count > 0 && _memberships[^1].Index is var newest && newest <= durable && newest > _durable)
        {
            FailPoints.Reach(FailPoint.MembershipReplicatedBeforeOwnSync);
        }
    }

    private Acknowledgement AcknowledgementOf(ulong replica)
        => _acknowledged.GetValueOrDefault(replica) is var known && known.Term == _ballot.Term ? known : default;

    private void CopyRecent(long first, long last, int bytesMax, List<LogEntry> entries)
    {
        long bytes = 0;
        for (long index = first; index <= last; index++)
        {
            LogEntry entry = _recent.Get(index);
            bytes += entry.Payload.Length;
            if (bytes > bytesMax && index > first)
            {
                return;
            }

            entries.Add(entry with { Payload = entry.Payload.ToArray() });
        }
    }

    private bool TryReadStored(long first, long last, int bytesMax, List<LogEntry> entries)
    {
        if (first > last)
        {
            return false; // the entry is not readable yet, because it is still being written
        }

        int count = entries.Count;
        try
        {
            _node.Store.Read(Identity.Group, first, last, bytesMax, entries);
        }
        catch (LogStoreException) when (IsTruncated(first))
        {
            entries.RemoveRange(count, entries.Count - count); // the prefix was truncated during the read
            return false;
        }

        return true;
    }

    private bool IsTruncated(long index) => Read(() => index <= _start.Position.Index);

    private readonly record struct Acknowledgement(long Term, long Durable, long Applied);
}
