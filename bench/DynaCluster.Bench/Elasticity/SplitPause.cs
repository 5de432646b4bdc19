using System.Diagnostics;
using System.Text;
using DynaCluster.Client;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Elasticity;

/// <summary>Measures how long a split pauses each half on three nodes: the longest PutItem, with its retries, of a
/// client that keeps writing to that half. Every split starts from a copy of the same data directories.</summary>
internal static class SplitPause
{
    private const double ParentMillisecondsMax = 300;
    private const double ChildMillisecondsMax = 500;

    private static readonly TimeSpan s_calm = TimeSpan.FromSeconds(2);

    public static async Task<bool> RunAsync(int items, int splits)
    {
        await using RunFolder folder = await RunFolder.CreateAsync();
        await using SplitCluster cluster = new(folder);
        await cluster.StartAsync();
        await cluster.FillAsync(items);
        List<NodeSetup> nodes = [.. cluster.Nodes.Places];
        await Task.WhenAll(nodes.Select(node => cluster.Nodes.TerminateAsync(node.Index)));
        nodes.ForEach(static node => Directory.Move(node.Data, node.Data + ".saved"));

        List<double[]> pauses = [];
        for (int split = 1; split <= splits; split++)
        {
            await Task.WhenAll(nodes.Select(static node => RestoreAsync(node.Data)));
            await cluster.StartAsync();
            await using DynaClient client = cluster.Connect();
            await MeasureAsync(client, Task.Delay(s_calm)); // warms up
            double usual = (await MeasureAsync(client, Task.Delay(s_calm))).Max();
            pauses.Add(await MeasureAsync(client, cluster.Operator.SplitAsync(1)));
            Console.WriteLine($"      split {split}: parent {pauses[^1][0]:F0} ms, child {pauses[^1][1]:F0} ms; "
                + $"the longest put before it took {usual:F0} ms");
            await Task.WhenAll(nodes.Select(node => cluster.Nodes.KillAsync(node.Index)));
            nodes.ForEach(static node => Directory.Delete(node.Data, recursive: true));
        }

        bool Judge(int half, string name, double target)
        {
            double p95 = pauses.Select(one => one[half]).Order().ElementAt((int)Math.Ceiling(0.95 * splits) - 1);
            return Footprint.Judge(
                p95 <= target, $"p95 pause of the {name} in {splits} splits: {p95:F0} ms (target {target} ms)");
        }

        return Judge(0, "parent", ParentMillisecondsMax) & Judge(1, "child", ChildMillisecondsMax);
    }

    /// <summary>Links the files that never change, and copies the others.</summary>
    private static async Task RestoreAsync(string data)
    {
        await Shell.MustAsync($"cp -al '{data}.saved' '{data}'");
        foreach (string file in Directory.GetFiles(data, "*", SearchOption.AllDirectories)
            .Where(static file => Path.GetExtension(file) is not (".sst" or ".blob")))
        {
            File.Copy(file, file + ".copy");
            File.Move(file + ".copy", file, overwrite: true);
        }
    }

    /// <returns>The longest put at the low end and at the high end of the ring, in milliseconds.</returns>
    private static async Task<double[]> MeasureAsync(DynaClient client, Task until)
    {
        int[] keys = [.. Enumerable.Range(100, 100).OrderBy(static key =>
            KeyCodec.Hash(new AttributeView([(byte)AttributeType.String, 3, .. Encoding.UTF8.GetBytes($"{key}")])))];
        double[] longest = await Task.WhenAll(ProbeAsync(client, keys[0], until), ProbeAsync(client, keys[^1], until));
        await until;
        return longest;
    }

    private static async Task<double> ProbeAsync(DynaClient client, int key, Task until)
    {
        double longest = 0;
        while (!until.IsCompleted)
        {
            long begun = Stopwatch.GetTimestamp();
            await client.PutAsync(SplitCluster.Table, SplitCluster.ItemOf(key));
            longest = Math.Max(longest, Stopwatch.GetElapsedTime(begun).TotalMilliseconds);
            await Task.Delay(2);
        }

        return longest;
    }
}
