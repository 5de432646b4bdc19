using System.IO.Hashing;

namespace DynaCluster.Simulation.Runs;

/// <summary>Lets a seed choose the kind of its run, its nodes, its regions and its features.</summary>
internal static class Exploration
{
    /// <summary>If none of this many seeds chooses some options, they are too rare to explore.</summary>
    private const int SampleSeeds = 100_000;

    /// <summary>
    /// Consecutive seeds take these in turn, so that a short exploration cannot miss one. Runs with elections or clones
    /// are frequent because they are short.
    /// </summary>
    private static readonly Scenario[] s_shapes =
    [
        new(0), new(0) { HasElections = true },
        new(0), new(0) { HasClones = true },
        new(0) { IsStrong = true, Nodes = 1 },
        new(0), new(0) { HasClones = true, Nodes = 5 },
        new(0) { Regions = 3, Nodes = 1 },
        new(0), new(0) { HasElections = true, Nodes = 5 },
        new(0) { Nodes = 1 },
        new(0), new(0) { HasClones = true },
        new(0) { Regions = 2 },
        new(0), new(0) { HasElections = true },
        new(0) { Nodes = 5 },
        new(0), new(0) { HasClones = true, Regions = 2 },
        new(0),
    ];

    /// <summary>The scenarios of those seeds that choose everything that the caller asks for.</summary>
    /// <exception cref="FormatException">No seed does.</exception>
    public static IEnumerable<Scenario> Select(IEnumerable<int> seeds, Func<Scenario, bool> isWanted)
        => Enumerable.Range(1, SampleSeeds).Select(Choose).Any(isWanted)
            ? seeds.Select(Choose).Where(isWanted)
            : throw new FormatException(
                "--explore never chooses these options together. Give fewer of them, or omit --explore.");

    private static Scenario Choose(int seed)
    {
        Scenario shape = s_shapes[unchecked((uint)seed) % s_shapes.Length] with { Seed = seed };
        if (shape.HasElections || shape.HasClones || shape.IsStrong)
        {
            return shape;
        }

        // Random's first values are almost linear in its seed, so consecutive seeds need a hash.
        Random random = new(unchecked((int)XxHash3.HashToUInt64([], seed)));
        return shape with
        {
            Features = [.. Feature.All.Where(one => (shape.Regions == 1 || one.WorksWithRegions)
                && random.Next(5) < (one == Feature.Scripted ? 1 : 2))],
        };
    }
}
