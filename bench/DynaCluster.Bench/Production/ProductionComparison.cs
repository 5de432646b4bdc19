using DynaCluster.Bench.Clusters;

namespace DynaCluster.Bench.Production;

/// <summary>Compares a <see cref="ProductionCluster"/> with another configuration or build, and with MongoDB.</summary>
internal sealed class ProductionComparison(
    ProductionCluster ours, IReadOnlyList<OrderOperation> operations, int pairs, int seconds)
{
    /// <summary>The most CPU time as a share of MongoDB's, in the order of <see cref="OrderOperation"/>.</summary>
    private static readonly double[] s_mongoTargets = [0.2, 0.4, 0.6];

    /// <summary>Saturates both clusters in turn.</summary>
    /// <param name="targets">The least throughput as a multiple of the baseline's, in the order of
    /// <see cref="OrderOperation"/>; null if there is no target.</param>
    public async Task<bool> CompareThroughputAsync(ClusterShape shape, IReadOnlyList<double>? targets)
    {
        await using ProductionCluster baseline = await ProductionCluster.StartAsync(shape);
        bool isMet = true;
        foreach (OrderOperation operation in operations)
        {
            Runs runs = await AlternateAsync(baseline.Saturate(operation), ours.Saturate(operation));
            double[] rates = runs.Ratios(static run => run.OperationsPerSecond);
            FormattableString result =
                $"{operation} compared with {shape.Name}: throughput {ClusterComparison.Range(rates)}, {runs.Costs}";
            if (targets?[(int)operation] is { } target)
            {
                isMet &= Footprint.Judge(ClusterComparison.Median(rates) >= target, $"{result} (target {target})");
            }
            else
            {
                Console.WriteLine(FormattableString.Invariant($"      {result}"));
            }
        }

        return isMet;
    }

    /// <summary>Offers both systems half of the rate that the slower one can serve.</summary>
    public async Task<bool> CompareWithMongoAsync()
    {
        await using MongoTrio mongo = await MongoTrio.StartAsync();
        bool isMet = true;
        foreach (OrderOperation operation in operations)
        {
            RatedLoad theirs = new(() => mongo.Cpu, request => mongo.SendAsync(operation, request));
            RatedLoad own = new(() => ours.Target.Cpu, request => ours.SendAsync(operation, request));
            double rate = Math.Min(await FindPeakAsync(theirs), await FindPeakAsync(own)) / 2;
            Runs runs = await AlternateAsync(
                new Side("MongoDB", length => theirs.RunAsync(rate, length)),
                new Side(ours.Target.Name, length => own.RunAsync(rate, length)));
            double target = s_mongoTargets[(int)operation];
            isMet &= runs.Pairs.TrueForAll(
                pair => RatedLoad.HasKept(pair.Baseline, rate) && RatedLoad.HasKept(pair.Ours, rate))
                ? Footprint.Judge(
                    ClusterComparison.Median(runs.Ratios(static run => run.CpuMicroseconds)) <= target,
                    $"{operation} compared with MongoDB at {rate:F0}/s: {runs.Costs} (target {target})")
                : Footprint.Judge(false, $"{operation}: a run has not kept {rate:F0}/s. Use an idle machine.");
        }

        return isMet;
    }

    private async Task<double> FindPeakAsync(RatedLoad load)
    {
        await load.RunAsync(rate: 0, seconds); // opens the connections, and compiles the client
        return (await load.RunAsync(rate: 0, seconds)).OperationsPerSecond;
    }

    /// <summary>The sides take turns to go first. The first pair only warms them up.</summary>
    private async Task<Runs> AlternateAsync(Side baseline, Side own)
    {
        async Task<LoadResult> RunAsync(Side side)
        {
            LoadResult result = await side.Run(seconds);
            ClusterComparison.Print(side.Name, result);
            return result;
        }

        List<(LoadResult, LoadResult)> all = [];
        for (int pair = 0; pair <= pairs; pair++)
        {
            LoadResult first = await RunAsync(pair % 2 == 0 ? baseline : own);
            LoadResult second = await RunAsync(pair % 2 == 0 ? own : baseline);
            all.Add(pair % 2 == 0 ? (first, second) : (second, first));
        }

        return new Runs(all[1..]);
    }

    private sealed record Runs(List<(LoadResult Baseline, LoadResult Ours)> Pairs)
    {
        public string Costs
        {
            get
            {
                double before = ClusterComparison.Median(Pairs.Select(static pair => pair.Baseline.CpuMicroseconds));
                double after = ClusterComparison.Median(Pairs.Select(static pair => pair.Ours.CpuMicroseconds));
                string ratio = ClusterComparison.Range(Ratios(static run => run.CpuMicroseconds));
                return FormattableString.Invariant($"CPU {after:F0} against {before:F0} us/op, {ratio}");
            }
        }

        public double[] Ratios(Func<LoadResult, double> figure)
            => [.. Pairs.Select(pair => figure(pair.Ours) / figure(pair.Baseline))];
    }
}
