using System.Diagnostics;
using DynaCluster.Bench.Capacity;
using DynaCluster.Bench.Clusters;
using DynaCluster.Model;
using DynaCluster.Model.Keys;
using DynaCluster.Processes;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Bench.Caching;

/// <summary>Compares routers with and without a cache in front of one storage node, by the CPU time of both processes.
/// </summary>
internal static class CacheCost
{
    private const int ItemBytes = 1024;
    private const int Connections = 64;
    private const int Partitions = 20;
    private const int PartitionItems = 500;
    private const long LargeCacheBytes = 128 * 1024 * 1024;

    public static async Task<bool> RunAsync(int keys, int pairs, int seconds)
        => await CompareRoutersAsync(keys, pairs, seconds)
            & await WatchCost.RunAsync(new(pairs, seconds), new("put", Connections, keys, ItemBytes));

    private static async Task<bool> CompareRoutersAsync(int keys, int pairs, int seconds)
    {
        using TemporaryFolder folder = new();
        int port = FreePorts.Take(), dax = FreePorts.Take();
        await using Target storage = await Target.StartOursAsync("--node-port", $"{port}");
        string[] router = ["--roles", "router", "--join", $"127.0.0.1:{port}"];
        await Dataset.LoadItemsAsync(storage, keys, ItemBytes);
        await using Target plain = await Target.StartOursAsync(router),
            large = await Target.StartOursAsync([.. router, "--cache", $"{LargeCacheBytes}", "--dax-port", $"{dax}"]),
            small = await Target.StartOursAsync([.. router, "--cache", $"{Limits.CacheBytesMin}"]);
        Workload hot = new("get", Connections, keys, ItemBytes), cold = hot with { Pool = keys };
        Workload query = hot with
        {
            Connections = 16, // more would overload the storage node, which then throttles
            RequestFile = await LoadPartitionsAsync(storage, folder.Path),
        };
        CpuComparison comparison = new(pairs, seconds);
        Task<bool> CompareAsync(string name, Target cached, Workload load, double bar) => comparison.CompareAsync(
            name,
            [.. new[] { plain, cached }.Select(one => new Side(
                $"{name}, {(one == plain ? "no cache" : "cache")}", time
                    => Wrk.RunAsync(With(one, storage), load, time)))],
            bar);
        DaxReads reads = new(With(large, storage), dax, hot);
        return await CompareAsync("GetItem hit", large, hot, 0.6) & await CompareAsync("Query hit", large, query, 0.25)
            & await CompareAsync("GetItem miss", small, cold, 1.1)
            & await comparison.CompareAsync(
                "DAX hit", [new Side("HTTP", reads.OverHttpAsync), new Side("DAX", reads.OverDaxAsync)], 0.7)
            & await CacheInvalidation.JudgeLagAsync(storage, large, 3 * seconds)
            & CacheInvalidation.JudgeHits(storage, large, 3 * seconds)
            & JudgeTags((await Wrk.RunAsync(storage, hot with { Name = "put" }, seconds)).CpuMicroseconds)
            & await JudgeMemoryAsync(plain, large, cold with { Pool = 4 * keys }, (folder.Path, 5 * seconds));
    }

    private static Target With(Target router, Target storage)
        => new(router.Name, router.Endpoints, [router.ProcessId, storage.ProcessId], static () => default);

    /// <summary>While nothing watches, a put only adds its tags to the replica's ring.</summary>
    private static bool JudgeTags(double putMicroseconds)
    {
        const int calls = 5_000_000;
        (RecentTags ring, byte[] key) = (new(0, PartitionState.RecentTagsMax), new byte[32]);
        long begun = Stopwatch.GetTimestamp();
        for (int index = 1; index <= calls; index++)
        {
            BitConverter.TryWriteBytes(key.AsSpan(4), index);
            ring.Add(index, ChangeTags.Of(key));
            ring.Cover(index);
        }

        double own = Stopwatch.GetElapsedTime(begun).TotalMicroseconds / calls, ratio = 1 + (own / putMicroseconds);
        return Footprint.Judge(
            ratio <= 1.02, $"tags: {own:F3} µs of a PutItem's {putMicroseconds:F0} µs, {ratio:F3} x (target 1.02)");
    }

    /// <summary>Each key is read with many projections, so the entries are several times the cache.</summary>
    private static async Task<bool> JudgeMemoryAsync(
        Target plain, Target cached, Workload load, (string Folder, int Seconds) run)
    {
        string fields = string.Join(',', Enumerable.Range(0, 10).Select(static field => $"field{field}"));
        load = load with
        {
            RequestFile = await WriteAsync(run.Folder, "projections", Enumerable.Range(0, load.Pool).Select(at
                => HttpConnection.Request("GetItem", $$"""
                    {"TableName":"items","Key":{"pk":{"S":"{{Dataset.Key(at % load.Keys)}}"} },
                     "ProjectionExpression":"{{fields}},absent{{at / load.Keys}}"}
                    """))),
        };
        await Wrk.RunAsync(plain, load, run.Seconds);
        await Wrk.RunAsync(cached, load, 4 * run.Seconds);
        double growth =
            ProcessMeter.PeakResidentBytes(cached.ProcessId) - ProcessMeter.PeakResidentBytes(plain.ProcessId);
        double full = await cached.MetricAsync("dynacluster_read_cache_size") / LargeCacheBytes;
        return Footprint.Judge(
            growth <= 1.5 * LargeCacheBytes,
            $"memory: grows by {growth / LargeCacheBytes:F2} x the cache, which is {full:P0} full (target 1.5)");
    }

    /// <returns>A file of Queries that each keep 10 of 500 items.</returns>
    private static async Task<string> LoadPartitionsAsync(Target storage, string folder)
    {
        using HttpClient http = storage.Connect();
        await Dataset.CallAsync(http, storage, "CreateTable", Dataset.Table("pages", sorted: true));
        foreach (int[] batch in Enumerable.Range(0, Partitions * PartitionItems).Chunk(25))
        {
            IEnumerable<string> puts = batch.Select(static at => $$"""
                {"PutRequest":{"Item":{"pk":{"S":"{{at / PartitionItems}}"},"sk":{"N":"{{at}}"},
                 "kind":{"N":"{{at % 50}}"},"v":{"S":"{{new string('v', ItemBytes)}}"} } } }
                """);
            await Dataset.CallAsync(
                http, storage, "BatchWriteItem", $$"""{"RequestItems":{"pages":[{{string.Join(',', puts)}}]} }""");
        }

        return await WriteAsync(folder, "queries", Enumerable.Range(0, Partitions).Select(static at
            => HttpConnection.Request("Query", $$"""
                {"TableName":"pages","KeyConditionExpression":"pk = :p","FilterExpression":"kind = :k",
                 "ExpressionAttributeValues":{":p":{"S":"{{at}}"},":k":{"N":"7"} } }
                """)));
    }

    private static async Task<string> WriteAsync(string folder, string name, IEnumerable<byte[]> requests)
    {
        string path = Path.Combine(folder, name);
        await File.WriteAllBytesAsync(path, [.. requests.SelectMany(static request => request.Append((byte)0))]);
        return path;
    }
}
