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
            PairedRuns runs =
                await PairedRuns.AlternateAsync(baseline.Saturate(operation), ours.Saturate(operation), pairs, seconds);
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
            PairedRuns runs = await PairedRuns.AlternateAsync(
                new Side("MongoDB", length => theirs.RunAsync(rate, length)),
                new Side(ours.Target.Name, length => own.RunAsync(rate, length)), pairs, seconds);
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
}
