namespace DynaCluster.Cli.Bench;

/// <summary>What dyna bench measures.</summary>
/// <param name="Step">Every step is this one with its own rate.</param>
/// <param name="TargetMs">The p99 to hold.</param>
internal sealed record BenchPlan(LoadStep Step, double TargetMs)
{
    /// <summary>The rates to measure. If there are none, the highest rate that holds is searched.</summary>
    public IReadOnlyList<int> Rates { get; init; } = [];

    /// <summary>The highest rate of a search.</summary>
    public int RateMax { get; init; } = RateSearch.RateMax;

    /// <summary>Unmeasured load at the first rate.</summary>
    public TimeSpan WarmUp { get; init; }

    public bool Searches => Rates.Count == 0;

    /// <returns>Null when all has been measured.</returns>
    public int? NextRate(IReadOnlyList<RatePoint> points) => Searches
        ? RateSearch.Next([.. points.Select(static one => (one.Rate, one.Holds, one.IsOverloaded))], RateMax)
        : points.Count < Rates.Count ? Rates[points.Count] : null;
}
