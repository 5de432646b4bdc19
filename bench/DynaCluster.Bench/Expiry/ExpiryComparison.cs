using System.Diagnostics;
using System.Globalization;
using DynaCluster.Bench.Disk;
using DynaCluster.Cli.Bench;

namespace DynaCluster.Bench.Expiry;

/// <summary>
/// Items that expire together leave, and what requests on the same table feel of it: the same load before, during and
/// after. The level is the higher one of before and after.
/// </summary>
internal sealed class ExpiryComparison(int items, int seconds, int groups)
{
    private const int ItemBytes = 300;
    private const int WarmUpItems = 4_000;
    private const double SecondsMax = 60;
    private const double FactorMax = 3;
    private const string Deleted = "dynacluster_time_to_live_deleted_items";

    public async Task<bool> RunAsync()
    {
        await using Target ours = await Target.StartOursAsync(
            "--groups", groups.ToString(CultureInfo.InvariantCulture), "--ttl-sweep-interval", "1");
        using HttpClient http = new();
        LoadTable table = new(ours.ForLoad(), new TableLayout("items", WarmUpItems, ItemBytes));
        await table.CreateAsync(CancellationToken.None);
        await table.FillAsync(null, CancellationToken.None);
        await Dataset.CallAsync(
            http, ours, "UpdateTimeToLive",
            """{"TableName":"items","TimeToLiveSpecification":{"Enabled":true,"AttributeName":"expires"}}""");
        LoadStep load = UserTable.Foreground(TimeSpan.FromSeconds(seconds));
        await table.MeasureAsync(load); // until what it needs is compiled
        double rate = await LoadExpiringAsync(ours, WarmUpItems, DateTimeOffset.UnixEpoch.AddDays(365_000));
        TimeSpan needed = TimeSpan.FromSeconds((1.5 * items / rate) + seconds + 5);
        DateTimeOffset due = DateTimeOffset.FromUnixTimeSeconds((DateTimeOffset.UtcNow + needed).ToUnixTimeSeconds());
        double loaded = await LoadExpiringAsync(ours, items, due);
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"      {items} items of {ItemBytes} bytes, written at {loaded:F0} items/s, {groups} groups"));
        await WaitUntilAsync(due - TimeSpan.FromSeconds(seconds + 1));
        StepResult level = await table.MeasureAsync(load);
        await WaitUntilAsync(due);
        (StepResult during, double took) = await ExpireAsync(ours, table);
        StepResult after = await table.MeasureAsync(load);
        return Judge(level, during, after, took);
    }

    private static bool Judge(StepResult before, StepResult during, StepResult after, double took)
    {
        Show("before", before);
        Show("during expiry", during);
        Show("after", after);
        double level = Math.Max(before.Latency.P99, after.Latency.P99);
        double factor = during.Latency.P99 / level;
        return Footprint.Judge(took <= SecondsMax, $"all items expired in {took:F1} s (target {SecondsMax:F0})")
            & Footprint.Judge(factor <= FactorMax, $"request p99 {factor:F2} x the baseline (target {FactorMax:F0})");
    }

    private static void Show(string phase, StepResult load) => Console.WriteLine(string.Create(
        CultureInfo.InvariantCulture,
        $"      {phase,-18} {load.Succeeded,8} requests, p50 {load.Latency.P50:F2} ms, "
        + $"p99 {load.Latency.P99:F2} ms"));

    private static async Task WaitUntilAsync(DateTimeOffset moment)
    {
        TimeSpan left = moment - DateTimeOffset.UtcNow;
        if (left < TimeSpan.Zero)
        {
            throw new InvalidOperationException("Writing the items took longer than estimated. Run it again.");
        }

        await Task.Delay(left);
    }

    /// <returns>What requests took, and after how many seconds the last item was gone.</returns>
    private async Task<(StepResult Load, double Seconds)> ExpireAsync(Target ours, LoadTable table)
    {
        long begun = Stopwatch.GetTimestamp();
        using CancellationTokenSource over = new();
        Task<StepResult> running =
            table.MeasureAsync(UserTable.Foreground(TimeSpan.FromSeconds(3 * SecondsMax)) with { Until = over.Token });
        double elapsed = 0;
        while (await ours.MetricAsync(Deleted) < items && elapsed < 2 * SecondsMax)
        {
            await Task.Delay(200);
            elapsed = Stopwatch.GetElapsedTime(begun).TotalSeconds;
        }

        await over.CancelAsync();
        return (await running, elapsed);
    }

    /// <returns>Items a second.</returns>
    private static async Task<double> LoadExpiringAsync(Target ours, int count, DateTimeOffset due)
    {
        long begun = Stopwatch.GetTimestamp();
        await Dataset.PutExpiringAsync(ours, count, ItemBytes, due.ToUnixTimeSeconds());
        return count / Stopwatch.GetElapsedTime(begun).TotalSeconds;
    }
}
