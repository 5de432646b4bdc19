using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Runs;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Regions;

/// <summary>
/// Clients in all regions write the same few rows, each value once, while one region after the other gets a replica of
/// the table. When all is quiet, every region has the writes with the highest stamps.
/// </summary>
public sealed class RegionalRows(SimulatedRegions regions, RunReport report)
{
    public const string Name = "regional";

    private const int KeyCount = 10;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_catchUp = TimeSpan.FromMinutes(10);

    private readonly List<AcknowledgedPut> _puts = [];
    private readonly SimulatedWorld _world = regions.World;
    private long _values;
    private bool _isSpread;

    public string TableName { get; init; } = Name;

    /// <summary>Introduces the regions to each other, makes the table in the first one, and gives it a replica in each
    /// other one, the later ones by whichever region has the table already.</summary>
    /// <param name="connect">A client in a region.</param>
    public async Task SpreadAsync(Func<int, Connection> connect)
    {
        int count = regions.Clusters.Count;
        foreach ((int one, int other) in Enumerable.Range(0, count * count).Select(at => (at / count, at % count)))
        {
            if (one != other)
            {
                await ChangeAsync(
                    connect(one),
                    new CatalogRequest { AddRegion = new AddRegionChange { Region = regions.Define(other) } },
                    catalog => catalog.Regions.Any(known => known.Name == regions.Define(other).Name));
            }
        }

        await ChangeAsync(connect(0), RowTable.CreateIndexed(TableName), IsActive);
        for (int region = 1; region < count; region++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(_world.Random.Next(5_000)), _world.Time);
            string name = regions.Define(region).Name;
            CatalogRequest request = new()
            {
                UpdateTable = new UpdateTableChange
                {
                    Name = TableName,
                    Replicas =
                    {
                        new ReplicaChange
                        {
                            Action = ReplicaAction.Create, Replica = new TableReplica { Region = name },
                        },
                    },
                },
            };
            await ChangeAsync(
                connect(_world.Random.Next(region)),
                request,
                catalog => catalog.Find(TableName)?.Definition.Global?.Replicas.Any(replica => replica.Region == name
                    && replica.Status == TableReplicaStatus.Active) == true);
            _world.Trace.Add($"region {region} has a replica");
        }

        _isSpread = true;
    }

    /// <summary>Writes in a region from the time on that it has the table: seldom until all regions have it, then so
    /// many times.</summary>
    public async Task WorkAsync(int region, Connection connection, int operations)
    {
        RowTable table = await FindAsync(connection);
        for (int left = operations; left > 0; left -= _isSpread ? 1 : 0)
        {
            await connection.PauseAsync();
            await Task.Delay(TimeSpan.FromMilliseconds(_isSpread ? 0 : _world.Random.Next(500)), _world.Time);
            int number = _world.Random.Next(KeyCount);
            RowKey key = new($"regional-{number}", number);
            long value = ++_values;
            WriteRequest request = _world.Random.Next(6) switch
            {
                < 3 => table.Put(key, value),
                < 4 => table.Update(key, value),
                _ => table.Delete(key),
            };
            report.OperationCount++;
            WriteResponse? answer = await connection.WriteAsync(request);
            if (answer is null)
            {
                report.UnknownCount++;
            }
            else if (answer.Error is { Type: "StaleSchema" } or { Fate: RequestFate.NotApplied })
            {
                table = await FindAsync(connection);
            }
            else if (answer.Error is { } error)
            {
                report.Find(Checker.None, $"region {region}: a write was refused: {error.Type}: {error.Message}");
            }
            else
            {
                report.AcknowledgedCount++;
                if (request.Kind == WriteKind.Put)
                {
                    _puts.Add(new AcknowledgedPut(region, key, value));
                }
            }
        }
    }

    /// <summary>Undisturbed, all regions come to have the same.</summary>
    public async Task CheckAllAsync(Func<int, Connection> connect)
    {
        RegionalState state = new(regions, Name);
        long begun = _world.Now;
        while (await state.CompareAsync(connect) is { } difference)
        {
            if (_world.Now - begun > s_catchUp.Ticks)
            {
                report.Find(Checker.Regions, difference);
                return;
            }

            await Task.Delay(s_pause * 10, _world.Time);
        }

        if (await state.JudgeAsync(connect, _puts) is { } finding)
        {
            report.Find(Checker.Regions, finding);
        }
    }

    private bool IsActive(CatalogSnapshot catalog)
        => catalog.Find(TableName) is { Definition.Status: TableStatus.Active };

    /// <summary>Asks until the catalog shows it: an answer may be lost, and a change may come too early.</summary>
    internal async Task ChangeAsync(Connection connection, CatalogRequest request, Func<CatalogSnapshot, bool> isDone)
    {
        string said = "";
        while (!isDone(await connection.CatalogAsync(revisionMin: 0)))
        {
            CatalogResponse? answer = await connection.ChangeCatalogAsync(request.Clone());
            if (answer is { ErrorType.Length: > 0 } && said != answer.ErrorMessage)
            {
                said = answer.ErrorMessage;
                _world.Trace.Add($"{request.ChangeCase}: {answer.ErrorType}: {said}");
            }

            await Task.Delay(s_pause, _world.Time);
        }
    }

    internal async Task<RowTable> FindAsync(Connection connection)
    {
        while (true)
        {
            CatalogSnapshot catalog = await connection.CatalogAsync(revisionMin: 0);
            if (catalog is { Map: { } map }
                && catalog.Find(TableName) is { Definition.Status: not TableStatus.Creating } made)
            {
                return new RowTable(made.Definition, map);
            }

            await Task.Delay(s_pause, _world.Time);
        }
    }
}

/// <param name="Value">No other write has it.</param>
internal sealed record AcknowledgedPut(int Region, RowKey Key, long Value);
