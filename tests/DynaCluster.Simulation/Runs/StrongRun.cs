using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Networks;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Regions;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Runs;

/// <summary>
/// One run with three regions and a stretch cluster. A table becomes strongly consistent and ordinary again, while
/// clients in all regions use it, nodes fail and regions are cut off.
/// </summary>
public sealed class StrongRun
{
    private const int RegionCount = 3;

    /// <summary>A handover needs a few calm seconds. If the faults leave none, they end after this long.</summary>
    private static readonly TimeSpan s_faultsMax = TimeSpan.FromSeconds(40);

    private readonly SimulatedRegions _regions;
    private readonly RunReport _report;
    private readonly Sites[] _sites;

    private StrongRun(SimulatedWorld world, RegionForms forms, RunReport report)
    {
        NodeForms nodes = forms.Nodes with { Calmness = forms.Nodes.Nodes == 1 ? 150 : 16 };
        _regions = new(world, nodes, RegionCount, report.Find) { Mutant = forms.Mutant };
        _regions.AddStretchCluster(NodeForms.Three.WithController() with { Calmness = 16 }, report.Find);
        _report = report;
        _sites = [.. _regions.All.Select(static cluster => new Sites(cluster))];
    }

    /// <param name="operations">Of each client in each half of the run, at least.</param>
    public static RunReport Run(int seed, RegionForms forms, int operations, Action<string>? listener = null)
    {
        SimulatedWorld world = new(seed);
        world.Trace.Listener = listener is null ? null : word => listener($"{world.Now / 10,10} µs {word}");
        RunReport report = new() { Seed = seed };
        StrongRun run = new(world, forms, report);
        try
        {
            world.Run(() => Task.WhenAny(run.RunAsync(operations), report.FirstFinding.Task).Unwrap());
        }
        catch (Exception fault)
        {
            report.Find(Checker.None, string.Join(Environment.NewLine, [fault, .. run._regions.All]));
        }

        report.Conclude(world, run._regions.All);
        return report;
    }

    private async Task RunAsync(int operations)
    {
        SimulatedWorld world = _regions.World;
        foreach (SimulatedCluster cluster in _regions.All)
        {
            cluster.Start();
        }

        await Task.WhenAll(_regions.Clusters.Select(static cluster => cluster.GrowAsync()));
        Task joining = world.Random.Next(4) == 0 ? JoinLateAsync() : Task.CompletedTask;
        await (joining.IsCompleted ? _regions.All[^1].GrowAsync() : Task.CompletedTask);
        IClusterOperator[] operators =
            [.. _regions.All.Select((cluster, at) => IClusterOperator.Start(cluster, _sites[at].Connect()))];
        StrongTable strong = new(_regions, at => _sites[at].Connect(), _report);
        RowTable table = await strong.CreateAsync();
        SharedCounter counter = new(world, table, _report);
        SharedRows rows = new(world, table, _report);
        Transfers transfers = new(world, table, _regions.Clusters[0].Forms, _report);
        Func<Connection, int, Task>[] workloads =
        [
            (connection, _) => counter.RunAsync(connection, 1),
            (connection, _) => counter.ReadAsync(connection), // goes on while the writers wait for a lost leader
            (connection, client) => rows.WorkAsync(connection, client, 1),
            (connection, _) => transfers.WorkAsync(connection, 1),
        ];

        // Nothing overwrites a note, so a mirror that misses one differs in the end.
        long notes = 0;
        Task NoteAsync(Connection connection, int client)
            => connection.WriteAsync(table.Put(new RowKey("note", ++notes), client));

        await Task.WhenAll(joining, DisturbAsync([.. workloads, NoteAsync], operations / 4, strong.ConvertAsync));
        await strong.CheckMirrorsAsync();
        await DisturbAsync(workloads, operations / 4, strong.DissolveAsync);
        await Task.WhenAll(operators.Select(static one => one.SettleAsync(Task.CompletedTask)));
        await strong.CheckDissolvedAsync();
        await counter.CheckAllAsync(Connect(0));
        await transfers.CheckAllAsync(Connect(0));
        await rows.CheckAllAsync(Connect(0));
        await Task.WhenAll(operators.Select(static one => one.StopAsync()));
    }

    /// <summary>Leaves the first stretch node alone until the conversion has begun.</summary>
    private async Task JoinLateAsync()
    {
        SimulatedNetwork network = _regions.All[^1].Network;
        network.Split([0], [1, 2]);
        await Task.Delay(s_faultsMax / 2, _regions.World.Time); // virtual: outlasts the start of the conversion
        network.Heal();
    }

    /// <summary>Runs every workload in every region, before, during and after a handover.</summary>
    private async Task DisturbAsync(Func<Connection, int, Task>[] workloads, int operations, Func<Task> handOver)
    {
        SimulatedWorld world = _regions.World;
        RoadNemesis roads = new(_regions);
        Nemesis[] nemeses = [.. _regions.All.Select(static cluster => new Nemesis(cluster))];
        Task faults = Task.WhenAll([roads.RunAsync(), .. nemeses.Select(static one => one.RunAsync())]);
        Task handover = HandOverAsync();
        Task work = Task.WhenAll(
            from region in Enumerable.Range(0, RegionCount)
            from workload in workloads
            select WorkAsync(workload, region));
        await Task.WhenAny(work, Task.Delay(s_faultsMax, world.Time));
        roads.End();
        Array.ForEach(nemeses, static nemesis => nemesis.End());
        await Task.WhenAll(work, faults);

        async Task HandOverAsync()
        {
            await Task.Delay(TimeSpan.FromMilliseconds(world.Random.Next(3_000)), world.Time);
            await handOver();
            world.Trace.Add("the table has a new owner");
        }

        async Task WorkAsync(Func<Connection, int, Task> workload, int region)
        {
            Connection connection = Connect(region);
            for (int left = operations; left > 0; left -= handover.IsCompleted ? 1 : 0)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(world.Random.Next(300)), world.Time);
                await workload(connection, region + 1);
            }
        }
    }

    private Connection Connect(int region) => new(_regions.World, _regions.Clusters[region], 0)
    {
        Store = new RegionalStore(_regions, region, StrongTable.Name),
    };
}
