using System.Diagnostics;
using DynaCluster.Cli.Bench;

namespace DynaCluster.Bench.Disk;

/// <summary>YCSB's table, on a server that is loaded with the generator of dyna bench.</summary>
internal static class UserTable
{
    /// <summary>Ten fields of 100 characters, with their names and the key.</summary>
    private const int ItemBytes = 1078;

    private const int ReportedItems = 1_000_000;

    /// <summary>Gets and puts at a rate that leaves room, so that the effect of background work shows.</summary>
    public static LoadStep Foreground(TimeSpan duration)
        => new(new LoadMix((LoadOperation.Get, 1), (LoadOperation.Put, 1)) { IsConsistent = true }, 800, duration);

    /// <summary>Creates and fills the table, and waits until compactions have caught up.</summary>
    public static async Task<LoadTable> FillAsync(Target target, long items)
    {
        LoadTable table = new(target.ForLoad(), new TableLayout("usertable", items, ItemBytes));
        await table.CreateAsync(CancellationToken.None);
        (long begun, long reported) = (Stopwatch.GetTimestamp(), 0);
        void Report(long written)
        {
            if (written > reported && (written >= reported + ReportedItems || written == items))
            {
                reported = written;
                double rate = written / Stopwatch.GetElapsedTime(begun).TotalSeconds;
                Console.WriteLine($"      {written} of {items} items written, {rate:F0} per second");
            }
        }

        await table.FillAsync(Report, CancellationToken.None);
        Report(items);
        await Backups.BackupRequests.WaitUntilAsync("the compactions have ended", async () =>
        {
            TimeSpan cpu = target.Cpu;
            await Task.Delay(500);
            return target.Cpu - cpu < TimeSpan.FromMilliseconds(100);
        });
        return table;
    }

    /// <summary>Runs a step. An error, a missing item or a server that is a minute behind ends the benchmark.</summary>
    public static async Task<StepResult> MeasureAsync(this LoadTable table, LoadStep step)
    {
        StepResult result = await table.RunAsync(
            step with { Grace = TimeSpan.FromMinutes(1) }, null, CancellationToken.None);
        return result.IsClean ? result : throw new InvalidOperationException(
            $"The load failed: {result.Unsent} operations were not sent. {string.Join(' ', result.Failures)}");
    }
}
