using DynaCluster.Bench.Clusters;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Production;

/// <summary>
/// Fails if the CPU time per request exceeds the allowed multiple of another build's by more than the noise, which is
/// twice the standard error of the pairs' ratios. Each pair starts new clusters from new copies of the programs,
/// because the speed of a program also depends on where the system has loaded it.
/// </summary>
internal sealed class RegressionTrial(string other, int pairs, int seconds)
{
    private const double CpuRatioMax = 1.05;
    private const int WarmUpSeconds = 1;

    /// <param name="rateSeconds">The length of a run of a <see cref="FixedLoad"/>; 0 leaves those loads out.</param>
    public async Task<bool> RunAsync(ClusterShape shape, int rateSeconds)
    {
        Load[] loads =
        [
            .. Enum.GetValues<OrderOperation>().Select(
                operation => new Load($"{operation}", cluster => cluster.Saturate(operation), seconds, Rate: 0)),
            .. (rateSeconds == 0 ? [] : FixedLoad.All).Select(
                load => new Load(load.Name, cluster => cluster.Offer(load), rateSeconds, load.Rate)),
        ];
        List<(LoadResult Other, LoadResult Ours)[]> all = [];
        while (all.Count < pairs)
        {
            all.Add(await MeasurePairAsync(shape, loads, isOursFirst: all.Count % 2 == 0));
        }

        bool isMet = true;
        foreach ((int at, Load load) in loads.Index())
        {
            PairedRuns runs = new([.. all.Select(pair => pair[at])]);
            if (!runs.HaveKept(load.Rate))
            {
                isMet &= Footprint.Judge(false, $"{load.Name}: a run has not kept the rate. Use an idle machine.");
                continue;
            }

            double[] ratios = runs.Ratios(static run => run.CpuMicroseconds);
            double mean = ratios.Average();
            double noise = 2 * Math.Sqrt(ratios.Sum(one => Math.Pow(one - mean, 2)) / (pairs - 1) / pairs);
            string range = ClusterComparison.Range(ratios);
            isMet &= Footprint.Judge(
                mean <= CpuRatioMax + noise,
                $"{load.Name}, {shape.Name}: CPU {range}, mean {mean:F2} (target {CpuRatioMax} + {noise:F2})");
        }

        return isMet;
    }

    /// <summary>A JIT-compiled server needs no copy, because each start compiles it again.</summary>
    private static string Copy(string program, string folder)
    {
        if (File.Exists(Path.ChangeExtension(program, "dll")))
        {
            return program;
        }

        Directory.CreateDirectory(folder);
        foreach (string file in Directory.GetFiles(Path.GetDirectoryName(program)!, "librocksdb.*").Append(program))
        {
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        }

        return Path.Combine(folder, Path.GetFileName(program));
    }

    private async Task<(LoadResult Other, LoadResult Ours)[]> MeasurePairAsync(
        ClusterShape shape, Load[] loads, bool isOursFirst)
    {
        await using RunFolder copies = await RunFolder.CreateAsync();
        ClusterShape ours = shape with { Server = Copy(shape.Server, copies.At("ours")) };
        ClusterShape theirs = shape with { Name = "the other build", Server = Copy(other, copies.At("other")) };
        await using ProductionCluster older = await ProductionCluster.StartAsync(isOursFirst ? ours : theirs);
        await using ProductionCluster newer = await ProductionCluster.StartAsync(isOursFirst ? theirs : ours);
        List<(LoadResult, LoadResult)> results = [];
        foreach (Load load in loads)
        {
            LoadResult first = await load.MeasureAsync(older);
            LoadResult second = await load.MeasureAsync(newer);
            results.Add(isOursFirst ? (second, first) : (first, second));
        }

        return [.. results];
    }

    /// <param name="Rate">Requests per second; 0 for saturation.</param>
    private sealed record Load(string Name, Func<ProductionCluster, Side> SideOf, int Seconds, int Rate)
    {
        public async Task<LoadResult> MeasureAsync(ProductionCluster cluster)
        {
            Side side = SideOf(cluster);
            await side.Run(WarmUpSeconds);
            LoadResult result = await side.Run(Seconds);
            ClusterComparison.Print(side.Name, result);
            return result;
        }
    }
}
