using System.Globalization;

namespace DynaCluster.Bench.Clusters;

/// <summary>Compares the servers' CPU time per operation under two loads, in alternating runs. Throughput is only
/// reported, because it follows whatever else the machine does.</summary>
internal sealed class CpuComparison(int pairs, int seconds)
{
    private const int WarmRunsMin = 5;
    private const int WarmRunsMax = 15;

    /// <summary>A run that costs less than this many times the one before it is still warming up.</summary>
    private const double Steady = 0.93;

    /// <summary>The runtime compiles hot code anew in the background, and a machine under full load leaves it no time:
    /// without pauses the build that was started last looked twice as dear as itself.</summary>
    private static readonly TimeSpan s_compilation = TimeSpan.FromSeconds(2);

    /// <param name="sides">The baseline, then what is judged.</param>
    public async Task<bool> CompareAsync(string workload, List<Side> sides, double bar)
    {
        await WarmAsync(sides);
        List<Cost[]> costs = [];
        for (int pair = 0; pair < pairs; pair++)
        {
            costs.Add(await PairAsync(sides, pair));
        }

        double[] cpu = [.. costs.Select(static c => c[^1].CpuMicroseconds / c[0].CpuMicroseconds)];
        double[] rates = [.. costs.Select(static c => c[^1].OperationsPerSecond / c[0].OperationsPerSecond)];
        bool isMet = ClusterComparison.Median(cpu) <= bar;
        string verdict = isMet ? "pass" : "FAIL";
        double before = ClusterComparison.Median(costs.Select(static c => c[0].CpuMicroseconds));
        double after = ClusterComparison.Median(costs.Select(static c => c[^1].CpuMicroseconds));
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{verdict}  {workload}: CPU {before:F0} -> {after:F0} us/op, {ClusterComparison.Range(cpu)} "
                + $"(target {bar}); operations per second {ClusterComparison.Range(rates)}"));
        return isMet;
    }

    private async Task WarmAsync(List<Side> sides)
    {
        double[] before = new double[sides.Count];
        bool isSteady = false;
        for (int run = 0; run < WarmRunsMin || (run < WarmRunsMax && !isSteady); run++)
        {
            isSteady = true;
            for (int i = 0; i < sides.Count; i++)
            {
                double cpu = (await sides[i].Run(seconds)).CpuMicroseconds;
                isSteady &= cpu >= Steady * before[i];
                before[i] = cpu;
            }

            await Task.Delay(s_compilation);
        }
    }

    /// <summary>Each side once, then each once more in the opposite order: what the machine does ever more or ever less
    /// of meanwhile weighs on both alike.</summary>
    private async Task<Cost[]> PairAsync(List<Side> sides, int pair)
    {
        int[] order = [.. Enumerable.Range(0, sides.Count).Select(i => pair % 2 == 0 ? i : sides.Count - 1 - i)];
        LoadResult[] first = new LoadResult[sides.Count];
        LoadResult[] second = new LoadResult[sides.Count];
        foreach (int i in order)
        {
            first[i] = await RunAsync(sides[i]);
        }

        for (int turn = sides.Count - 1; turn >= 0; turn--)
        {
            second[order[turn]] = await RunAsync(sides[order[turn]]);
        }

        return [.. first.Zip(second, Cost.Of)];
    }

    private async Task<LoadResult> RunAsync(Side side)
    {
        LoadResult result = await side.Run(seconds);
        ClusterComparison.Print(side.Name, result);
        return result;
    }

    /// <summary>Of two runs as if they were one.</summary>
    private sealed record Cost(double CpuMicroseconds, double OperationsPerSecond)
    {
        public static Cost Of(LoadResult one, LoadResult two)
        {
            double operations = one.Operations + two.Operations;
            double cpu = (one.Operations * one.CpuMicroseconds) + (two.Operations * two.CpuMicroseconds);
            double duration = (one.Operations / one.OperationsPerSecond) + (two.Operations / two.OperationsPerSecond);
            return new Cost(cpu / operations, operations / duration);
        }
    }
}
