using DynaCluster.Bench.Clusters;
using DynaCluster.Cli.Bench;

namespace DynaCluster.Bench.Disk;

/// <summary>Compares a disk that takes 1 ms per read with the machine's own, for a table that is about twenty times as
/// large as the cache.</summary>
internal sealed class SlowDiskComparison(int pairs, int seconds, long items)
{
    private const double ThroughputMin = 0.5;
    private const double CachedLatencyMax = 3;
    private const int CachedKeys = 100;
    private const int CachedRate = 500;

    public async Task<bool> RunAsync()
    {
        using SlowDisk disk = new();
        await using Target ours = await Target.StartOursAsync(disk.Prefix, ["--memory", "512MiB"]);
        LoadTable table = await UserTable.FillAsync(ours, items);
        bool met = true;
        foreach (LoadOperation operation in (LoadOperation[])[LoadOperation.Get, LoadOperation.Put])
        {
            await MeasureAsync(table, operation, "warm-up");
            List<(double Throughput, double Latency)> ratios = [];
            for (int pair = 0; pair < pairs; pair++)
            {
                (double, double)? before = pair % 2 == 0 ? await MeasureAsync(table, operation, "fast") : null;
                (double rate, double p50) =
                    await disk.WhileSlowAsync(ours, () => MeasureAsync(table, operation, "slow"));
                (double fastRate, double fastP50) = before ?? await MeasureAsync(table, operation, "fast");
                ratios.Add((rate / fastRate, p50 / fastP50));
            }

            double[] throughput = [.. ratios.Select(static one => one.Throughput)];
            double[] latency = [.. ratios.Select(static one => one.Latency)];
            met &= Footprint.Judge(ClusterComparison.Median(throughput) >= ThroughputMin,
                    $"{operation}Item on the slow disk: {ClusterComparison.Range(throughput)} (target {ThroughputMin})")
                & Footprint.Judge(ClusterComparison.Median(latency) <= CachedLatencyMax,
                    $"p50 of cached keys meanwhile: {ClusterComparison.Range(latency)} (target {CachedLatencyMax})");
        }

        return met & disk.Judge(ours);
    }

    /// <returns>The throughput of 64 clients with uniform keys, and the p50 of a few cached keys meanwhile.</returns>
    private async Task<(double Rate, double P50)> MeasureAsync(LoadTable table, LoadOperation operation, string disk)
    {
        LoadStep uncached = new(new LoadMix((operation, 1)), Rate: 0, TimeSpan.FromSeconds(seconds))
        {
            Connections = 64,
        };
        LoadStep cached = uncached with
        {
            Mix = new LoadMix((LoadOperation.Get, 1)) { Keys = CachedKeys },
            Rate = CachedRate,
            Connections = 16,
        };
        StepResult[] results = await Task.WhenAll(table.MeasureAsync(uncached), table.MeasureAsync(cached));
        Console.WriteLine(
            $"      {operation}Item, {disk}: {results[0].PerSecond:F0}/s, p50 {results[0].Latency.P50:F2} ms, "
            + $"p99 {results[0].Latency.P99:F2} ms; cached keys: p50 {results[1].Latency.P50:F2} ms");
        return (results[0].PerSecond, results[1].Latency.P50);
    }
}
