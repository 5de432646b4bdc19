using DynaCluster.Bench.Clusters;

namespace DynaCluster.Bench.Production;

/// <summary>Compares a <see cref="ProductionCluster"/> with another configuration, and with MongoDB.</summary>
/// <param name="rateSeconds">The length of a run of a <see cref="FixedLoad"/>; 0 leaves those loads out.</param>
internal sealed class ProductionComparison(
    ProductionCluster ours, IReadOnlyList<OrderOperation> operations, int pairs, int seconds, int rateSeconds)
{
    /// <summary>The most CPU time as a share of MongoDB's, in the order of <see cref="OrderOperation"/>.</summary>
    private static readonly double[] s_mongoTargets = [0.2, 0.4, 0.6];

    /// <summary>Saturates both clusters in turn, and then offers them the fixed loads.</summary>
    public async Task<bool> CompareAsync(ClusterShape shape)
    {
        await using ProductionCluster baseline = await ProductionCluster.StartAsync(shape);
        bool isMet = true;
        foreach (OrderOperation operation in operations)
        {
            PairedRuns runs =
                await PairedRuns.AlternateAsync(baseline.Saturate(operation), ours.Saturate(operation), pairs, seconds);
            double[] rates = runs.Ratios(static run => run.OperationsPerSecond);
            string ratio = ClusterComparison.Range(rates);
            Console.WriteLine($"      {operation} compared with {shape.Name}: throughput {ratio}, {runs.Costs}");
        }

        foreach (FixedLoad load in rateSeconds == 0 ? [] : FixedLoad.All)
        {
            isMet &= await CompareAtRateAsync(baseline, load);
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
            isMet &= runs.HaveKept(rate)
                ? Footprint.Judge(
                    ClusterComparison.Median(runs.Ratios(static run => run.CpuMicroseconds)) <= target,
                    $"{operation} compared with MongoDB at {rate:F0}/s: {runs.Costs} (target {target})")
                : Footprint.Judge(false, $"{operation}: a run has not kept {rate:F0}/s. Use an idle machine.");
        }

        return isMet;
    }

    private async Task<bool> CompareAtRateAsync(ProductionCluster baseline, FixedLoad load)
    {
        PairedRuns runs = await PairedRuns.AlternateAsync(baseline.Offer(load), ours.Offer(load), pairs, rateSeconds);
        if (!runs.HaveKept(load.Rate))
        {
            return Footprint.Judge(false, $"{load.Name}: a run has not kept the rate. Use an idle machine.");
        }

        Console.WriteLine($"      {load.Name} compared with {baseline.Target.Name}: {runs.Costs}");
        Console.WriteLine($"        {runs.Describe("p50", "ms", static run => run.P50Milliseconds)}");
        Console.WriteLine($"        {runs.Describe("p99", "ms", static run => run.P99Milliseconds)}");
        return true;
    }

    private async Task<double> FindPeakAsync(RatedLoad load)
    {
        await load.RunAsync(rate: 0, seconds); // opens the connections, and compiles the client
        return (await load.RunAsync(rate: 0, seconds)).OperationsPerSecond;
    }
}
