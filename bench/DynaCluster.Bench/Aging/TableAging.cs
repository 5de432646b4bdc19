using System.Text.Json;
using DynaCluster.Bench.Backups;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Bench.Aging;

/// <summary>Compares three nodes that have many idle tables with the same nodes when they had few. Each table has
/// default protection, two indexes, a stream and one item.</summary>
internal static class TableAging
{
    private const int FewTables = 25;
    private const int Groups = 16;
    private const int Backups = 10;
    private const int Restarted = 2;

    /// <summary>Covers the first round of the periodic tasks after an election.</summary>
    private static readonly TimeSpan s_aftermath = TimeSpan.FromSeconds(20);

    public static async Task<bool> RunAsync(int tables, TimeSpan length)
    {
        RunFolder folder = await RunFolder.CreateAsync();
        await using AgingCluster cluster = await AgingCluster.StartAsync(
            folder, nodes: 3, Groups,
            place => place with { Options = ["--archive", folder.At("archive"), "--protect-new-tables"] });
        Costs few = await GrowAndMeasureAsync(cluster, 0, FewTables, length);
        Costs many = await GrowAndMeasureAsync(cluster, FewTables, tables, length);
        bool Judge(string what, double ratio, double max)
            => Footprint.Judge(ratio <= max, $"{what} with {tables} tables: {ratio:F2} (target {max})");
        return Judge("idle CPU", many.Idle / few.Idle, 2) & Judge("a backup", many.Backup / few.Backup, 2)
            & Judge("a restart", many.Restart / few.Restart, 5)
            & Footprint.Judge(many.Elections == 0, $"elections in the other groups: {many.Elections} (target 0)");
    }

    private static async Task<Costs> GrowAndMeasureAsync(AgingCluster cluster, int from, int tables, TimeSpan length)
    {
        await Parallel.ForAsync(from, tables, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (number, _) =>
        {
            await cluster.CreateAsync($"table{number}", isIndexed: true, isStreamed: true);
            await cluster.WriteAsync($"table{number}", [AgingCluster.Put($"{number}", 0, 100)]);
        });
        await cluster.WaitUntilArchivedAsync();
        await Task.Delay(s_aftermath);

        TimeSpan idle = (await cluster.MeasureAsync(15 * length, 0, static _ => Task.CompletedTask)).Cpu;
        TimeSpan before = cluster.Cpu;
        for (int backup = 0; backup < Backups; backup++)
        {
            await BackUpAsync(cluster);
        }

        TimeSpan backups = cluster.Cpu - before;
        (TimeSpan restart, int elections) = await RestartAsync(cluster);
        Costs costs = new(idle / (15 * length), backups.TotalSeconds / Backups, restart.TotalSeconds, elections);
        Console.WriteLine($"      {tables} tables: {costs.Idle:F3} idle cores, {costs.Backup:F2} s of CPU time per "
            + $"backup, {costs.Restart:F1} s per restart");
        return costs;
    }

    private static async Task BackUpAsync(AgingCluster cluster)
    {
        JsonElement made = await cluster.CallAsync("CreateBackup", new { TableName = "table0", BackupName = "bench" });
        object request = new { BackupArn = made.GetProperty("BackupDetails").GetProperty("BackupArn") };
        await BackupRequests.WaitUntilAsync("the backup is available", async () =>
            (await cluster.CallAsync("DescribeBackup", request)).GetRawText()
                .Contains("AVAILABLE", StringComparison.Ordinal));
    }

    /// <returns>The CPU time of all nodes, and how often any node began to lead one of the groups that the restarted
    /// node did not lead.</returns>
    private static async Task<(TimeSpan Cpu, int Elections)> RestartAsync(AgingCluster cluster)
    {
        NodeSetup place = cluster.Nodes.Places[Restarted];
        ClusterStatusResponse status = await cluster.Admin.StatusAsync(CancellationToken.None);
        ulong id = status.Nodes.Single(node => node.Definition.NodeAddress == place.NodeAddress).Definition.Id;
        HashSet<uint> others = [.. status.Groups.Where(one => one.LeaderNode != id).Select(static one => one.Group)];
        int Elections() => cluster.Nodes.Places.SelectMany(static one => ReadLog(one.Log))
            .Where(static line => line.Contains("\"EpochBegan\"", StringComparison.Ordinal))
            .Count(line => others.Contains(
                JsonElement.Parse(line).GetProperty("State").GetProperty("Group").GetUInt32()));

        (TimeSpan before, int elected) = (cluster.Cpu - cluster.CpuOf(Restarted), Elections());
        await cluster.Nodes.TerminateAsync(Restarted);
        cluster.Nodes.Start(Restarted);
        await cluster.WaitUntilSteadyAsync();
        await Task.Delay(s_aftermath);
        return (cluster.Cpu - before, Elections() - elected);
    }

    private static string[] ReadLog(string file)
    {
        using StreamReader log = new(new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return log.ReadToEnd().Split('\n')[..^1];
    }

    /// <param name="Idle">In processors. The other two are seconds of CPU time.</param>
    private sealed record Costs(double Idle, double Backup, double Restart, int Elections);
}
