using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using DynaCluster.Bench.Clusters;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Production;

/// <summary>Measures what one fixed load costs the busiest node of ever larger clusters. The clusters run one
/// after the other.</summary>
/// <param name="rate">Requests per second.</param>
internal sealed partial class ScaleTrial(int rate, int pairs, int seconds)
{
    private const int Groups = 12;

    /// <summary>The most CPU time above idle, as a share of that in the smallest cluster.</summary>
    private static readonly (int Nodes, double Target)[] s_sizes = [(6, 0.65), (12, 0.4)];

    public async Task<bool> RunAsync(int nodesMax)
    {
        (double smallest, bool isMet) = await MeasureAsync(3);
        foreach ((int nodes, double target) in s_sizes.Where(size => size.Nodes <= nodesMax))
        {
            (double cores, bool hasKeptRate) = await MeasureAsync(nodes);
            isMet &= hasKeptRate & Footprint.Judge(
                cores / smallest <= target,
                $"busiest node's CPU above idle on {nodes} nodes: {cores / smallest:F2} x that on 3 (target {target})");
        }

        return isMet;
    }

    /// <returns>The use of each node per second while something runs.</returns>
    private static async Task<Use[]> WatchAsync(Target target, Func<Task> activity)
    {
        (Use[] before, long begun) = (await ReadAsync(target), Stopwatch.GetTimestamp());
        await activity();
        double length = Stopwatch.GetElapsedTime(begun).TotalSeconds;
        return [.. (await ReadAsync(target)).Zip(before, (end, start) => (end - start) / length)];
    }

    /// <summary>The bytes are those of the TCP connections that are open now.</summary>
    private static async Task<Use[]> ReadAsync(Target target)
    {
        double[] cpu = [.. target.Processes.Select(static id => ProcessMeter.Cpu(id).TotalSeconds)];
        ILookup<string, double> bytes = (await Shell.MustAsync("ss -tinpOH state established")).Split('\n').ToLookup(
            static line => Owner.Match(line).Groups[1].Value,
            static line => Bytes.Matches(line).Sum(one => double.Parse(one.Value, CultureInfo.InvariantCulture)));
        return [.. target.Processes.Zip(cpu, (id, time) => new Use(time, bytes[$"{id}"].Sum()))];
    }

    [GeneratedRegex(@"pid=(\d+)")]
    private static partial Regex Owner { get; }

    [GeneratedRegex(@"(?<=bytes_(sent|received):)\d+")]
    private static partial Regex Bytes { get; }

    /// <returns>The cores that the busiest node uses above its idle level.</returns>
    private async Task<(double Cores, bool HasKeptRate)> MeasureAsync(int nodes)
    {
        await using ProductionCluster cluster =
            await ProductionCluster.StartAsync(new ClusterShape($"{nodes} nodes") { Nodes = nodes, Groups = Groups });
        RatedLoad load = new(
            () => cluster.Target.Cpu, request => cluster.SendAsync(OrderTable.MixedOperationOf(request), request));
        await load.RunAsync(rate, seconds);
        List<(Use[] Idle, Use[] Added)> all = [];
        bool hasKeptRate = true;
        for (int pair = 0; pair < pairs; pair++)
        {
            Use[] idle = await WatchAsync(cluster.Target, () => Task.Delay(TimeSpan.FromSeconds(seconds)));
            Use[] loaded = await WatchAsync(cluster.Target, async () =>
            {
                LoadResult run = await load.RunAsync(rate, seconds);
                ClusterComparison.Print(cluster.Target.Name, run);
                hasKeptRate &= RatedLoad.HasKept(run, rate);
            });
            double busyShare = seconds / (seconds + RatedLoad.Aftermath.TotalSeconds);
            all.Add((idle, [.. loaded.Zip(idle, (with, without) => (with - without) / busyShare)]));
        }

        Use Busiest(Func<(Use[] Idle, Use[] Added), Use[]> part) => new(
            ClusterComparison.Median(all.Select(pair => part(pair).Max(static node => node.Cores))),
            ClusterComparison.Median(all.Select(pair => part(pair).Max(static node => node.Bytes))));
        Use added = Busiest(static pair => pair.Added);
        Console.WriteLine(
            $"      {nodes} nodes, busiest node: {Busiest(static pair => pair.Idle)} when idle, and {added} more");
        return (added.Cores, hasKeptRate || Footprint.Judge(false, $"{nodes} nodes have not kept {rate}/s"));
    }

    private readonly record struct Use(double Cores, double Bytes)
    {
        public static Use operator -(Use left, Use right) => new(left.Cores - right.Cores, left.Bytes - right.Bytes);

        public static Use operator /(Use use, double divisor) => new(use.Cores / divisor, use.Bytes / divisor);

        public override string ToString() => FormattableString.Invariant($"{Cores:F3} cores and {Bytes / 1e3:F0} kB/s");
    }
}
