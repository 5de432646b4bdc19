using DynaCluster.Bench.Clusters;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Caching;

/// <summary>Compares a storage node's CPU time per PutItem with eight watching routers and with none.</summary>
internal static class WatchCost
{
    private const int Routers = 8;

    public static async Task<bool> RunAsync(CpuComparison comparison, Workload puts)
    {
        int port = FreePorts.Take();
        await using Target alone = await Target.StartOursAsync(),
            watched = await Target.StartOursAsync("--node-port", $"{port}");
        await Dataset.LoadItemsAsync(alone, puts.Keys, puts.ItemBytes);
        await Dataset.LoadItemsAsync(watched, puts.Keys, puts.ItemBytes);
        List<Target> routers = [];
        try
        {
            while (routers.Count < Routers)
            {
                routers.Add(
                    await Target.StartOursAsync("--roles", "router", "--join", $"127.0.0.1:{port}", "--cache", "8MiB"));
            }

            return await comparison.CompareAsync(
                $"PutItem with {Routers} watching routers",
                [
                    new Side("not watched", seconds => Wrk.RunAsync(alone, puts, seconds)),
                    new Side("watched", async seconds =>
                    {
                        await Task.WhenAll(routers.Select(KeepWatchingAsync));
                        return await Wrk.RunAsync(watched, puts, seconds);
                    }),
                ],
                1.1);
        }
        finally
        {
            await Task.WhenAll(routers.Select(static router => router.DisposeAsync().AsTask()));
        }
    }

    /// <summary>A router watches the groups that it has read in the last minute.</summary>
    private static async Task KeepWatchingAsync(Target router)
    {
        using HttpClient http = router.Connect();
        string keys = string.Join(',', Enumerable.Range(0, 100).Select(static at => $$"""{"pk":{"S":"{{at}}"} }"""));
        await Dataset.CallAsync(http, router, "BatchGetItem", $$"""{"RequestItems":{"items":{"Keys":[{{keys}}]} } }""");
    }
}
