using System.Globalization;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Clusters;

/// <summary>This build's cluster beside another build's, run turn about: what a change costs or saves. Judged is the
/// servers' CPU for each operation; throughput follows whatever else the machine does.</summary>
/// <param name="other">The other build's server; null: this build alone, and no verdict.</param>
internal sealed class BuildComparison(string? other, int groups, int pairs, int seconds)
{
    private const int Keys = 20_000;
    private const int ItemBytes = 1024;
    private const int Connections = 64;

    private const int WarmRunsMin = 5;
    private const int WarmRunsMax = 15;

    /// <summary>A run that costs less than this many times the one before it is still warming up.</summary>
    private const double Steady = 0.93;

    /// <summary>The runtime compiles hot code anew in the background, and a machine under full load leaves it no time:
    /// without pauses the build that was started last looked twice as dear as itself.</summary>
    private static readonly TimeSpan s_compilation = TimeSpan.FromSeconds(2);

    /// <param name="workloads">Of put, get, strong-get (both at the leader), forward (strong, at another node), query
    /// (ten items) and scan (a hundred), both eventual at any node, and transact (two puts, at their leader).</param>
    /// <param name="bar">How many times the other's CPU for an operation this build may take.</param>
    /// <returns>Whether the median of every workload is within the bar.</returns>
    public async Task<bool> RunAsync(IReadOnlyCollection<string> workloads, double bar)
    {
        List<LoadedTrio> trios = [];
        List<string> missed = [];
        using TemporaryFolder folder = new();
        try
        {
            foreach (string? build in other is null ? [null] : new[] { other, null })
            {
                trios.Add(await LoadedTrio.StartAsync(groups, build));
                await (workloads.Contains("query")
                    ? Dataset.LoadAsync(trios[^1].Target, Keys, ItemBytes)
                    : Dataset.LoadItemsAsync(trios[^1].Target, Keys, ItemBytes));
                Console.WriteLine($"processes {string.Join(' ', trios[^1].Target.Processes)}");
            }

            foreach (string workload in workloads)
            {
                List<Side> sides = [];
                foreach (LoadedTrio trio in trios)
                {
                    string build = trio == trios[^1] ? "this" : "other";
                    sides.Add(await SideAsync(trio, build, workload, folder));
                }

                if (!await CompareAsync(workload, sides, bar))
                {
                    missed.Add(workload);
                }
            }
        }
        finally
        {
            foreach (LoadedTrio trio in trios)
            {
                await trio.DisposeAsync();
            }
        }

        if (other is not null)
        {
            string limit = string.Create(CultureInfo.InvariantCulture, $"{bar} x the other build's CPU");
            Console.WriteLine(missed.Count == 0
                ? $"pass  all: no workload takes more than {limit}"
                : $"FAIL  all: more than {limit} for {string.Join(", ", missed)}");
        }

        return missed.Count == 0;
    }

    private static async Task<Side> SideAsync(LoadedTrio trio, string build, string workload, TemporaryFolder folder)
    {
        Workload load = new(workload == "forward" ? "strong-get" : workload, Connections, Keys, ItemBytes);
        if (workload is "get" or "strong-get" or "forward" or "transact")
        {
            int[][] led = await trio.LedKeysAsync(Keys);
            int[][] keys = workload == "forward"
                ? [.. led.Select(own => led.Where(k => k != own).SelectMany(static k => k).ToArray())]
                : led;
            load = load with
            {
                KeyFiles = await ClusterComparison.WriteKeysAsync(folder.Path, build + workload, keys),
            };
        }

        return new Side($"{workload}, {build}", s => Wrk.RunAsync(trio.Target, load, s));
    }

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
        bool isMet = sides.Count == 1 || ClusterComparison.Median(cpu) <= bar;
        string verdict = sides.Count == 1 ? "    " : isMet ? "pass" : "FAIL";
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
