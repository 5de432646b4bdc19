using DynaCluster.Model;
using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Logs;

/// <summary>
/// Tracks the voters. A membership takes effect when it is appended, even before it is committed. If its entry is
/// truncated, the previous membership applies again.
/// </summary>
public sealed partial class GroupLog
{
    private const int LargeGroupVoters = 5;

    /// <summary>
    /// The configuration entries that are still in the log, in ascending order. Before the first of them, the
    /// membership of the log's start applies.
    /// </summary>
    private readonly List<(long Index, Membership Members)> _memberships = [];
    private volatile Membership _latestMembers; // every strongly consistent read reads it, without the lock

    /// <summary>The latest membership in the log, committed or not.</summary>
    public Membership Members => _latestMembers;

    /// <summary>
    /// Raised after the latest membership has changed. Handlers run on the task that changed the log and must return
    /// quickly.
    /// </summary>
    public event Action? MembersChanged;

    /// <summary>Appends a membership that adds or removes one voter.</summary>
    /// <returns>The reason for a rejection, or <see cref="MembershipRefusal.None"/> and the entry's position.</returns>
    public (MembershipRefusal Refusal, LogPosition Place) TryAppendMembership(long term, Membership next)
    {
        LogPosition? position = null;
        lock (_gate)
        {
            if (MembershipRefusalOf(term, next) is var refusal and not MembershipRefusal.None)
            {
                return (refusal, default);
            }

            position = TryAppendRaftEntry(term, LogEntryKind.Configuration, next.Encode());
        }

        if (position is null)
        {
            return (MembershipRefusal.NotLeading, default);
        }

        MembersChanged?.Invoke();
        AdvanceLeaderCommit();
        return (MembershipRefusal.None, position.Value);
    }

    private MembershipRefusal MembershipRefusalOf(long term, Membership next)
    {
        if (_disposed || term != _leadingTerm || term != _ballot.Term)
        {
            return MembershipRefusal.NotLeading;
        }

        Membership current = Members;
        if (!current.DiffersByOneVoter(next))
        {
            return MembershipRefusal.NotOneVoter;
        }

        long newest = _memberships.Count > 0 ? _memberships[^1].Index : _start.Position.Index;
        if (_commit < newest || TermOf(_commit) != term)
        {
            return MembershipRefusal.NotCommitted;
        }

        bool Lags(ulong voter) => (voter == Identity.Replica ? _applied : AcknowledgementOf(voter).Applied) < newest;
        ulong[] staying = [.. current.Voters.Intersect(next.Voters)];
        int lagging = staying.Count(Lags);

        // With five voters, two may be lost for good, and no single change could then leave both of them out.
        bool passesLagging = Math.Max(current.Voters.Count, next.Voters.Count) >= LargeGroupVoters
            && 2 * (staying.Length - lagging) > next.Voters.Count
            && (current.Voters.Count > LargeGroupVoters || current.Voters.Except(staying).All(Lags));
        return lagging == 0 || passesLagging ? MembershipRefusal.None : MembershipRefusal.NotAppliedByAll;
    }

    private void RecoverMembership(LogContents contents)
    {
        var entries = new List<LogEntry>();
        foreach (long index in contents.Configurations)
        {
            entries.Clear();
            _node.Store.Read(Identity.Group, index, index, int.MaxValue, entries);
            Membership members = Membership.Decode(entries[0].Payload.Span)
                ?? throw LogStoreException.Damaged(Identity.Group, index, "its membership cannot be read");
            _memberships.Add((index, members));
            _latestMembers = members;
        }
    }

    /// <summary>
    /// Finds the last entry before this replica got a second voter, or 0. Its own disk was a quorum until then. A
    /// cluster's first node must apply those entries without an election, because they have the others' addresses.
    /// </summary>
    private long FindEndAsSingleVoter() => Read(() => _memberships.Select(static one => one.Index - 1)
        .LastOrDefault(index => MembersAt(index).IsAlone(Identity.Replica)));

    private void TrackMembership(long index, LogEntryKind kind, ReadOnlySpan<byte> payload)
    {
        if (kind == LogEntryKind.Configuration)
        {
            var members = Membership.Decode(payload);
            Invariant.That(members is not null);
            _memberships.Add((index, members));
            _latestMembers = members;
        }
    }

    /// <summary>Returns the membership in effect at an index.</summary>
    /// <returns>Null if the log has been truncated beyond the index.</returns>
    public Membership? FindMembersAt(long index)
    {
        lock (_gate)
        {
            return index < _start.Position.Index ? null : MembersAt(index);
        }
    }

    private Membership MembersAt(long index)
    {
        for (int i = _memberships.Count - 1; i >= 0; i--)
        {
            if (_memberships[i].Index <= index)
            {
                return _memberships[i].Members;
            }
        }

        return _start.Members;
    }

    private void ForgetMemberships(long cut) => _memberships.RemoveAll(m => m.Index <= cut);
}
