namespace DynaCluster.Bench.Backups;

/// <summary>Runs the selected parts of the backup benchmark. Each part starts its own servers.</summary>
internal sealed class BackupComparison(int pairs, int seconds, double gigabytes)
{
    private const int LatencyItemsMax = 1_000_000;
    private const int RewindItemsMax = 1_000_000;

    public static string[] Parts => ["latency", "recording", "restore", "journal", "salvage", "rewind"];

    public async Task<bool> RunAsync(string[] parts)
    {
        int items = (int)(gigabytes * 1e9 / BackupDataset.ItemBytes);
        if (parts.Except(Parts).FirstOrDefault() is { } unknown)
        {
            throw new ArgumentException($"There is no part named {unknown}. Use {string.Join(", ", Parts)}.");
        }

        if (pairs < 1 || seconds < 1 || items < 1000)
        {
            throw new ArgumentException("Use at least 1 for --pairs and --seconds, and 0.002 for --gigabytes.");
        }

        bool met = true;
        foreach (string part in parts)
        {
            met &= await (part switch
            {
                "latency" => new BackupLatency(pairs, seconds, Math.Min(items / 2, LatencyItemsMax)).RunAsync(),
                "recording" => new RecordingCost(pairs, seconds).RunAsync(),
                "journal" => JournalRestore.RunAsync(Math.Max(100, (int)(gigabytes * 1000))),
                "rewind" => RewindSpeed.RunAsync(Math.Min(items, RewindItemsMax)),
                "salvage" => SalvageSpeed.RunAsync(items / 2),
                _ => RestoreSpeed.RunAsync(items),
            });
        }

        return met;
    }
}
