using System.Diagnostics;
using DynaCluster.Bench.Backups;
using DynaCluster.Chaos.Lifetime;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Aging;

/// <summary>Counts the requests to an S3 archive on the second day and on a later one. The node's clocks advance by an
/// hour at a time. Half of the tables, which have default protection, get a write in each step.</summary>
internal static class ArchiveAging
{
    private const int Tables = 10;
    private const double RatioMax = 1.5;

    /// <summary>A step ends when the archive has had no request for this long.</summary>
    private static readonly TimeSpan s_quiet = TimeSpan.FromMilliseconds(100);

    public static async Task<bool> RunAsync(int days)
    {
        (long requests, long requestedAt) = (0, 0);
        await using MemoryS3 s3 = new();
        s3.Respond = (_, body) =>
        {
            Interlocked.Increment(ref requests);
            Interlocked.Exchange(ref requestedAt, Stopwatch.GetTimestamp());
            return Task.FromResult(body);
        };
        await s3.StartAsync();
        RunFolder folder = await RunFolder.CreateAsync();
        SteppedClock clock = await SteppedClock.CreateAsync(folder);
        await using AgingCluster cluster = await StartAsync(folder, clock, s3.Url);
        await Parallel.ForAsync(0, Tables, async (n, _) => await cluster.CreateAsync($"table{n}", isIndexed: false));
        await cluster.WaitUntilArchivedAsync();

        long[] daily = new long[Math.Max(days, 2)];
        for (int hour = 0; hour < 24 * daily.Length; hour++)
        {
            await Task.WhenAll(Enumerable.Range(0, Tables / 2).Select(
                n => cluster.WriteAsync($"table{n}", [AgingCluster.Put("key", 0, 100)])));
            cluster.Reconnect(); // after the step, the node closes the old connections as idle, at an unknown moment
            clock.Step(TimeSpan.FromHours(1));
            await Task.Delay(2 * s_quiet); // the node's timers notice the new time when the next one wakes
            await BackupRequests.WaitUntilAsync("the archive is quiet", () => Task.FromResult(
                Stopwatch.GetElapsedTime(Interlocked.Read(ref requestedAt)) >= s_quiet));
            daily[hour / 24] += Interlocked.Exchange(ref requests, 0);
        }

        Console.WriteLine($"      requests per hour on each day: {string.Join(' ', daily.Select(sum => sum / 24))}");
        double ratio = (double)daily[^1] / daily[1];
        return Footprint.Judge(
            ratio <= RatioMax, $"archive requests on day {daily.Length} and day 2: {ratio:F2} (target {RatioMax})");
    }

    private static Task<AgingCluster> StartAsync(RunFolder folder, SteppedClock clock, string s3)
        => AgingCluster.StartAsync(folder, nodes: 1, groups: 4, place => place with
        {
            Options = ["--archive", "s3://archive/main", "--s3-endpoint", s3, "--protect-new-tables"],
            Environment = new(clock.Environment)
            {
                ["AWS_ACCESS_KEY_ID"] = "bench",
                ["AWS_SECRET_ACCESS_KEY"] = "bench",
                ["AWS_EC2_METADATA_DISABLED"] = "true",
            },
        });
}
