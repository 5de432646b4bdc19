using DynaCluster.Model.Changes;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Regions;

/// <summary>Creates a table, converts it to a strongly consistent one and back, and checks its replicas.</summary>
/// <param name="connect">A client of a region, or of the stretch cluster after them.</param>
internal sealed class StrongTable(SimulatedRegions regions, Func<int, Connection> connect, RunReport report)
{
    public const string Name = "strong";

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(10);

    /// <summary>With two, the third region is the witness.</summary>
    private readonly int _replicas = 2 + regions.World.Random.Next(2);

    public async Task<RowTable> CreateAsync()
    {
        foreach ((int one, int other) in from one in Enumerable.Range(0, regions.All.Count)
                                         from other in Enumerable.Range(0, regions.All.Count)
                                         where one != other
                                         select (one, other))
        {
            await RepeatAsync(
                () => Catalog(one).Regions.Any(known => known.Name == regions.Define(other).Name),
                () => connect(one).ChangeCatalogAsync(new() { AddRegion = new() { Region = regions.Define(other) } }));
        }

        // The table has a different id in each cluster.
        await RepeatAsync(
            () => Catalog(0).Find("other") is not null, () => connect(0).ChangeCatalogAsync(RowTable.Create("other")));
        await RepeatAsync(
            () => Find(0)?.Status == TableStatus.Active,
            () => connect(0).ChangeCatalogAsync(RowTable.CreateIndexed(Name)));
        CatalogSnapshot catalog = Catalog(0);
        return new RowTable(catalog.Find(Name)!.Definition, catalog.Map!); // it is active
    }

    /// <summary>Completes when the stretch cluster owns the table.</summary>
    public Task ConvertAsync() => RepeatAsync(
        () => Find(0)?.Global?.IsMirror() == true,
        () => connect(0).ChangeCatalogAsync(Change(0, ReplicaAction.Create)));

    /// <summary>Every region asks for it, each in its own favour. Completes when one of them owns the table.</summary>
    public Task DissolveAsync() => RepeatAsync(
        () => Enumerable.Range(0, _replicas).Any(region => Find(region) is { } table && !table.IsStrong()),
        async () =>
        {
            int region = regions.World.Random.Next(_replicas);
            if (regions.Clusters[region].Serving.FirstOrDefault() is not { } life)
            {
                return;
            }

            try
            {
                uint id = life.Host!.Catalog.Current.Find(Name)?.Schema.Id ?? 0;
                await life.Process.CallAsync(() => (life.Router ??= new(regions.Clusters[region], life, life.Host))
                    .Items.ChangeAtOwnerAsync(id, Change(region, ReplicaAction.Delete), CancellationToken.None));
            }
            catch (ProcessLostException)
            {
                // The catalogs show whether the change was made.
            }
        });

    /// <summary>All replicas must become equal, and the first region's stream must have every increment once.</summary>
    public async Task CheckMirrorsAsync()
    {
        RegionalState state = new(regions, Name) { Replicas = _replicas };
        await WaitAsync(() => state.CompareAsync(connect));
        uint table = Find(0)!.Id; // it was compared
        Row[] increments =
        [
            .. from owner in regions.Clusters[0].DataGroups
               from change in regions.Clusters[0].Changes.Of(owner, table)
               let row = CounterOf(change.Record)
               where row is not null
               orderby row.Count
               select row,
        ];
        if (increments.Distinct().Where((row, at) => row.Count != at + 1).FirstOrDefault() is { } gap)
        {
            report.Find(Checker.Regions, $"the stream lacks the increment before {gap.Count}");
        }

        // Each request sets a value of its own.
        foreach ((long value, _) in increments.Distinct().CountBy(row => row.Value).Where(one => one.Value > 1))
        {
            report.Find(Checker.Regions, $"the increment with the value {value} was applied twice");
        }
    }

    /// <summary>One region must be left with an ordinary table, and every other cluster without it.</summary>
    public Task CheckDissolvedAsync() => WaitAsync(() => Task.FromResult(
        Enumerable.Range(0, regions.All.Count).Select(Find).OfType<TableDefinition>().ToArray() is var left
            && left is [{ Global: null, IsReadOnly: false, Status: TableStatus.Active }]
            ? null
            : $"after the dissolution there are: {string.Join(", ", left.AsEnumerable())}"));

    private static Row? CounterOf(byte[] record)
        => new ChangeRecord(record).NewImage is { Encoded.IsEmpty: false } item
            && RowTable.KeyOf(item).Partition == "counter" ? RowTable.RowOf(item) : null;

    private CatalogRequest Change(int region, ReplicaAction action)
    {
        UpdateTableChange change = new() { Name = Name };
        change.Replicas.Add(Enumerable.Range(0, _replicas).Where(other => other != region).Select(
            other => new ReplicaChange { Action = action, Replica = new() { Region = regions.Define(other).Name } }));
        string witness = _replicas == 2 ? regions.Define(2).Name : "";
        (change.Consistency, change.CreateWitness, change.DeleteWitness) =
            action == ReplicaAction.Create ? (StrongTables.Strong, witness, "") : ("", "", witness);
        return new CatalogRequest { UpdateTable = change };
    }

    private CatalogSnapshot Catalog(int cluster) => regions.All[cluster].NewestCatalog;

    private TableDefinition? Find(int cluster) => Catalog(cluster).Find(Name)?.Definition;

    /// <summary>A response may be lost, and a change may come too early.</summary>
    private Task RepeatAsync(Func<bool> isDone, Func<Task> change) => WaitAsync(async () =>
    {
        await (isDone() ? Task.CompletedTask : change());
        return isDone() ? null : $"a change does not end: {string.Join(", ", regions.All.Select((_, at) => Find(at)))}";
    });

    private async Task WaitAsync(Func<Task<string?>> findProblem)
    {
        for (long begun = regions.World.Now; await findProblem() is { } problem;)
        {
            if (regions.World.Now - begun > s_patience.Ticks)
            {
                report.Find(Checker.Regions, problem);
                return;
            }

            await Task.Delay(s_pause, regions.World.Time);
        }
    }
}
