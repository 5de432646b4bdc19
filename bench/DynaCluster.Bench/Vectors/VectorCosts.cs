using DynaCluster.Bench.Clusters;
using DynaCluster.Model;
using DynaCluster.Model.Encryption;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Vectors;

/// <summary>Measures what other features cost a search, and what vector indexes cost other requests.</summary>
internal sealed class VectorCosts(Embeddings data, int items, int pairs, TimeSpan time)
{
    private const string Table = "words";

    public async Task<bool> RunAsync()
    {
        await using VectorServer server = await StartWarmAsync();
        return await CompareEncryptionAsync(server) & await CompareScansAsync(server) & await RestartAsync(server)
            & await CompareWritesAsync(server) & await CompareTenantsAsync(server) & await ComparePutsAsync(server);
    }

    /// <summary>The codes of six times the default items do not fit into the smallest memory limit.</summary>
    public async Task<bool> CheckMemoryAsync()
    {
        await using VectorServer server = await VectorServer.StartAsync(data, "--memory", $"{MemoryShares.LimitMin}");
        await server.CreateAsync(Table);
        await server.LoadAsync(Table, 0, 6 * items);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => server.RepeatSearchesAsync(Table, pairs * time)));
        double codes = await server.MetricAsync("dynacluster_vector_codes") / (6.0 * items * Embeddings.Dimensions);
        double ratio = (double)ProcessMeter.PeakResidentBytes(server.Id) / MemoryShares.LimitMin;
        return Footprint.Judge(
            ratio <= 1.3, $"peak memory with room for {codes:P0} of the codes: {ratio:F2} x the limit (target 1.3)");
    }

    private async Task<VectorServer> StartWarmAsync(params string[] options)
    {
        VectorServer server = await VectorServer.StartAsync(data, options);
        await server.CreateAsync(Table);
        await server.LoadAsync(Table, 0, items);
        await server.WarmAsync(Table);
        return server;
    }

    private async Task<bool> CompareEncryptionAsync(VectorServer plain)
    {
        using TemporaryFolder folder = new();
        string key = Path.Join(folder.Path, "master.key");
        await File.WriteAllTextAsync(key, Convert.ToHexString(GcmCipher.NewKey()));
        await using VectorServer encrypted = await StartWarmAsync("--master-key", "file:" + key);
        return await CompareAsync(
            "search with encryption", 1.3, () => MedianAsync(plain), () => MedianAsync(encrypted));
    }

    private Task<bool> CompareWritesAsync(VectorServer server)
    {
        int round = 0;
        return CompareAsync("search during 100 writes per second", 1.3, () => MedianAsync(server), async () =>
        {
            Task writing = server.RepeatAsync("PutItem", Puts(server, Table, ++round), time, perSecond: 100);
            double median = await MedianAsync(server);
            await writing;
            return median;
        });
    }

    private async Task<bool> CompareTenantsAsync(VectorServer server)
    {
        foreach ((string table, int count) in new[] { ("one", VectorServer.TenantSize), ("many", items) })
        {
            await server.CreateAsync(table, VectorServer.VectorIndex("tenant", "HASH"));
            await server.LoadAsync(table, 0, count);
            await server.WarmAsync(table, VectorServer.FirstTenant);
        }

        return await CompareAsync(
            "search of one HASH value among many", 1.2, () => MedianAsync(server, "one", VectorServer.FirstTenant),
            () => MedianAsync(server, "many", VectorServer.FirstTenant));
    }

    private async Task<bool> ComparePutsAsync(VectorServer server)
    {
        await server.CreateAsync("vector", VectorServer.VectorIndex("cat", "INLINE_FILTER", "ALL"));
        await server.CreateAsync("global", VectorServer.Define("cat") + """
            ,"GlobalSecondaryIndexes":[{"IndexName":"all","KeySchema":[{"AttributeName":"cat","KeyType":"HASH"}],
            "Projection":{"ProjectionType":"ALL"}}]
            """);
        int round = 0;
        async Task<double> CpuAsync(string table)
        {
            TimeSpan before = server.Cpu;
            double[][] done = await Task.WhenAll(
                Enumerable.Range(0, 8).Select(_ => server.RepeatAsync("PutItem", Puts(server, table, ++round), time)));
            return (server.Cpu - before).TotalMilliseconds / done.Sum(static one => one.Length);
        }

        return await CompareAsync(
            "CPU of PutItem against a GSI", 1.5, () => CpuAsync("global"), () => CpuAsync("vector"));
    }

    private Task<bool> CompareScansAsync(VectorServer server)
    {
        async Task<double> TailAsync(Func<Task> load)
        {
            Task running = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => load()));
            double[] latencies = await server.RepeatAsync(
                "GetItem",
                Enumerable.Range(0, 500)
                    .Select(static key => $$$$"""{"TableName":"{{{{Table}}}}","Key":{"pk":{"N":"{{{{key}}}}"}}}"""),
                time, perSecond: 500);
            await running;
            return latencies[(int)(0.99 * latencies.Length)];
        }

        string scan = $$"""{"TableName":"{{Table}}","ProjectionExpression":"pk"}""";
        return CompareAsync(
            "p99 of GetItem during searches against Scans", 1.5,
            () => TailAsync(() => server.RepeatAsync("Scan", [scan], time)),
            () => TailAsync(() => server.RepeatSearchesAsync(Table, time)));
    }

    private async Task<bool> RestartAsync(VectorServer server)
    {
        await server.RestartAsync();
        await server.WaitUntilIdleAsync();
        TimeSpan before = server.Cpu;
        await server.WarmAsync(Table);
        double cost = (server.Cpu - before).TotalMicroseconds / items;
        return Footprint.Judge(
            cost <= 15, $"CPU of the first search and its codes after a restart: {cost:F1} µs per vector (target 15)");
    }

    /// <summary>Each key gets two vectors in turn, so every put changes an entry.</summary>
    private static IEnumerable<string> Puts(VectorServer server, string table, int round) => Enumerable.Range(0, 200)
        .Select(at => $$"""{"TableName":"{{table}}","Item":{{server.ItemOf((100 * round) + (at % 100), at)}}}""");

    private async Task<double> MedianAsync(VectorServer server, string table = Table, string condition = "")
        => (await server.TimeSearchesAsync(table, time, condition)).MedianMs;

    /// <summary>The sides take turns to go first, and return milliseconds.</summary>
    private async Task<bool> CompareAsync(string name, double target, params Func<Task<double>>[] sides)
    {
        List<double>[] figures = [[], []];
        for (int run = 0; run < 2 * pairs; run++)
        {
            int side = (run + (run / 2)) % 2;
            figures[side].Add(await sides[side]());
        }

        double ratio = ClusterComparison.Median(figures[1].Zip(figures[0], static (ours, baseline) => ours / baseline));
        double[] medians = Array.ConvertAll(figures, ClusterComparison.Median);
        return Footprint.Judge(
            ratio <= target, $"{name}: {medians[1]:F3} against {medians[0]:F3} ms, {ratio:F2} x (target {target})");
    }
}
