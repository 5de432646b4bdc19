namespace DynaCluster.Bench.Disk;

/// <summary>YCSB's core workloads A to F on the slow disk, with ten times as much data as memory.</summary>
/// <param name="graph">The file that the plot is written to.</param>
internal sealed class YcsbWorkloads(int seconds, long items, string graph)
{
    private const long MemoryBytes = 2_000_000_000;
    private const double ResidentMax = 1.15;
    private const double Skew = 0.99;

    /// <summary>The open-loop rates, as shares of the peak throughput.</summary>
    private static readonly double[] s_loads = [0.2, 0.4, 0.6, 0.8];

    private long _inserts;

    public async Task<bool> RunAsync()
    {
        using SlowDisk disk = new();
        await using Target ours = await Target.StartOursAsync(disk.Prefix, ["--memory", $"{MemoryBytes}"]);
        await UserTable.FillAsync(ours, items);
        List<LatencyCurve> curves = [];
        await LoadGenerator.RunAsync(
            ours, new(random => (UserOperation.Get, Zipfian(random, items))) { Seconds = 8 * seconds });
        foreach ((string name, Func<Random, (UserOperation, long)> next) in Workloads())
        {
            curves.Add(await disk.WhileSlowAsync(ours, () => MeasureAsync(ours, name, new LoadPlan(next))));
        }

        await File.WriteAllTextAsync(graph, LatencyGraph.Draw(curves));
        double resident = (double)ProcessMeter.PeakResidentBytes(ours.ProcessId) / MemoryBytes;
        Console.WriteLine(
            $"      no request failed; the data directory has {ProcessMeter.FolderBytes(ours.Folder) / 1e9:F1} GB");
        return disk.Judge(ours) & Footprint.Judge(
            resident <= ResidentMax, $"peak resident memory: {resident:F2} x --memory (target {ResidentMax})");
    }

    private (string Name, Func<Random, (UserOperation, long)> Next)[] Workloads()
    {
        Func<Random, (UserOperation, long)> Mix(double share, UserOperation first, UserOperation second)
            => random => (random.NextDouble() < share ? first : second) is var operation and not UserOperation.Put
                ? (operation, Zipfian(random, items))
                : (UserOperation.Put, items + _inserts++);

        // The newest thousand inserts are not read, because they may still be in flight.
        (UserOperation, long) Latest(Random random) => random.NextDouble() < 0.95
            ? (UserOperation.Get, Math.Max(0, items + _inserts - 1000 - Zipfian(random, items)))
            : (UserOperation.Put, items + _inserts++);

        return
        [
            ("A: 50% updates", Mix(0.5, UserOperation.Get, UserOperation.Update)),
            ("B: 5% updates", Mix(0.95, UserOperation.Get, UserOperation.Update)),
            ("C: reads only", Mix(1, UserOperation.Get, UserOperation.Get)),
            ("D: read latest", Latest),
            ("E: short scans", Mix(0.95, UserOperation.Scan, UserOperation.Put)),
            ("F: read-modify-write", Mix(0.5, UserOperation.Get, UserOperation.ReadModifyWrite)),
        ];
    }

    /// <summary>A rank from the continuous approximation of Zipf's law. Hashing scatters the ranks over the files.
    /// </summary>
    public static long Zipfian(Random random, long items) => Math.Min(
        items - 1,
        (long)Math.Pow(1 + (random.NextDouble() * (Math.Pow(items + 1, 1 - Skew) - 1)), 1 / (1 - Skew)) - 1);

    private async Task<LatencyCurve> MeasureAsync(Target ours, string name, LoadPlan plan)
    {
        double peak = (await LoadGenerator.RunAsync(ours, plan with { Seconds = 2 * seconds })).PerSecond;
        List<LoadReport> points = [];
        foreach (double load in s_loads)
        {
            points.Add(await LoadGenerator.RunAsync(
                ours, plan with { Rate = load * peak, Seconds = seconds, Connections = 128 }));
        }

        Console.WriteLine($"      {name}: peak {peak:F0}/s; p50/p99 in ms " + string.Join(
            ", ", points.Select(static point => $"{point.P50:F1}/{point.P99:F1} at {point.PerSecond:F0}/s")));
        return new LatencyCurve(name, points);
    }
}
