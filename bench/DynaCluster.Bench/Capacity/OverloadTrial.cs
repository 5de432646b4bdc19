using DynaCluster.Bench.Clusters;

namespace DynaCluster.Bench.Capacity;

/// <summary>Finds the load that three nodes can serve, then applies five times as much.</summary>
internal static class OverloadTrial
{
    private const int Keys = 10_000;
    private const int Overload = 5;
    private const double GoodputMin = 0.8;
    private const double SlowdownMax = 5;

    public static async Task<bool> RunAsync(int seconds)
    {
        await using LoadedTrio trio = await LoadedTrio.StartAsync(groups: 2);
        using HttpClient http = trio.Target.Connect();
        await Dataset.LoadItemsAsync(trio.Target, Keys, MixedLoad.ItemBytes);
        await Dataset.CallAsync(http, trio.Target, "CreateTable", Dataset.Table("quiet", sorted: false));
        await Dataset.CallAsync(http, trio.Target, "PutItem", """{"TableName":"quiet","Item":{"pk":{"S":"a"}}}""");
        using MixedLoad load = new(trio.Target, Keys);
        await load.RunAsync(300, seconds);
        int ended = trio.CountEndedLeaderships();
        Console.WriteLine(
            "      offered/s  served/s  good units/s  late units/s  throttled/s  unsent/s  quiet p50 ms  quiet p99 ms");
        MixedResult idle = Print(await load.RunAsync(0, seconds));
        List<MixedResult> steps = [];
        for (double rate = 500; steps is not [.., var last] || last.Served > 0.9 * last.Offered; rate *= 1.25)
        {
            steps.Add(Print(await load.RunAsync(rate, seconds)));
        }

        MixedResult best = steps.MaxBy(static one => one.Goodput)!; // there is at least one step
        MixedResult most = steps.LastOrDefault(static one => one.Served >= 0.99 * one.Offered) ?? steps[0];
        MixedResult over = Print(await load.RunAsync(Overload * steps.Max(static one => one.Served), 5 * seconds));
        int elections = trio.CountEndedLeaderships() - ended;
        foreach ((string error, int count) in load.Errors)
        {
            Console.WriteLine($"      {count} times: {error}");
        }

        return Footprint.Judge(over.Goodput >= GoodputMin * best.Goodput,
                $"goodput: {over.Goodput / best.Goodput:P0} of the best (target {GoodputMin:P0})")
            & Footprint.Judge(
                elections == 0 && over.Failed == 0, $"{elections} elections, {over.Failed} failed requests")
            & Footprint.Judge(over.P50 <= SlowdownMax * most.P50,
                $"quiet p50: {over.P50 / most.P50:F1} times that under the highest load that was fully served")
            & Footprint.Judge(over.P50 <= SlowdownMax * idle.P50,
                $"quiet p50: {over.P50 / idle.P50:F1} times that of idle nodes (target {SlowdownMax} for both)");
    }

    private static MixedResult Print(MixedResult one)
    {
        Console.WriteLine(FormattableString.Invariant($"{one.Offered,15:F0}{one.Served,10:F0}{one.Goodput,14:F0}")
            + FormattableString.Invariant($"{one.Late,14:F0}{one.Throttled,13:F0}{one.Unsent,10:F0}")
            + FormattableString.Invariant($"{one.P50,14:F2}{one.P99,14:F2}"));
        return one;
    }
}
