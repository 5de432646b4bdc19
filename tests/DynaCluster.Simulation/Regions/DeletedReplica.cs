using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Runs;
using DynaCluster.Simulation.Workloads;

namespace DynaCluster.Simulation.Regions;

/// <summary>A user deletes the last region's replica of a table while a client writes new rows there. When that replica
/// is gone, every other region must have each row that was acknowledged.</summary>
public sealed class DeletedReplica(SimulatedRegions regions, Func<int, Connection> connect, RunReport report)
{
    private const string Name = "departing";

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(10);

    private readonly RegionalRows _rows = new(regions, report) { TableName = Name };
    private readonly Random _random = regions.World.Random;
    private readonly List<RowKey> _acknowledged = [];
    private readonly int _last = regions.Clusters.Count - 1; // it has seeded no other replica

    public async Task RunAsync()
    {
        await _rows.SpreadAsync(connect);
        await _rows.FindAsync(connect(_last));
        await Task.WhenAll(WriteAsync(connect(_last)), DeleteAsync());
    }

    public async Task CheckAllAsync()
    {
        Connection deleted = connect(_last);
        for (long begun = regions.World.Now; (await deleted.CatalogAsync(revisionMin: 0)).Find(Name) is not null;)
        {
            if (regions.World.Now - begun > s_patience.Ticks)
            {
                report.Find(Checker.Liveness, "a deleted replica is still there");
                return;
            }

            await PauseAsync(200);
        }

        for (int region = 0; region < _last; region++)
        {
            Connection connection = connect(region);
            RowTable table = await _rows.FindAsync(connection);
            foreach (RowKey key in _acknowledged)
            {
                if (!(await connection.GetAsync(table.Get(key))).Found)
                {
                    report.Find(Checker.Regions, $"region {region} lacks {key}, which a deleted replica acknowledged");
                    return;
                }
            }
        }
    }

    private async Task WriteAsync(Connection connection)
    {
        for (int number = 0; ; number++)
        {
            await PauseAsync(150);
            if (await connection.CatalogAsync(revisionMin: 0) is not { Map: { } map } catalog
                || catalog.Find(Name) is not { } table)
            {
                return;
            }

            if (table.Definition.Status == TableStatus.Creating)
            {
                continue; // this node's copy of the catalog is behind
            }

            RowKey key = new($"departing-{number}", number);
            switch (await connection.WriteAsync(new RowTable(table.Definition, map).Put(key, number)))
            {
                case { Error: null }:
                    _acknowledged.Add(key);
                    break;
                case { Error.Type: "ResourceNotFoundException" }:
                    return;
            }
        }
    }

    private async Task DeleteAsync()
    {
        await PauseAsync(3_000);
        RegionDefinition region = regions.Define(_last);
        bool isOwn = _random.Next(2) == 0;
        ReplicaChange replica = new() { Action = ReplicaAction.Delete, Replica = new() { Region = region.Name } };
        await _rows.ChangeAsync(
            connect(isOwn ? _last : 0),
            isOwn
                ? new() { DeleteTable = new() { Name = Name } }
                : new() { UpdateTable = new() { Name = Name, Replicas = { replica } } },
            catalog => catalog.Find(Name)?.Definition.Global.Find(region.Id)?.Remains() != true);
    }

    private Task PauseAsync(int millisecondsMax)
        => Task.Delay(TimeSpan.FromMilliseconds(_random.Next(millisecondsMax)), regions.World.Time);
}
