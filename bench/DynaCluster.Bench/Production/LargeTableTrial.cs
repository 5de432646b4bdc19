using System.Text.Json;
using DynaCluster.Bench.Backups;
using DynaCluster.Bench.Clusters;
using DynaCluster.Cli.Bench;
using DynaCluster.Model;

namespace DynaCluster.Bench.Production;

/// <summary>Compares the CPU time of GetItem with another build's, on a table ten times the size of a node's caches.
/// </summary>
internal sealed class LargeTableTrial(int pairs, int seconds)
{
    private const int ItemBytes = 1000;
    private const int BatchItems = 25;
    private const int Loaders = 9;

    /// <summary>It exceeds the throughput of the cluster, so that no run repeats its requests.</summary>
    private const int RequestsPerSecondMax = 40_000;

    private static readonly int s_items =
        (int)(10 * MemoryShares.Within(MemoryShares.LimitMin).CacheBytes / ItemBytes);

    private static readonly KeyChooser s_zipfian = new(KeyDistribution.Zipfian, s_items);

    private static readonly (string Name, Func<Random, int> Choose, double Target)[] s_loads =
    [
        ("Uniform", static random => random.Next(s_items), 0.9),
        ("Zipf", static random => (int)s_zipfian.Next(random, newest: 0), 0.6),
    ];

    public async Task<bool> RunAsync(string other)
    {
        ClusterShape shape = new("this build") { Options = ["--memory", $"{MemoryShares.LimitMin >> 20}MiB"] };
        await using ProductionCluster baseline =
            await ProductionCluster.StartAsync(shape with { Name = "the other build", Server = other });
        await FillAsync(baseline);
        await using ProductionCluster ours = await ProductionCluster.StartAsync(shape);
        await FillAsync(ours);
        bool isMet = true;
        foreach ((string name, Func<Random, int> choose, double target) in s_loads)
        {
            PairedRuns runs =
                await PairedRuns.AlternateAsync(Read(baseline, choose), Read(ours, choose), pairs, seconds);
            isMet &= Footprint.Judge(
                ClusterComparison.Median(runs.Ratios(static run => run.CpuMicroseconds)) <= target,
                $"{name} reads of {s_items} items: {runs.Costs} (target {target})");
        }

        return isMet;
    }

    private static (string, string) KeyOf(int item) => (
        FormattableString.Invariant($"large{item / OrderTable.OrdersPerCustomer:D8}"),
        FormattableString.Invariant($"order{item % OrderTable.OrdersPerCustomer}"));

    /// <summary>Also waits for the compactions and the journal, which would count as the cost of the first reads.
    /// </summary>
    private static async Task FillAsync(ProductionCluster cluster)
    {
        Console.WriteLine($"      {cluster.Target.Name}: writing {s_items} items");
        using HttpClient http = cluster.Target.Connect();
        await Parallel.ForEachAsync(
            Enumerable.Range(0, s_items).Chunk(BatchItems), new ParallelOptions { MaxDegreeOfParallelism = Loaders },
            async (batch, _) => await WriteAsync(http, cluster.Target, batch));
        await cluster.WaitUntilIdleAsync();
    }

    private static async Task WriteAsync(HttpClient http, Target target, int[] items)
    {
        IEnumerable<string> puts =
            items.Select(static item => $"{{\"PutRequest\":{{\"Item\":{OrderTable.ItemOf(KeyOf(item), item)}}}}}");
        string left = $"{{\"{OrderTable.Name}\":[{string.Join(',', puts)}]}}";
        await BackupRequests.WaitUntilAsync("a batch is written", async () =>
        {
            string response = await Dataset.SendAsync(http, target, "BatchWriteItem", $"{{\"RequestItems\":{left}}}");
            left = JsonSerializer.Deserialize<JsonElement>(response).GetProperty("UnprocessedItems").GetRawText();
            return left == "{}";
        });
    }

    /// <summary>Both builds get the same requests, and each run gets new ones.</summary>
    private static Side Read(ProductionCluster cluster, Func<Random, int> choose)
    {
        Random random = new(1);
        return new Side(cluster.Target.Name, async length =>
        {
            int count = RequestsPerSecondMax * length;
            LoadResult run = await cluster.Saturate(
                OrderOperation.GetItem,
                Enumerable.Range(0, count).Select(_ => OrderTable.GetOf(KeyOf(choose(random))))).Run(length);
            return run.Operations <= count
                ? run
                : throw new InvalidOperationException($"Requests were repeated. Raise {nameof(RequestsPerSecondMax)}.");
        });
    }
}
