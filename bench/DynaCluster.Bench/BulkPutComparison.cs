using System.Diagnostics;
using DynaCluster.Processes;

namespace DynaCluster.Bench;

/// <summary>Compares a bulk put of items of 1 KB with `dyna import` into an existing table, each on a new server.
/// </summary>
internal static class BulkPutComparison
{
    /// <summary>Both runs that measure memory write these keys again and again, so their tables are equally large.
    /// </summary>
    private const int KeysForMemory = 10_000;

    private const double MemoryTolerance = 1.1;

    public static async Task<bool> RunAsync(int items, int pairs)
    {
        using TemporaryFolder buckets = new();
        string file = Path.Combine(buckets.Path, "data", "in", "items.json");
        Directory.CreateDirectory(Path.Combine(buckets.Path, "data", "in"));
        string[] bulkPut = ["bulk-put", "start", "items", "--from", "s3://data/in/", "--reports", "s3://data/out"];
        File.WriteAllLines(file, Enumerable.Range(0, items).Select(Dataset.ImportLine));
        List<double> ratios = [];
        for (int pair = 0; pair < pairs; pair++)
        {
            (TimeSpan import, _) = await LoadAsync(buckets.Path, ["import", file, "--table", "items"]);
            (TimeSpan bulk, _) = await LoadAsync(buckets.Path, bulkPut);
            Console.WriteLine(FormattableString.Invariant(
                $"dyna import {import.TotalSeconds:F1} s, bulk put {bulk.TotalSeconds:F1} s"));
            ratios.Add(import / bulk);
        }

        List<long> peaks = [];
        foreach (int count in (int[])[items, 10 * items])
        {
            File.WriteAllLines(file, Enumerable.Range(0, count).Select(n => Dataset.ImportLine(n % KeysForMemory)));

            // Without a limit, the block cache keeps every block that the writes read until the next compaction.
            peaks.Add((await LoadAsync(buckets.Path, bulkPut, "--memory", "512MiB")).PeakBytes);
        }

        double ratio = ratios.Order().ElementAt(pairs / 2);
        return Footprint.Judge(ratio >= 1, $"a bulk put is {ratio:F2} x as fast as dyna import")
            & Footprint.Judge(
                peaks[1] <= MemoryTolerance * peaks[0],
                $"the server used {peaks[0] >> 20} MiB, and {peaks[1] >> 20} MiB for ten times the input");
    }

    private static async Task<(TimeSpan Time, long PeakBytes)> LoadAsync(
        string buckets, string[] command, params string[] options)
    {
        using TemporaryFolder data = new();
        await using ServerProcess server =
            await ServerProcess.StartAsync(data.Path, ["--buckets", buckets, .. options]);
        await RunDynaAsync(server, ["table", "create", "items", "--key", "pk"]);
        long begun = TimeProvider.System.GetTimestamp();
        await RunDynaAsync(server, command);
        using Process process = Process.GetProcessById(server.Id);
        return (TimeProvider.System.GetElapsedTime(begun), process.PeakWorkingSet64);
    }

    private static async Task RunDynaAsync(ServerProcess server, string[] command)
    {
        using Process dyna = Process.Start(
            Path.Combine(ServerBinary.OutputOf("src/DynaCluster.Cli"), "dyna"),
            [.. command, "--endpoint", server.Grpc]);
        await dyna.WaitForExitAsync();
        if (dyna.ExitCode != 0)
        {
            throw new InvalidOperationException($"dyna {command[0]} failed.");
        }
    }
}
