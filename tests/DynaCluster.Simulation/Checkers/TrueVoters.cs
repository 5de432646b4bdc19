using DynaCluster.Consensus;

namespace DynaCluster.Simulation.Checkers;

/// <summary>The true voters of each group, taken from the memberships that leaders append and replicas apply.</summary>
public sealed class TrueVoters
{
    private readonly Dictionary<uint, (long Index, Membership Members)> _committed = [];
    private readonly List<(uint Group, long Index, Membership Members)> _proposed = [];
    private readonly Dictionary<uint, long> _applied = [];
    private readonly HashSet<uint> _replicated = [];

    /// <summary>The voters of the newest membership that any replica has applied.</summary>
    public IReadOnlyList<ulong> VotersOf(uint group) => _committed[group].Members.Voters;

    /// <summary>Whether the group has ever had three voters. Until then, it may move with a single one.</summary>
    public bool WasReplicated(uint group) => _replicated.Contains(group);

    /// <summary>The fewest voters that the group has now, or will have if a pending change commits.</summary>
    public int FewestOf(uint group) => PossibleOf(group).Min(static voters => voters.Count);

    /// <summary>Whether the replica votes, and no pending change removes it.</summary>
    public bool IsNeeded(uint group, ulong replica) => PossibleOf(group).All(voters => voters.Contains(replica));

    public void Proposed(uint group, long index, Membership members)
    {
        if (index > _applied.GetValueOrDefault(group))
        {
            _proposed.Add((group, index, members));
        }
    }

    /// <summary>The changes that were proposed up to this index are now committed or lost.</summary>
    public void Applied(uint group, long index)
    {
        _applied[group] = Math.Max(index, _applied.GetValueOrDefault(group));
        _proposed.RemoveAll(change => change.Group == group && change.Index <= index);
    }

    /// <param name="index">0 for the voters that the group begins with.</param>
    public void Committed(uint group, long index, Membership members)
    {
        if (members.Voters.Count > 2)
        {
            _replicated.Add(group);
        }

        if (!_committed.TryGetValue(group, out (long Index, Membership) known) || index > known.Index)
        {
            _committed[group] = (index, members);
        }
    }

    private IEnumerable<IReadOnlyList<ulong>> PossibleOf(uint group) => _proposed
        .Where(change => change.Group == group).Select(static change => change.Members.Voters).Append(VotersOf(group));
}
