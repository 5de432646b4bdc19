using DynaCluster.Bench.Disk;
using DynaCluster.Cli.Bench;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Cluster;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Folders;

namespace DynaCluster.Bench.LargeNodes;

/// <summary>Rewrites a stopped node's store into as many files as a node of terabytes has, and then loads the node
/// under a much lower limit of descriptors. Needs prlimit.</summary>
internal static class ManyFilesTrial
{
    private const int Descriptors = 8192;

    /// <summary>More than the smallest file holds, which is one block.</summary>
    private const int ItemsPerFile = 10;

    public static async Task<bool> RunAsync(int files, TimeSpan length)
    {
        await using FilledNode node = await FilledNode.StartAsync((long)files * ItemsPerFile, isEncrypted: false);
        await node.StopAsync();
        Console.WriteLine($"      writing {files} table files");
        RewriteIntoSmallFiles(node.Data);
        double start = await node.StartAsync("prlimit", $"--nofile={Descriptors}");
        LoadMix mix = new((LoadOperation.Get, 60), (LoadOperation.Put, 39), (LoadOperation.Scan, 1));
        Task<StepResult> loading = node.Table.MeasureAsync(new LoadStep(mix, Rate: 1500, length));
        int most = 0;
        do
        {
            most = Math.Max(most, Directory.EnumerateFileSystemEntries($"/proc/{node.ProcessId}/fd").Count());
        }
        while (!await loading.EndsWithinAsync(TimeSpan.FromSeconds(1), TimeProvider.System));

        StepResult run = await loading;
        double stored = await node.MetricAsync("dynacluster_store_table_files");
        Console.WriteLine($"      start in {start:F1} s, at most {most} files open, p99 {run.Latency.P99:F1} ms");
        return Footprint.Judge(
            stored >= files, $"{stored} table files served within {Descriptors} descriptors (target {files})");
    }

    private static void RewriteIntoSmallFiles(string data)
    {
        GroupIdentity first = new(NodeIdentity.Find(data)!.Cluster.ToString("N"), Group: 1, Replica: 2); // it has run
        using RocksResources resources = new(64 << 20, 64 << 20) { FileBytes = 1 };
        using RocksEngine engine = RocksEngine.Open(resources, Path.Combine(data, "groups", "1"), first, false);
        engine.Compactions.Compact(new DeletedRange(ColumnFamily.Items, [0], [byte.MaxValue]), isThorough: true);
    }
}
