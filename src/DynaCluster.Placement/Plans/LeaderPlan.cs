namespace DynaCluster.Placement.Plans;

/// <summary>A group as its leader's node sees it.</summary>
/// <param name="Candidates">Nodes with a voting replica that is nearly up to date, including the leader's node.</param>
public sealed record LedGroup(uint Group, ulong Leader, IReadOnlyList<ulong> Candidates)
{
    /// <summary>Groups that use less count as equal, so leaders are then spread by their number.</summary>
    private const double QuietProcessors = 0.5;

    /// <summary>The CPU use of the group's leader.</summary>
    public double Processors { get; init; }

    internal double Weight => Math.Max(1, Processors / QuietProcessors);
}

/// <summary>A transfer of leadership to be made.</summary>
public readonly record struct LeaderMove(uint Group, ulong From, ulong To);

/// <summary>
/// Balances group leaders across nodes, one leadership transfer at a time. Each transfer makes the distribution more
/// even, so the process converges.
/// </summary>
public static class LeaderPlan
{
    /// <returns>Null: no transfer makes the spread more even.</returns>
    public static LeaderMove? Next(IReadOnlyList<LedGroup> groups)
    {
        Dictionary<ulong, double> load = [];
        foreach (LedGroup group in groups)
        {
            load[group.Leader] = load.GetValueOrDefault(group.Leader) + group.Weight;
            foreach (ulong node in group.Candidates)
            {
                load.TryAdd(node, 0);
            }
        }

        LeaderMove? best = null;
        double gain = 0;
        foreach (LedGroup group in groups.OrderBy(one => one.Group))
        {
            foreach (ulong to in group.Candidates.Where(node => node != group.Leader).Order())
            {
                // The margin of half the group's weight keeps a varying load from moving a leader back and forth.
                double difference = load[group.Leader] - load[to] - (1.5 * group.Weight);
                if (difference > gain)
                {
                    (best, gain) = (new LeaderMove(group.Group, group.Leader, to), difference);
                }
            }
        }

        return best;
    }
}
