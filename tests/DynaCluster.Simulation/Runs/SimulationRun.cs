using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Runs;

/// <summary>One run from one seed: a cluster, clients, nemeses, and at the end a look at everything.</summary>
public static class SimulationRun
{
    /// <summary>Of each client, where nothing else is said.</summary>
    public const int OperationsDefault = 60;

    private const int ClientCount = 4;
    private const int CounterClientCount = 3;
    private const int SharingClientCount = 3;
    private const int IndexingClientCount = 3;
    private const int TransferringClientCount = 2;
    private const int AppendingClientCount = 3;
    private const int OperationsPerTable = 20;

    private static readonly TimeSpan s_catchUp = TimeSpan.FromSeconds(20);

    /// <param name="operations">Of each client.</param>
    /// <param name="listener">Hears everything that the run says; null: nobody.</param>
    public static RunReport Run(int seed, NodeForms forms, int operations, Action<string>? listener = null)
    {
        SimulatedWorld world = new(seed);
        world.Trace.Listener = listener is null ? null : word => listener($"{world.Now / 10,10} µs {word}");
        RunReport report = new() { Seed = seed };
        SimulatedCluster cluster = new(world, forms, report.Find);
        try
        {
            world.Run(() => Task.WhenAny(RunAsync(cluster, operations, report), report.FirstFinding.Task).Unwrap());
        }
        catch (Exception fault)
        {
            report.Find(Checker.None, string.Join(Environment.NewLine, fault, report.DescribeUnfinished(), cluster));
        }

        report.Conclude(world, [cluster]);
        return report;
    }

    private static async Task RunAsync(SimulatedCluster cluster, int operations, RunReport report)
    {
        SimulatedWorld world = cluster.World;
        cluster.Start();
        await cluster.GrowAsync();
        Sites sites = new(cluster);
        Connection Connect() => sites.Connect();
        RowTable table = await CreateTableAsync(Connect(), RowTable.Create("rows"));
        CachedRows? cached = cluster.Forms.Caching is null
            ? null
            : new(cluster, await CreateTableAsync(Connect(), RowTable.CreateWithFixedIndex("cached")), report);
        VectorRows? vectors = await VectorRows.PrepareAsync(cluster, sites, report);
        ConsistentRows? consistent = await ConsistentRows.PrepareAsync(cluster, sites, report);
        (Nemesis nemesis, NetworkNemesis networkNemesis) = (new(cluster), new(cluster));
        bool isOver = false;
        Task nemeses = InjectFaultsAsync(cluster, nemesis, networkNemesis, () => isOver);
        IClusterOperator keeper = IClusterOperator.Start(cluster, Connect());
        Restores? restores = cluster.Forms.Backups is null ? null : new(cluster, Connect(), report);
        table = restores is null ? table : await restores.ProtectAsync(table);
        RowClient[] clients = [.. Enumerable.Range(1, ClientCount).Select(id =>
            new RowClient(cluster, table.Schema.Name, Connect(), report, id))];
        SharedCounter counter = new(world, table, report);
        int half = operations / 2;
        SharedRows shared = new(world, table, report);
        Task watching = WatchAsync(cluster, sites, counter, shared, () => isOver);
        Transfers transfers = new(world, table, cluster.Forms, report);
        Appends appends = new(world, table, report);
        TableChurn churn = new(world, Connect(), report);
        IndexedRows indexed = new(world, cluster, report);
        Task churning = indexed.ChurnAsync(Connect(), () => isOver);
        Task backingUp = restores?.RunAsync(shared, Connect, () => isOver) ?? Task.CompletedTask;
        Leases? leases = cluster.Forms.Expires ? new Leases(cluster, report) : null;
        LargeTransactions? large = cluster.Forms.HasLargeTransactions ? new(cluster, Connect(), report) : null;
        KinesisRows? streamed = cluster.Forms.HasKinesis ? new(cluster, Connect(), report) : null;
        await Task.WhenAll(
            report.Track("leases", [leases?.RunAsync(Connect(), operations)]),
            report.Track("large transactions", [large?.RunAsync()]),
            report.Track("cached rows", [cached?.RunAsync(half)]),
            report.Track("table churn", [churn.RunAsync(operations / OperationsPerTable)]),
            report.Track("Kinesis rows", [streamed?.RunAsync(operations)]),
            report.Track("vector rows", [vectors?.RunAsync(half)]),
            report.Track("consistent rows", [consistent?.RunAsync(operations)]),
            report.Track("rows", clients.Select(client => client.RunAsync(operations))),
            report.Track("counter", Start(CounterClientCount, _ => counter.RunAsync(Connect(), operations))),
            report.Track("shared rows", Start(SharingClientCount, id => shared.WorkAsync(Connect(), id, half))),
            report.Track("transfers", Start(TransferringClientCount, _ => transfers.WorkAsync(Connect(), half))),
            report.Track("appends", Start(AppendingClientCount, id => appends.WorkAsync(Connect(), id, half))),
            report.Track("indexed rows", Start(IndexingClientCount, _ => indexed.WorkAsync(Connect(), half))));
        isOver = true;
        await Task.WhenAll(watching, churning);
        nemesis.End();
        networkNemesis.End();
        await keeper.SettleAsync(nemeses);
        await backingUp;
        await new HealthClaim(cluster).CheckAsync(() => CreateTableAsync(Connect(), RowTable.Create("health")));
        await (restores?.CheckAllAsync(transfers, appends) ?? Task.CompletedTask);
        await Task.WhenAll(
            [.. clients.Select(client => client.CheckAllAsync()),
            counter.CheckAllAsync(Connect()), shared.CheckAllAsync(Connect()), indexed.CheckAllAsync(Connect()),
            transfers.CheckAllAsync(Connect()), appends.CheckAllAsync(Connect())]);
        await (vectors?.CheckAllAsync() ?? Task.CompletedTask);
        await (consistent?.CheckAllAsync() ?? Task.CompletedTask);
        await (leases?.CheckAllAsync(Connect()) ?? Task.CompletedTask);
        await (large?.CheckAllAsync() ?? Task.CompletedTask);
        await CheckCaughtUpAsync(cluster);
        SplitTotals.Check(cluster, table.Schema.Id);
        await (streamed?.CheckAllAsync() ?? Task.CompletedTask);
        await (restores is null ? Task.CompletedTask : new LowDisks(cluster, Connect(), report).RunAsync());
        await keeper.StopAsync();
    }

    private static Task InjectFaultsAsync(
        SimulatedCluster cluster, Nemesis nemesis, NetworkNemesis networkNemesis, Func<bool> isOver) => Task.WhenAll(
            nemesis.RunAsync(), cluster.Nodes.Count == 1 ? Task.CompletedTask : networkNemesis.RunAsync(),
            new NodeFaults(cluster).RunAsync(isOver));

    /// <summary>Starts clients with the ids from 1.</summary>
    private static IEnumerable<Task> Start(int count, Func<int, Task> client)
        => Enumerable.Range(1, count).Select(client);

    /// <summary>Runs readers beside each node.</summary>
    private static Task WatchAsync(
        SimulatedCluster cluster, Sites sites, SharedCounter counter, SharedRows shared, Func<bool> isOver)
    {
        int[] askers = [.. Enumerable.Range(0, 2 * cluster.Nodes.Count)];
        return Task.WhenAll(
            [.. askers.Select(id => counter.WatchAsync(sites.ConnectAt(id / 2), id % 2 == 0, isOver)),
                .. askers.Select(id => shared.AskAsync(
                    sites.ConnectAt(id / 2), SharingClientCount + 1 + id, id % 2 == 0, isOver)),
                .. cluster.Nodes.Select(node => new RowCacheCheck(cluster, node).RunAsync(isOver))]);
    }

    internal static async Task<RowTable> CreateTableAsync(Connection connection, Protocol.CatalogRequest request)
    {
        string name = request.CreateTable.Draft.Name;
        while (true)
        {
            Placement.Catalog.CatalogSnapshot catalog = await connection.CatalogAsync(revisionMin: 0);
            if (catalog is { Map: { } map }
                && catalog.Find(name) is { Definition.Status: Protocol.TableStatus.Active } made)
            {
                return new RowTable(made.Definition, map);
            }

            await connection.ChangeCatalogAsync(request.Clone());
        }
    }

    /// <summary>Undisturbed, every replica comes to apply what any replica applied.</summary>
    private static async Task CheckCaughtUpAsync(SimulatedCluster cluster)
    {
        long begun = cluster.World.Now;
        foreach (uint group in cluster.Groups)
        {
            foreach (SimulatedNode node in cluster.Nodes)
            {
                while (node.ReplicaIdOf(group) != 0 && node.AppliedIndex(group) < cluster.Watch.HighestApplied(group))
                {
                    if (cluster.World.Now - begun > s_catchUp.Ticks)
                    {
                        cluster.Found(
                            Checker.Liveness,
                            $"node {node.Number} applied group {group} up to {node.AppliedIndex(group)} "
                            + $"and not to {cluster.Watch.HighestApplied(group)}{Environment.NewLine}{cluster}");
                        return;
                    }

                    await Task.Delay(TimeSpan.FromMilliseconds(20), cluster.World.Time);
                }
            }
        }
    }
}
