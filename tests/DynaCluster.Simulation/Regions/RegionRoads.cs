using DynaCluster.Simulation.Networks;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Regions;

/// <summary>The ways between regions: long, lossy, and sometimes closed in one direction or in both.</summary>
public sealed class RegionRoads(SimulatedWorld world)
{
    private readonly HashSet<(int From, int To)> _closed = [];

    /// <summary>One way takes between a half of it and all of it.</summary>
    public TimeSpan DelayMax { get; set; } = TimeSpan.FromMilliseconds(80);

    /// <summary>Messages that nobody gets, whether they ask or answer.</summary>
    public int LostOfThousand { get; set; }

    /// <summary>Questions that come twice, the second time after a while.</summary>
    public int DoubledOfThousand { get; set; }

    /// <summary>The network of a stretch cluster, whose node N is in region N; null if there is none.</summary>
    public SimulatedNetwork? StretchNetwork { get; set; }

    /// <summary>From now on nothing gets through in this direction.</summary>
    public void Close(int from, int to)
    {
        _closed.Add((from, to));
        StretchNetwork?.FailedLinks.Add((from, to));
    }

    public void Open()
    {
        _closed.Clear();
        StretchNetwork?.FailedLinks.Clear();
    }

    internal bool IsOpen(int from, int to) => !_closed.Contains((from, to));

    internal bool Passes(int from, int to)
        => !_closed.Contains((from, to)) && world.Random.Next(1000) >= LostOfThousand;

    internal bool Doubles() => world.Random.Next(1000) < DoubledOfThousand;

    internal TimeSpan Delay() => DelayMax * (0.5 + (world.Random.NextDouble() / 2));
}
