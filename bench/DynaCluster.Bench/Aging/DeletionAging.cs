using System.Diagnostics;
using System.Text.Json;
using DynaCluster.Bench.Backups;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Aging;

/// <summary>Measures what remains of a table's deleted items while another table is written.</summary>
internal static class DeletionAging
{
    private const int OtherItems = 1000;
    private const int OtherBatchesPerSecond = 20;
    private const int ScansPerSecond = 50;
    private const double ScanRatioMax = 3;
    private const double SpaceRatioMax = 0.1;

    private static readonly TimeSpan s_spaceWait = TimeSpan.FromMinutes(10);

    /// <summary>Compares a Scan of a table of which 99% has expired with one of a new table with the rest.</summary>
    public static Task<bool> ScanAsync(int items, TimeSpan length) => BesideWritesAsync(async cluster =>
    {
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        await cluster.CreateAsync("old", isIndexed: false);
        await cluster.CreateAsync("new", isIndexed: false);
        int[] kept = [.. Enumerable.Range(0, items).Where(static n => n % 100 == 0)];
        await cluster.WriteAsync("new", kept.Select(static n => AgingCluster.Put($"{n}", 0, 100)));
        await cluster.WriteAsync(
            "old", Enumerable.Range(0, items).Select(n => AgingCluster.Put($"{n}", 0, 100, n % 100 == 0 ? 0 : now)));
        await cluster.CallAsync("UpdateTimeToLive", new
        {
            TableName = "old",
            TimeToLiveSpecification = new { Enabled = true, AttributeName = "expires" },
        });
        await BackupRequests.WaitUntilAsync("the items have expired", async () =>
            (await cluster.CallAsync("DescribeTable", new { TableName = "old" }))
                .GetProperty("Table").GetProperty("ItemCount").GetInt64() == kept.Length);

        async Task<double> CostAsync(string table)
        {
            TimeSpan writes = (await cluster.MeasureAsync(3 * length, 0, static _ => Task.CompletedTask)).Cpu;
            (TimeSpan cpu, long calls) =
                await cluster.MeasureAsync(3 * length, ScansPerSecond, _ => ScanAsync(cluster, table));
            return (cpu - writes).TotalMilliseconds / calls;
        }

        (double old, double young) = (await CostAsync("old"), await CostAsync("new"));
        Console.WriteLine($"      {old:F2} ms per Scan, and {young:F2} ms in the new table");
        return Footprint.Judge(
            old / young is > 0 and <= ScanRatioMax,
            $"Scan after 99% of {items} items have expired: {old / young:F2} (target {ScanRatioMax})");
    });

    /// <summary>Compares the stores' files after all items of an indexed table were deleted with those before.
    /// </summary>
    public static Task<bool> SpaceAsync(int items) => BesideWritesAsync(async cluster =>
    {
        long StoredBytes() => Directory.GetFiles(
                Path.Combine(cluster.Nodes.Places[0].Data, "groups"), "*.sst", SearchOption.AllDirectories)
            .Select(static file => new FileInfo(file)).Sum(static file => file.Exists ? file.Length : 0);
        await cluster.CreateAsync("old", isIndexed: true);
        await cluster.WriteAsync("old", Enumerable.Range(0, items).Select(n => AgingCluster.Put($"{n}", 0, 1000)));
        long before = StoredBytes();
        await cluster.WriteAsync("old", Enumerable.Range(0, items).Select(static n => AgingCluster.Delete($"{n}", 0)));
        long begun = Stopwatch.GetTimestamp();
        await BackupRequests.WaitUntilAsync("the space is free", () => Task.FromResult(
            StoredBytes() <= SpaceRatioMax * before || Stopwatch.GetElapsedTime(begun) >= s_spaceWait));
        (double ratio, double seconds) = ((double)StoredBytes() / before, Stopwatch.GetElapsedTime(begun).TotalSeconds);
        return Footprint.Judge(
            ratio <= SpaceRatioMax,
            $"of {before >> 20} MiB, {ratio:F3} are left {seconds:F0} s after the deletions (target {SpaceRatioMax})");
    });

    private static async Task ScanAsync(AgingCluster cluster, string table)
    {
        JsonElement? start = null;
        do
        {
            JsonElement page = await cluster.CallAsync("Scan", new { TableName = table, ExclusiveStartKey = start });
            start = page.TryGetProperty("LastEvaluatedKey", out JsonElement last) ? last : null;
        }
        while (start is not null);
    }

    private static async Task<bool> BesideWritesAsync(Func<AgingCluster, Task<bool>> trial)
    {
        await using AgingCluster cluster = await AgingCluster.StartAsync(await RunFolder.CreateAsync(), 1, groups: 4);
        await cluster.CreateAsync("other", isIndexed: false);
        using CancellationTokenSource stop = new();
        Task load = AgingCluster.RepeatAsync(
            OtherBatchesPerSecond,
            batch => cluster.WriteAsync("other", Enumerable.Range(0, AgingCluster.BatchSize).Select(
                n => AgingCluster.Put($"{((batch * AgingCluster.BatchSize) + n) % OtherItems}", 0, 100))),
            stop.Token);
        bool met = await trial(cluster);
        await stop.CancelAsync();
        await load;
        return met;
    }
}
