using System.Text.Json.Nodes;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Records;

namespace DynaCluster.Simulation.Workloads;

/// <summary>
/// Counts up rows of a table with a Kinesis destination, then disables the destination or deletes the table. The stream
/// must get every count, with timestamps that order them and one event id for each, and no feed may remain.
/// </summary>
public sealed class KinesisRows(SimulatedCluster cluster, Connection connection, RunReport report)
{
    private const string Name = "streamed";
    private const int Rows = 8;

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);

    private readonly SortedDictionary<string, long> _counts = new(StringComparer.Ordinal);
    private long _revision;

    public async Task RunAsync(int operations)
    {
        await ChangeAsync(RowTable.Create(Name), static table => table?.Status == TableStatus.Active);
        TableDefinition? enabled = await ChangeAsync(
            Change(KinesisStatus.Enabling), static table => table?.Kinesis is [{ Status: KinesisStatus.Active }]);
        RowTable rows = new(enabled!, (await connection.CatalogAsync(_revision)).Map!); // both were waited for
        for (int at = 0; at < operations; at++)
        {
            await connection.PauseAsync();
            RowKey key = new($"streamed-{cluster.World.Random.Next(Rows)}", 0);
            if (await connection.WriteAsync(rows.Update(key, at)) is { Error: null } done)
            {
                _counts[key.Partition] = RowTable.RowOf(done.Attributes)?.Count ?? 0;
            }
        }

        await (cluster.World.Random.Next(2) == 0
            ? ChangeAsync(new() { DeleteTable = new() { Name = Name } }, static table => table is null)
            : ChangeAsync(
                Change(KinesisStatus.Disabling), static table => table?.Kinesis[0].Status == KinesisStatus.Disabled));
    }

    public async Task CheckAllAsync()
    {
        long end = cluster.World.Now + s_patience.Ticks;
        while (!cluster.Serving.Any() || cluster.Serving.SelectMany(static life => life.Engines.Values).Any(HasFeed))
        {
            if (cluster.World.Now > end)
            {
                report.Find(Checker.Kinesis, "a feed was not removed");
                return;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.World.Time);
        }

        ILookup<string, string> received = cluster.KinesisStream.Select(static one => JsonNode.Parse(one.Data)!)
            .DistinctBy(static record => $"{record["eventID"]}").Select(static record => record["dynamodb"]!)
            .Reverse().OrderBy(static change => (long?)change["ApproximateCreationDateTime"])
            .ToLookup(static one => $"{one["Keys"]?["pk"]?["S"]}", static one => $"{one["NewImage"]?["n"]?["N"]}");
        foreach ((string key, long count) in _counts)
        {
            int expected = Math.Max((int)count, received[key].Count()); // a write with an unknown outcome may follow
            if (!received[key].SequenceEqual(Enumerable.Range(1, expected).Select(static one => $"{one}")))
            {
                report.Find(
                    Checker.Kinesis, $"{key} reached {count}, but the stream has {string.Join(' ', received[key])}");
            }
        }
    }

    private static bool HasFeed(MemoryEngine engine)
    {
        using IStorageCursor cursor = engine.OpenCursor(
            ColumnFamily.Meta,
            MetaKeys.All(RecordKind.KinesisFeed).Low,
            MetaKeys.All(RecordKind.KinesisCheckpoint).High,
            reverse: false);
        return cursor.MoveNext();
    }

    private static CatalogRequest Change(KinesisStatus status)
        => new() { Kinesis = new() { Table = Name, StreamArn = "stream", Status = status, Precision = "MICROSECOND" } };

    private async Task<TableDefinition?> ChangeAsync(CatalogRequest request, Func<TableDefinition?, bool> isDone)
    {
        while (true)
        {
            Placement.Catalog.CatalogSnapshot catalog = await connection.CatalogAsync(_revision);
            _revision = catalog.Revision;
            if (catalog.Find(Name)?.Definition is var table && isDone(table))
            {
                return table;
            }

            await connection.ChangeCatalogAsync(request.Clone());
            await Task.Delay(TimeSpan.FromMilliseconds(50), cluster.World.Time);
        }
    }
}
