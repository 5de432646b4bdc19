namespace DynaCluster.Cli.Bench;

/// <summary>
/// Chooses the rates of a search for the highest one that holds: it doubles the rate, and then bisects. One stall can
/// fail a rate that the server could hold, so the doubling ends only at an overload or at two misses in a row.
/// </summary>
internal static class RateSearch
{
    public const int FirstRate = 250;
    public const int RateMax = 10_000_000;

    /// <summary>The search ends when a rate that missed is within this share above the result.</summary>
    private const double Precision = 0.05;

    /// <summary>Below this, a step has too few operations for a p99.</summary>
    private const int RateMin = 10;

    /// <returns>Null when the search has ended.</returns>
    public static int? Next(IReadOnlyList<(int Rate, bool Holds, bool IsOverloaded)> tried, int rateMax)
    {
        if (tried.Count == 0)
        {
            return Math.Min(FirstRate, rateMax);
        }

        int best = tried.Max(static one => one.Holds ? one.Rate : 0), top = tried.Max(static one => one.Rate);
        (int Rate, bool Holds, bool IsOverloaded)[] missed = [.. tried.Where(one => one.Rate > best).Order()];
        return top < rateMax && missed is [] or [{ IsOverloaded: false }] ? Math.Min(2 * top, rateMax)
            : missed is not [{ Rate: var above }, ..] ? null
            : best == 0 ? above / 2 >= RateMin ? above / 2 : null
            : above - best > Math.Max(1, Precision * best) ? (best + above) / 2
            : null;
    }
}
