using System.Diagnostics;
using DynaCluster.Bench.Clusters;
using DynaCluster.Bench.Disk;
using DynaCluster.Chaos.Clusters;
using DynaCluster.Cli.Bench;
using DynaCluster.Client.Admin;
using DynaCluster.Processes;

namespace DynaCluster.Bench.LargeNodes;

/// <summary>Lets three nodes split from 4 groups to many under load, restarts each of them under that load, and
/// measures them when they are idle.</summary>
internal static class ManyGroupsTrial
{
    private const int Zones = 3;
    private const int Rate = 200;
    private const int SmallTables = 5;
    private const double IdleCoresMax = 0.4;

    /// <summary>More than the split size, so that the number of groups is reached however they split.</summary>
    private const int ItemsPerGroup = 1100;

    private static readonly LoadMix s_mix = new((LoadOperation.Get, 1), (LoadOperation.Put, 1)) { IsConsistent = true };

    public static async Task<bool> RunAsync(int groups, TimeSpan length)
    {
        await using RunFolder folder = await RunFolder.CreateAsync();
        NodeSetup[] places = [.. Enumerable.Range(0, Zones)
            .Select(node => NodeSetup.In(folder, node) with { Options = ["--split-size", "1MiB"] })];
        await using LocalCluster nodes = new(places, folder) { Groups = 4 };
        using AdminClient admin = new(places[0].GrpcAddress);
        ClusterOperator cluster = new(admin, CancellationToken.None) { Patience = TimeSpan.FromMinutes(5) };
        Array.ForEach(places, place => nodes.Start(place.Index));
        await cluster.UntilSteadyAsync(Zones);
        await MeasureSmallTablesAsync(places[0], groups: 4);
        LoadTable table = new(
            new LoadTarget([.. places.Select(static place => place.Door)]),
            new TableLayout("items", (long)groups * ItemsPerGroup));
        await table.CreateAsync(CancellationToken.None);
        await table.FillAsync(null, CancellationToken.None);

        StepResult growth = await LoadDuringAsync(table, () => GrowAsync(cluster, groups));
        bool isMet = Footprint.Judge(
            growth.IsClean, $"growth to {groups} groups in {growth.Seconds:F0} s: {Describe(growth)} (target none)");
        foreach (NodeSetup place in places)
        {
            StepResult restart = await LoadDuringAsync(table, () => RestartAsync(nodes, cluster, place.Index));
            Console.WriteLine($"      restart of {place.Name}, {restart.Seconds:F0} s: {Describe(restart)}");
        }

        await table.MeasureAsync(new LoadStep(s_mix, Rate, length / 3)); // no item is missing
        await Task.Delay(length);
        int[] processes = [.. places.Select(place => nodes.ProcessIdOf(place.Index))];
        TimeSpan[] before = [.. processes.Select(ProcessMeter.Cpu)];
        await Task.Delay(length);
        double cores = processes.Zip(before, (id, cpu) => (ProcessMeter.Cpu(id) - cpu) / length).Max();
        int files = processes.Max(static id => Directory.EnumerateFileSystemEntries($"/proc/{id}/fd").Count());
        Console.WriteLine($"      up to {processes.Max(ProcessMeter.ResidentBytes) >> 20} MiB and {files} open files");
        await MeasureSmallTablesAsync(places[0], groups);
        return isMet & Footprint.Judge(
            cores <= IdleCoresMax, $"the busiest idle node: {cores:F2} cores (target {IdleCoresMax})");
    }

    /// <summary>Every table has a range in every group, however few items it has.</summary>
    private static async Task MeasureSmallTablesAsync(NodeSetup node, int groups)
    {
        Target target = new("", [node.Door.ToString()], [], static () => default);
        using HttpClient http = target.Connect();
        async Task<double> TimeAsync(string operation, string body)
        {
            long begun = Stopwatch.GetTimestamp();
            await Dataset.CallAsync(http, target, operation, body);
            return Stopwatch.GetElapsedTime(begun).TotalMilliseconds;
        }

        (double[] creations, double[] scans) = (new double[SmallTables], new double[SmallTables]);
        for (int table = 0; table < SmallTables; table++)
        {
            TableLayout layout = new($"empty-{groups}-{table}", Items: 1);
            creations[table] = await TimeAsync("CreateTable", layout.Definition);
            await Dataset.WaitAsync(http, target, layout.Name);
            scans[table] = await TimeAsync("Scan", $$"""{"TableName":"{{layout.Name}}"}""");
        }

        Console.WriteLine($"      with {groups} groups: CreateTable {ClusterComparison.Median(creations):F0} ms, "
            + $"Scan of an empty table {ClusterComparison.Median(scans):F0} ms");
    }

    private static string Describe(StepResult run)
        => $"p50 {run.Latency.P50:F1} ms, p99 {run.Latency.P99:F0} ms, {run.Errors + run.Throttled + run.Unsent} of "
            + $"{run.Sent + run.Unsent} requests failed{string.Concat(run.Failures.Select(static one => $"; {one}"))}";

    private static async Task<StepResult> LoadDuringAsync(LoadTable table, Func<Task> work)
    {
        using CancellationTokenSource done = new();
        Task<StepResult> loading = table.RunAsync(
            new LoadStep(s_mix, Rate, TimeSpan.FromHours(2)) { Until = done.Token }, null, CancellationToken.None);
        try
        {
            await work();
        }
        finally
        {
            await done.CancelAsync();
        }

        return await loading;
    }

    private static async Task GrowAsync(ClusterOperator cluster, int groups)
    {
        long begun = Stopwatch.GetTimestamp();
        for (int reached = 0; reached < groups;)
        {
            reached = Math.Min(groups, reached + 32);
            await cluster.UntilAsync($"there are {reached} groups", status => status.Groups.Count > reached);
            Console.WriteLine($"      {reached} groups after {Stopwatch.GetElapsedTime(begun).TotalSeconds:F0} s");
        }

        await cluster.UntilSteadyAsync(Zones);
    }

    /// <summary>The requests that go to the stopped node fail.</summary>
    private static async Task RestartAsync(LocalCluster nodes, ClusterOperator cluster, int node)
    {
        if (!await nodes.TerminateAsync(node))
        {
            throw new InvalidOperationException($"Node {node + 1} did not stop in time.");
        }

        nodes.Start(node);
        await cluster.IdOfAsync(nodes.Places[node]);
        await cluster.UntilSteadyAsync(Zones);
    }
}
