using DynaCluster.Bench.Clusters;
using DynaCluster.Cli.Bench;

namespace DynaCluster.Bench.Disk;

/// <summary>Compares the p99 of a table that is three times as large as the cache with that of a tenth of it, under
/// the same open-loop load of half reads and half writes.</summary>
internal sealed class TailComparison(int pairs, int seconds, long items)
{
    private const double RatioMax = 2;

    /// <summary>A run must include several flushes, and all runs together several compactions.</summary>
    private const int RunLengthFactor = 5;

    private static readonly LoadMix s_mix = new((LoadOperation.Get, 1), (LoadOperation.Put, 1));

    public async Task<bool> RunAsync()
    {
        await using Target smallServer = await Target.StartOursAsync("--memory", "2GB");
        await using Target largeServer = await Target.StartOursAsync("--memory", "2GB");
        LoadTable small = await UserTable.FillAsync(smallServer, items / 10);
        LoadTable large = await UserTable.FillAsync(largeServer, items);
        LoadStep saturating = new(s_mix, Rate: 0, TimeSpan.FromSeconds(2 * seconds));
        double peak = 0;
        for (int run = 0; run < 2; run++) // the first run warms the caches up
        {
            await large.MeasureAsync(saturating);
            peak = (await small.MeasureAsync(saturating)).PerSecond;
        }

        Console.WriteLine($"      peak throughput of the small table: {peak:F0}/s");
        double[] ratios = new double[pairs];
        for (int pair = 0; pair < pairs; pair++)
        {
            double? before = pair % 2 == 0 ? await MeasureAsync(small, peak / 3) : null;
            ratios[pair] = await MeasureAsync(large, peak / 3) / (before ?? await MeasureAsync(small, peak / 3));
        }

        return Footprint.Judge(ClusterComparison.Median(ratios) <= RatioMax,
            $"p99 with {items} items, compared with a tenth: {ClusterComparison.Range(ratios)} (target {RatioMax})");
    }

    private async Task<double> MeasureAsync(LoadTable table, double rate)
    {
        StepResult result =
            await table.MeasureAsync(new LoadStep(s_mix, rate, TimeSpan.FromSeconds(RunLengthFactor * seconds)));
        Console.WriteLine(
            $"      {table.Layout.Items} items, {result.PerSecond:F0}/s: p50 {result.Latency.P50:F2} ms, "
            + $"p99 {result.Latency.P99:F2} ms, p99.9 {result.Latency.At(0.999):F2} ms; "
            + $"p99 of GetItem {result.Operations[LoadOperation.Get].P99:F2} ms");
        return result.Latency.P99;
    }
}
