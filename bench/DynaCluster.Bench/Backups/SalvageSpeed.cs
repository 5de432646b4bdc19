using System.Diagnostics;
using DynaCluster.Model.Flows;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Backups;

/// <summary>Compares a salvage of a killed server with a backup of the same items, and measures its memory.</summary>
internal static class SalvageSpeed
{
    private const double RatioMin = 0.5;
    private const long ResidentBytesMax = 1L << 30;

    public static async Task<bool> RunAsync(int items)
    {
        await using Target ours = await Target.StartOursAsync();
        using HttpClient http = new();
        await BackupDataset.ImportAsync(ours, items);
        TimeSpan backup = Stopwatch.GetElapsedTime((await new BackupRequests(http, ours).BackUpAsync()).From);
        using (Process server = Process.GetProcessById(ours.ProcessId))
        {
            server.Kill();
            await server.WaitForExitAsync();
        }

        long begun = Stopwatch.GetTimestamp();
        (string report, long peak) = await SalvageAsync(ours.Folder);
        TimeSpan salvage = Stopwatch.GetElapsedTime(begun);
        Console.WriteLine(
            $"      {items} items: backup {backup.TotalSeconds:F1} s, salvage {salvage.TotalSeconds:F1} s");
        double ratio = backup / salvage;
        return Footprint.Judge(ratio >= RatioMin, $"salvage: {ratio:F2} x the speed of a backup (target {RatioMin})")
            & Footprint.Judge(peak <= ResidentBytesMax, $"salvage: peak resident memory {peak >> 20} MiB (target 1024)")
            & Footprint.Judge(
                report.Contains($"{items:N0} items", StringComparison.Ordinal), $"the report lists {items} items");
    }

    private static async Task<(string Report, long PeakBytes)> SalvageAsync(string data)
    {
        using TemporaryFolder archive = new();
        using Process salvage = Process.Start(
            new ProcessStartInfo(ServerBinary.Path, ["salvage", "--data", data, "--to", archive.Path])
            {
                RedirectStandardOutput = true,
            })!; // it is a new process
        Task<string> report = salvage.StandardOutput.ReadToEndAsync();
        long peak = 0;
        try
        {
            do
            {
                peak = ProcessMeter.PeakResidentBytes(salvage.Id);
            }
            while (!await report.EndsWithinAsync(TimeSpan.FromMilliseconds(20), TimeProvider.System));
        }
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            // The process has just ended.
        }

        return (await report, peak);
    }
}
