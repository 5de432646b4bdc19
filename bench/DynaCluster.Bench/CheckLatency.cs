using DynaCluster.Bench.Disk;
using DynaCluster.Cli.Bench;
using DynaCluster.Processes;

namespace DynaCluster.Bench;

/// <summary>Compares the p99 of puts and gets on a server that checks its stores all the time with that on one that
/// never does. The server that is not measured is paused, because both share the machine.</summary>
internal static class CheckLatency
{
    private const double RatioMax = 1.2;
    private const string ReadMetric = "dynacluster_checks_read";

    public static async Task<bool> RunAsync(int pairs, int seconds, int items)
    {
        await using Target plain = await Target.StartOursAsync("--check-interval", "0");
        LoadTable plainTable = await UserTable.FillAsync(plain, items);
        await using Target checking = await Target.StartOursAsync("--check-interval", "1s");
        LoadTable checkedTable = new(checking.ForLoad(), plainTable.Layout); // its server is never idle
        await checkedTable.CreateAsync(CancellationToken.None);
        await checkedTable.FillAsync(null, CancellationToken.None);

        async Task<double> MeasureAsync(Target measured, Target paused)
        {
            Signals.Send(paused.ProcessId, Signals.Stop);
            try
            {
                LoadTable table = measured == plain ? plainTable : checkedTable;
                StepResult result = await table.MeasureAsync(UserTable.Foreground(TimeSpan.FromSeconds(seconds)));
                return 1000 * result.Latency.P99;
            }
            finally
            {
                Signals.Send(paused.ProcessId, Signals.Continue);
            }
        }

        List<double> ratios = [];
        double readBefore = await checking.MetricAsync(ReadMetric);
        for (int pair = -1; pair < pairs; pair++) // the first pair warms up
        {
            double first = await (pair % 2 == 0 ? MeasureAsync(plain, checking) : MeasureAsync(checking, plain));
            double second = await (pair % 2 == 0 ? MeasureAsync(checking, plain) : MeasureAsync(plain, checking));
            (double without, double during) = pair % 2 == 0 ? (first, second) : (second, first);
            Console.WriteLine($"      p99 {during:F0} µs during checks, {without:F0} µs without");
            ratios.AddRange(pair < 0 ? [] : [during / without]);
        }

        double megabytes = (await checking.MetricAsync(ReadMetric) - readBefore) / 1e6 / seconds / (pairs + 1);
        double ratio = ratios.Order().ElementAt(pairs / 2);
        return Footprint.Judge(
            ratio <= RatioMax && megabytes > 0,
            $"p99 while checks read {megabytes:F0} MB/s: {ratio:F2} x (target {RatioMax})");
    }
}
