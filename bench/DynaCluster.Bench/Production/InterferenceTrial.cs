using DynaCluster.Bench.Clusters;
using DynaCluster.Bench.Disk;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Production;

/// <summary>
/// Compares the p99 latency of cached GetItem requests in two builds, while wrk keeps the same node busy with work that
/// could hold them up. Each build runs as one node with signatures, TLS, encryption and more data than its cache holds.
/// </summary>
internal sealed class InterferenceTrial(int pairs, int seconds) : IAsyncDisposable
{
    private const int Items = 120_000;
    private const int ItemBytes = 1024;
    private const int CachedKeys = 100;
    private const int Rate = 500;
    private const double RatioMax = 1;

    private readonly SlowDisk _disk = new();
    private readonly List<ServerProcess> _servers = [];

    public async Task<bool> RunAsync(RunFolder folder, string other)
    {
        ClusterSecrets secrets = new(folder);
        string[] options = ["--disk-reserve", "0", "--memory", "512MiB", .. secrets.CreateFiles()];
        Target theirs = await StartAsync("the other build", other, folder.At("other"), options, secrets);
        Target ours = await StartAsync("this build", ServerBinary.Path, folder.At("ours"), options, secrets);

        async Task<bool> CompareAsync(string name, int connections, IEnumerable<string> requests)
        {
            Workload load = new(name, connections) { RequestFile = folder.At("requests") };
            await File.WriteAllTextAsync(load.RequestFile, string.Concat(requests));
            PairedRuns runs =
                await PairedRuns.AlternateAsync(ReadBeside(theirs, load), ReadBeside(ours, load), pairs, seconds);
            Console.WriteLine($"      {runs.Describe(name, "per second", static run => run.OperationsPerSecond)}");
            return Footprint.Judge(
                ClusterComparison.Median(runs.Ratios(static run => run.P99Milliseconds)) <= RatioMax,
                $"beside them: {runs.Describe("p99", "ms", static run => run.P99Milliseconds)} (target {RatioMax})");
        }

        string Get(int key) => Wrk.SignedRequest(secrets.Key, "GetItem", GetItemBody(key));
        string closing = Get(0).Replace("\r\n\r\n", "\r\nConnection: close\r\n\r\n", StringComparison.Ordinal);
        IEnumerable<string> uncached = Enumerable.Range(0, Items).Shuffle().Take(Items / 3).Select(Get);
        return await CompareAsync("new TLS connections", connections: 16, [closing])
            & await _disk.WhileSlowAsync(ours, () => CompareAsync("reads from a slow disk", connections: 64, uncached))
            & Footprint.Judge(_disk.PoolReads >= pairs * seconds * Rate, $"{_disk.PoolReads} reads were delayed")
            & await CompareAsync(
                "batches of 2.5 MB", connections: 4, [Wrk.SignedRequest(secrets.Key, "BatchWriteItem", BatchBody())]);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ServerProcess server in _servers)
        {
            await server.DisposeAsync();
        }

        _disk.Dispose();
    }

    private static string GetItemBody(int key)
        => $$"""{"TableName":"items","Key":{"pk":{"S":"{{Dataset.Key(key)}}"} } }""";

    private static string BatchBody()
    {
        string text = new('x', 100_000);
        IEnumerable<string> puts = Enumerable.Range(Items, 25).Select(
            key => $$"""{"PutRequest":{"Item":{"pk":{"S":"{{Dataset.Key(key)}}"},"text":{"S":"{{text}}"} } } }""");
        return $$"""{"RequestItems":{"items":[{{string.Join(',', puts)}}]} }""";
    }

    /// <summary>A run has the latency of the reads, and the rate of wrk, which sends as much as the build takes.
    /// </summary>
    private static Side ReadBeside(Target target, Workload load) => new(target.Name, async length =>
    {
        using HttpClient http = target.Connect();
        Task GetAsync(int request) => Dataset.CallAsync(http, target, "GetItem", GetItemBody(request % CachedKeys));
        await Task.WhenAll(Enumerable.Range(0, CachedKeys).Select(GetAsync)); // opens connections and fills the cache
        Task<LoadResult> busy = Wrk.RunAsync(target, load, length);
        LoadResult reads = await new RatedLoad(() => target.Cpu, GetAsync).RunAsync(Rate, length);
        return reads with { OperationsPerSecond = (await busy).OperationsPerSecond };
    });

    private async Task<Target> StartAsync(
        string name, string program, string folder, string[] options, ClusterSecrets secrets)
    {
        ServerProcess server = await ServerProcess.StartAsync(folder, options, _disk.Prefix, program);
        _servers.Add(server);
        Target target = new(name, [server.Endpoint], [server.Id], static () => default)
        {
            Key = secrets.Key,
            AuthorityFile = secrets.AuthorityFile,
        };
        await Dataset.LoadItemsAsync(target, Items, ItemBytes);
        return target;
    }
}
