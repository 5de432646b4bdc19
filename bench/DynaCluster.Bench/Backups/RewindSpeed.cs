using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Backups;

/// <summary>Compares a rewind of 1,000 items, with its preview and its report, with a restore of the whole table to the
/// time before them.</summary>
internal static class RewindSpeed
{
    private const string Table = BackupDataset.Table;
    private const int Victims = 1000;
    private const double RatioMax = 0.2;

    public static async Task<bool> RunAsync(int items)
    {
        await using Target ours = await Target.StartOursAsync();
        using HttpClient http = new();
        BackupRequests requests = new(http, ours);
        await BackupDataset.ImportAsync(ours, items);
        await DynaAsync(ours, $"backup protect {Table}");
        await BackupRequests.WaitUntilAsync("the table has a base copy", async ()
            => (await Shell.RunAsync(CommandOf(ours, $"table history {Table} any"))).ExitCode == 0);
        string from = await MarkTimeAsync();
        await DeployAsync(requests, items);
        string to = await MarkTimeAsync();

        long begun = Stopwatch.GetTimestamp();
        string report =
            await DynaAsync(ours, $"table rewind {Table} --from {from} --to {to} --apply --json 2>/dev/null");
        TimeSpan rewind = Stopwatch.GetElapsedTime(begun);
        begun = Stopwatch.GetTimestamp();
        await DynaAsync(ours, $"backup restore {Table} --at {from} --to restored");
        TimeSpan restore = Stopwatch.GetElapsedTime(begun);

        int restored = JsonElement.Parse(report).GetProperty("restored").GetInt32();
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"      {items} items: rewind {rewind.TotalSeconds:F1} s, restore {restore.TotalSeconds:F1} s"));
        double ratio = rewind / restore;
        return Footprint.Judge(ratio <= RatioMax, $"rewind: {ratio:F2} x the time of a restore (target {RatioMax})")
            & Footprint.Judge(restored == Victims, $"the rewind has restored {restored} of {Victims} items");
    }

    private static string CommandOf(Target target, string words)
        => $"'{Path.Combine(ServerBinary.OutputOf("src/DynaCluster.Cli"), "dyna")}' {words} --endpoint {target.Grpc}";

    private static Task<string> DynaAsync(Target target, string words) => Shell.MustAsync(CommandOf(target, words));

    private static async Task<string> MarkTimeAsync()
    {
        await Task.Delay(BackupRequests.PollInterval); // the time must be between two writes
        string time = TimeProvider.System.GetUtcNow().ToString("O", CultureInfo.InvariantCulture);
        await Task.Delay(BackupRequests.PollInterval); // as above
        return time;
    }

    /// <summary>Overwrites, deletes and creates items in turn.</summary>
    private static async Task DeployAsync(BackupRequests requests, int items)
    {
        Random random = new(1);
        for (int key = 0; key < Victims; key++)
        {
            await (key % 3 == 1
                ? requests.SendAsync(
                    "DeleteItem", $$"""{"TableName":"{{Table}}","Key":{"pk":{"S":"{{Dataset.Key(key)}}"} } }""")
                : requests.SendAsync("PutItem", BackupDataset.Put(key % 3 == 0 ? key : items + key, random)));
        }
    }
}
