using DynaCluster.Consensus;

namespace DynaCluster.Simulation.Checkers;

/// <summary>The true voters of each group, taken from the memberships that leaders append and replicas apply.</summary>
public sealed class VoterHistory
{
    private readonly Dictionary<uint, (long Index, Membership Members)> _committed = [];
    private readonly Dictionary<uint, Membership> _proposed = [];
    private readonly HashSet<ulong> _removed = [];

    /// <summary>The voters of the newest membership that any replica has applied.</summary>
    public IReadOnlyList<ulong> VotersOf(uint group) => _committed[group].Members.Voters;

    /// <summary>The fewest voters that the group has now, or will have if its last change commits.</summary>
    public int FewestOf(uint group)
        => Math.Min(VotersOf(group).Count, _proposed.GetValueOrDefault(group)?.Voters.Count ?? int.MaxValue);

    /// <summary>Whether the replica votes, and no leader has begun to remove it.</summary>
    public bool IsNeeded(uint group, ulong replica) => VotersOf(group).Contains(replica) && !_removed.Contains(replica);

    /// <returns>False if the change leaves the group with a single voter.</returns>
    public bool Proposed(uint group, Membership members)
    {
        _proposed[group] = members;
        _removed.UnionWith(_committed.TryGetValue(group, out (long, Membership Members) before)
            ? before.Members.Voters.Except(members.Voters)
            : []);
        return members.Voters.Count > 1;
    }

    /// <param name="index">0 for the voters that the group begins with.</param>
    public void Committed(uint group, long index, Membership members)
    {
        if (!_committed.TryGetValue(group, out (long Index, Membership) known) || index > known.Index)
        {
            _committed[group] = (index, members);
        }
    }
}
