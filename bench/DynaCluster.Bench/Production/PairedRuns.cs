using DynaCluster.Bench.Clusters;

namespace DynaCluster.Bench.Production;

/// <summary>The results of two sides that took turns to go first.</summary>
internal sealed record PairedRuns(List<(LoadResult Baseline, LoadResult Ours)> Pairs)
{
    private const int WarmUpSecondsMax = 5;

    public string Costs => Describe("CPU", "us/op", static run => run.CpuMicroseconds);

    /// <summary>An additional first pair only warms the sides up.</summary>
    public static async Task<PairedRuns> AlternateAsync(Side baseline, Side own, int pairs, int seconds)
    {
        async Task<LoadResult> RunAsync(Side side, int length)
        {
            LoadResult result = await side.Run(length);
            ClusterComparison.Print(side.Name, result);
            return result;
        }

        List<(LoadResult, LoadResult)> all = [];
        for (int pair = 0; pair <= pairs; pair++)
        {
            int length = pair == 0 ? Math.Min(seconds, WarmUpSecondsMax) : seconds;
            LoadResult first = await RunAsync(pair % 2 == 0 ? baseline : own, length);
            LoadResult second = await RunAsync(pair % 2 == 0 ? own : baseline, length);
            all.Add(pair % 2 == 0 ? (first, second) : (second, first));
        }

        return new PairedRuns(all[1..]);
    }

    public bool HaveKept(double rate)
        => Pairs.TrueForAll(pair => RatedLoad.HasKept(pair.Baseline, rate) && RatedLoad.HasKept(pair.Ours, rate));

    public double[] Ratios(Func<LoadResult, double> figure)
        => [.. Pairs.Select(pair => figure(pair.Ours) / figure(pair.Baseline))];

    /// <summary>The medians of both sides, and their ratios.</summary>
    public string Describe(string name, string unit, Func<LoadResult, double> figure)
    {
        double before = ClusterComparison.Median(Pairs.Select(pair => figure(pair.Baseline)));
        double after = ClusterComparison.Median(Pairs.Select(pair => figure(pair.Ours)));
        return FormattableString.Invariant(
            $"{name} {after:F1} against {before:F1} {unit}, {ClusterComparison.Range(Ratios(figure))}");
    }
}
