using System.Diagnostics;
using System.Globalization;
using DynaCluster.Processes;

namespace DynaCluster.Bench;

/// <summary>The time to the first response, the memory when idle, and the device bytes per user byte.</summary>
internal static class Footprint
{
    private const long MiB = 1024 * 1024;

    /// <summary>Start to the first answer on a folder that exists, and resident memory after a minute of
    /// rest.</summary>
    public static async Task<bool> RestAsync(int seconds)
    {
        long begin = Stopwatch.GetTimestamp();
        await using Target ours = await Target.StartOursAsync();
        using HttpClient http = new();
        await Dataset.CallAsync(http, ours, "ListTables", "{}");
        double first = Stopwatch.GetElapsedTime(begin).TotalSeconds;
        await Task.Delay(TimeSpan.FromSeconds(seconds));
        long resident = ProcessMeter.ResidentBytes(ours.ProcessId) / 1_000_000;
        return Judge(first <= 0.6, $"first response after {first:F2} s (target 0.6)")
            & Judge(resident < 120, $"resident memory after {seconds} s idle: {resident} MB (target 120)");
    }

    /// <summary>Puts of 1 KiB for some time: what reaches the device for each byte that the user wrote, and how much of
    /// the log was written once more to give room back.</summary>
    public static async Task<bool> AmplifyAsync(int seconds)
    {
        const int itemBytes = 1024;
        await using Target ours = await Target.StartOursAsync();
        await Dataset.LoadAsync(ours, keys: 100, itemBytes);
        long before = ProcessMeter.WrittenBytes(ours.ProcessId);
        LoadResult load = await Wrk.RunAsync(
            ours, new Workload("put", 64, Keys: 1_000_000, itemBytes, Pool: 50_000), seconds);
        long written = ProcessMeter.WrittenBytes(ours.ProcessId) - before;
        double factor = (double)written / (load.Operations * itemBytes);
        double log = await ours.MetricAsync("dynacluster_log_written");
        double moved = await ours.MetricAsync("dynacluster_log_moved");
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"      {load.Operations} puts of 1 KiB in {seconds} s, {load.OperationsPerSecond:F0} ops/s, "
            + $"{written / MiB} MiB to the device, {log / MiB:F0} MiB of log, "
            + $"{moved / MiB:F0} MiB of it rewritten, "
            + $"data directory {ProcessMeter.FolderBytes(ours.Folder) / MiB} MiB"));
        return Judge(factor <= 6, $"device bytes per user byte {factor:F2} (target 6)")
            & Judge(moved <= 0.1 * log, $"share of log bytes rewritten {moved / log:P1} (target 10 %)");
    }

    public static bool Judge(bool met, FormattableString what)
    {
        Console.WriteLine($"{(met ? "pass" : "FAIL")}  {FormattableString.Invariant(what)}");
        return met;
    }
}
