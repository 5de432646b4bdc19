using System.Collections.Concurrent;
using System.Diagnostics;
using DynaCluster.Bench.Logs;
using DynaCluster.Chaos.Clusters;
using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Elasticity;

/// <summary>Records throughput and latency while three nodes with one data group become six nodes with seven. Each
/// client alternates PutItem and GetItem, 100 times a second at most, because balancing does not copy large groups to a
/// saturated machine.</summary>
internal sealed class GrowthTrial(int items, int clients, int seconds)
{
    private readonly ConcurrentDictionary<int, LatencyHistogram> _bySecond = new();
    private readonly List<(string Name, double From)> _phases = [];
    private readonly Stopwatch _clock = new();
    private int _failures;

    public async Task<bool> RunAsync(string graph)
    {
        await using RunFolder folder = await RunFolder.CreateAsync();
        await using GrowingCluster cluster = new(folder);
        await cluster.StartAsync();
        await cluster.FillAsync(items);
        await using DynaClient client = cluster.Connect();
        _clock.Start();
        Task growing = GrowAsync(cluster);
        await Task.WhenAll([growing, .. Enumerable.Range(0, clients).Select(_ => CallAsync(client, growing))]);

        LatencyHistogram[] series =
            [.. Enumerable.Range(0, (int)_clock.Elapsed.TotalSeconds).Select(HistogramOf)];
        foreach (IGrouping<string, LatencyHistogram> phase in series.Index().GroupBy(
            one => _phases.Last(phase => phase.From <= one.Index + 0.5).Name, static one => one.Item))
        {
            double[] p99 = [.. phase.Select(static one => one.Percentile(0.99) / 1000).Order()];
            Console.WriteLine($"      {phase.Key}: {p99.Length} s, {phase.Average(static one => one.Count):N0} "
                + $"requests/s; p99 of the median second {p99[p99.Length / 2]:F1} ms, of the worst {p99[^1]:F1} ms");
        }

        new FileInfo(graph).Directory?.Create();
        await File.WriteAllTextAsync(graph, GrowthGraph.Draw(series, _phases));
        return Footprint.Judge(_failures == 0, $"{_failures} requests failed (target 0); the plot is {graph}");
    }

    private async Task GrowAsync(GrowingCluster cluster)
    {
        _phases.Add(("before", 0));
        await Task.Delay(TimeSpan.FromSeconds(seconds));
        _phases.Add(("splits", _clock.Elapsed.TotalSeconds));
        await cluster.Operator.SplitIntoAsync(7);
        await cluster.Operator.UntilSteadyAsync(GrowingCluster.Zones);
        _phases.Add(("moves", _clock.Elapsed.TotalSeconds));
        await cluster.StartAsync(first: GrowingCluster.Zones);
        await cluster.Operator.UntilAsync("every node has its share", static status =>
            ClusterOperator.IsSteady(status, GrowingCluster.Zones)
            && status.Nodes.All(node => ClusterOperator.ReplicasOn(status, node.Definition.Id) >= 3));
        _phases.Add(("after", _clock.Elapsed.TotalSeconds));
        await Task.Delay(TimeSpan.FromSeconds(seconds));
    }

    private async Task CallAsync(DynaClient client, Task until)
    {
        using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(10));
        for (bool writes = true; !until.IsCompleted; writes = !writes)
        {
            await pace.WaitForNextTickAsync();
            (int key, TimeSpan begun) = (Random.Shared.Next(items), _clock.Elapsed);
            try
            {
                await (writes
                    ? client.PutAsync(GrowingCluster.Table, GrowingCluster.ItemOf(key))
                    : client.GetAsync(GrowingCluster.Table, new() { ["pk"] = $"{key}" }));
                HistogramOf((int)_clock.Elapsed.TotalSeconds).Note(_clock.Elapsed - begun);
            }
            catch (DynaException failure)
            {
                Interlocked.Increment(ref _failures);
                Console.WriteLine($"      at {begun.TotalSeconds:F1} s: {failure.Message}");
            }
        }
    }

    private LatencyHistogram HistogramOf(int second) => _bySecond.GetOrAdd(second, static _ => new());
}
