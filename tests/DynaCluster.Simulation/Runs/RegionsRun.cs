using DynaCluster.Node.Regions;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Regions;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Runs;

/// <summary>One run from one seed with several regions: a table spreads over them while all write it, nodes fail and
/// the ways between regions close. One seed in three also deletes a replica of a second table.</summary>
public static class RegionsRun
{
    private const int ClientCount = 2;

    /// <param name="operations">Of each client.</param>
    /// <param name="listener">Hears everything that the run says; null: nobody.</param>
    public static RunReport Run(int seed, RegionForms forms, int operations, Action<string>? listener = null)
    {
        SimulatedWorld world = new(seed);
        world.Trace.Listener = listener is null ? null : word => listener($"{world.Now / 10,10} µs {word}");
        RunReport report = new() { Seed = seed };
        SimulatedRegions regions = new(world, Vary(forms.Nodes, world.Random), forms.Count, report.Find)
        {
            Mutant = forms.Mutant,
        };
        try
        {
            world.Run(() => Task.WhenAny(
                RunAsync(regions, operations, forms.OutageMin, report), report.FirstFinding.Task).Unwrap());
        }
        catch (Exception fault)
        {
            report.Find(
                Checker.None, $"{fault}{Environment.NewLine}{string.Join(Environment.NewLine, regions.Clusters)}");
        }

        report.Conclude(world, regions.Clusters);
        return report;
    }

    /// <summary>In some runs change logs are hardly kept for a region that is away; in some clocks agree, and
    /// tombstones go soon.</summary>
    private static NodeForms Vary(NodeForms forms, Random random)
    {
        bool agrees = random.Next(2) == 0;
        return forms with
        {
            Calmness = forms.Nodes == 1 ? 30 : 4, // what regions do together takes seconds
            SkewMax = agrees ? TimeSpan.Zero : forms.SkewMax,
            Regions = new RegionBounds
            {
                BacklogBytesMax = random.Next(3) == 0 ? random.Next(500, 10_000) : long.MaxValue,
                TombstoneHold = agrees ? TimeSpan.FromSeconds(5) : new RegionBounds().TombstoneHold,
            },
        };
    }

    private static async Task RunAsync(SimulatedRegions regions, int operations, TimeSpan outageMin, RunReport report)
    {
        Sites[] sites = [.. regions.Clusters.Select(static cluster => new Sites(cluster))];
        Connection Connect(int region) => sites[region].Connect();
        Nemesis[] nemeses = [.. regions.Clusters.Select(static cluster => new Nemesis(cluster))];
        NetworkNemesis[] networkNemeses = [.. regions.Clusters.Where(static cluster => cluster.Nodes.Count > 1)
            .Select(static cluster => new NetworkNemesis(cluster))];
        RoadNemesis roads = new(regions, outageMin);
        foreach (SimulatedCluster cluster in regions.Clusters)
        {
            cluster.Start();
        }

        await Task.WhenAll(regions.Clusters.Select(static cluster => cluster.GrowAsync()));
        IClusterOperator[] keepers =
            [.. regions.Clusters.Select((cluster, region) => IClusterOperator.Start(cluster, Connect(region)))];
        Task disturbing = Task.WhenAll(
            [roads.RunAsync(), .. nemeses.Select(static one => one.RunAsync()),
            .. networkNemeses.Select(static one => one.RunAsync())]);
        RegionalRows rows = new(regions, report);
        Task spreading = rows.SpreadAsync(Connect);
        DeletedReplica? deleted = report.Seed % 3 == 0 ? new(regions, Connect, report) : null;
        await Task.WhenAll(
            [spreading, deleted?.RunAsync() ?? Task.CompletedTask,
                .. from region in Enumerable.Range(0, regions.Clusters.Count)
                   from client in Enumerable.Range(0, ClientCount)
                   select rows.WorkAsync(region, Connect(region), operations)]);
        roads.End();
        foreach (Nemesis nemesis in nemeses)
        {
            nemesis.End();
        }

        foreach (NetworkNemesis nemesis in networkNemeses)
        {
            nemesis.End();
        }

        await Task.WhenAll(keepers.Select(keeper => keeper.SettleAsync(disturbing)));
        await rows.CheckAllAsync(Connect);
        await (deleted?.CheckAllAsync() ?? Task.CompletedTask);
        await Task.WhenAll(keepers.Select(static keeper => keeper.StopAsync()));
    }
}
