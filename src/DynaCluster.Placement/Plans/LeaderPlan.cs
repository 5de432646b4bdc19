namespace DynaCluster.Placement.Plans;

/// <summary>A group as its leader's node sees it.</summary>
/// <param name="Candidates">Nodes with a voting replica that is nearly up to date, including the leader's node.</param>
public sealed record LedGroup(uint Group, ulong Leader, IReadOnlyList<ulong> Candidates)
{
    /// <summary>Groups that use less count as equal, so leaders are then spread by their number.</summary>
    private const double QuietProcessors = 0.5;

    /// <summary>The catalog serves no items, so it must not keep a data group away from its node.</summary>
    private const double CatalogWeight = 0.25;

    /// <summary>The CPU use of the group's leader.</summary>
    public double Processors { get; init; }

    internal double Weight => Group == 0 ? CatalogWeight : Math.Max(1, Processors / QuietProcessors);
}

/// <summary>A transfer of leadership to be made.</summary>
public readonly record struct LeaderMove(uint Group, ulong From, ulong To);

/// <summary>
/// Balances group leaders across nodes, one leadership transfer at a time. Each transfer, or each chain of transfers,
/// makes the distribution more even, so the process converges.
/// </summary>
public static class LeaderPlan
{
    /// <summary>A transfer must gain this part of the group's weight, and at least of a quiet group's, so that a
    /// varying load does not move a leader back and forth.</summary>
    private const double Margin = 0.5;

    /// <returns>Null if no transfers make the distribution more even.</returns>
    public static LeaderMove? Next(IReadOnlyList<LedGroup> groups)
    {
        LedGroup[] ordered = [.. groups.OrderBy(static one => one.Group)];
        return FindDirect(ordered) ?? FindChained([.. ordered.Where(static one => one.Group != 0)]);
    }

    /// <summary>Moves leaders to the candidates with the lowest rank, and balances them only among those.</summary>
    public static LeaderMove? NextPreferred(IReadOnlyList<LedGroup> groups, Func<ulong, int> rankOf)
    {
        LedGroup[] narrowed = [.. groups.OrderBy(static one => one.Group).Select(group => group with
        {
            Candidates = [.. group.Candidates.Order().GroupBy(rankOf).MinBy(static same => same.Key)?.ToArray() ?? []],
        })];
        return Array.Find(narrowed, one => one.Candidates is [var best, ..] && rankOf(best) < rankOf(one.Leader))
            is { } misplaced
            ? new LeaderMove(misplaced.Group, misplaced.Leader, misplaced.Candidates[0])
            : Next(narrowed);
    }

    private static Dictionary<ulong, double> LoadOf(LedGroup[] groups)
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

        return load;
    }

    private static LeaderMove? FindDirect(LedGroup[] groups)
    {
        Dictionary<ulong, double> load = LoadOf(groups);
        LeaderMove? best = null;
        double gain = 0;
        foreach (LedGroup group in groups)
        {
            foreach (ulong to in group.Candidates.Where(node => node != group.Leader).Order())
            {
                double difference = load[group.Leader] - load[to] - group.Weight - (Margin * Math.Max(1, group.Weight));
                if (difference > gain)
                {
                    (best, gain) = (new LeaderMove(group.Group, group.Leader, to), difference);
                }
            }
        }

        return best;
    }

    /// <summary>
    /// The busiest node may share no group with the idlest, as the nodes of one zone never do. This finds the shortest
    /// chain of transfers from a node to one that leads two groups fewer, and returns the last of them. That transfer
    /// only swaps two nodes' counts, and shortens the chain. Nodes with a busy group take no part.
    /// </summary>
    private static LeaderMove? FindChained(LedGroup[] groups)
    {
        Dictionary<ulong, double> load = LoadOf(groups);
        ILookup<ulong, LedGroup> led = groups.ToLookup(static one => one.Leader);

        // A breadth-first search from all nodes at once, which passes on the load of each chain's first node.
        Dictionary<ulong, double> reached = new(load.Where(node => node.Value == led[node.Key].Count()));
        Queue<(ulong Node, double First)> chains = new(reached.Keys.Order().Select(node => (node, load[node])));
        while (chains.TryDequeue(out (ulong Node, double First) chain))
        {
            foreach (LedGroup group in led[chain.Node])
            {
                foreach (ulong to in group.Candidates.Order()
                    .Where(node => reached.TryGetValue(node, out double first) && first < chain.First))
                {
                    if (chain.First - load[to] >= 2)
                    {
                        return new LeaderMove(group.Group, chain.Node, to);
                    }

                    reached[to] = chain.First;
                    chains.Enqueue((to, chain.First));
                }
            }
        }

        return null;
    }
}
