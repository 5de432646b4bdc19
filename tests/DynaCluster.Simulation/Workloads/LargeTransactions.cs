using DynaCluster.Model.Errors;
using DynaCluster.Node.Sequencing;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using Google.Protobuf;

namespace DynaCluster.Simulation.Workloads;

/// <summary>
/// Deletes 100 large rows in one transaction, and switches the table's stream, an index or TTL between two phases of
/// it. With a stream, the old images of one group are several times what fits into a frame of the simulated network.
/// Every transaction must be applied wholly or not at all, and the indexes must match the table in the end.
/// </summary>
public sealed class LargeTransactions(SimulatedCluster cluster, Connection connection, RunReport report)
{
    /// <summary>The limit for a log entry in runs with this workload.</summary>
    public const int FrameBytes = 40_000;

    private const string Name = "large";
    private const string Index = "second";
    private const int RowCount = 100;
    private const int RowBytes = 2_000;
    private const int Rounds = 4;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan s_catchUp = TimeSpan.FromSeconds(30);
    private static readonly RowKey[] s_keys =
        [.. Enumerable.Range(0, RowCount).Select(static row => new RowKey($"large-{row}", row))];

    private long _revision;

    /// <summary>The nodes' limits, in about the proportion to the frame that the real ones have.</summary>
    public static EntrySizes Sizes { get; } = new(BatchBytes: 4_000, TransactionBytes: 20_000, VersionBytes: 2_000);

    public async Task RunAsync()
    {
        for (int round = 0; round < Rounds; round++)
        {
            await FillAsync();
            bool isDone = await DeleteAllAsync(round);
            RowTable table = await TableAsync();
            int left = 0;
            foreach (RowKey key in s_keys)
            {
                left += (await connection.GetAsync(table.Get(key))).Found ? 1 : 0;
            }

            if (left != (isDone ? 0 : RowCount))
            {
                report.Find(Checker.LargeTransactions, $"{left} rows are left, and the transaction is done: {isDone}");
            }
        }
    }

    public async Task CheckAllAsync()
    {
        DerivedState checker = new(cluster);
        long begun = cluster.World.Now;
        while (await TableAsync() is var table && checker.Compare(table.Schema) is { } finding)
        {
            if (cluster.World.Now - begun > s_catchUp.Ticks)
            {
                report.Find(Checker.LargeTransactions, finding);
                return;
            }

            await Task.Delay(s_pause, cluster.World.Time);
        }
    }

    private async Task FillAsync()
    {
        RowTable table = await TableAsync();
        await Task.WhenAll(s_keys.Chunk(RowCount / 5).Select(async keys =>
        {
            foreach (RowKey key in keys)
            {
                // A plain put with an unknown outcome could come after the transaction; a token makes it known.
                while (!await WriteAsync([table.PutLarge(key, RowBytes)], [key], static channel => channel))
                {
                    await Task.Delay(s_pause, cluster.World.Time);
                }
            }
        }));
    }

    private async Task<bool> DeleteAllAsync(int round)
    {
        // The first round always tries the change that makes the effects grow most.
        int kind = round == 0 ? 0 : cluster.World.Random.Next(3);
        bool isAfterDecision = round == 0 || cluster.World.Random.Next(2) == 0;
        Task? changing = null;
        Task ChangeOnce(IGroupRequest request) => request switch
        {
            SettleRequest { Committed: true } when isAfterDecision => changing ??= ChangeAsync(kind),
            TransactRequest { Step: TransactStep.Decide } when !isAfterDecision => changing ??= ChangeAsync(kind),
            _ => Task.CompletedTask,
        };

        RowTable table = await TableAsync();
        return await WriteAsync(
            [.. s_keys.Select(table.Delete)], s_keys, channel => new DelayedChannel(channel, ChangeOnce));
    }

    /// <returns>False: the transaction was rejected or cancelled.</returns>
    private async Task<bool> WriteAsync(
        WriteRequest[] actions, RowKey[] keys, Func<IPartitionChannel, IPartitionChannel> through)
    {
        Array.ForEach(actions, static action => action.Returned = ReturnedImage.None);
        byte[] token = new byte[16];
        cluster.World.Random.NextBytes(token);
        TransactRequest request = new() { Token = ByteString.CopyFrom(token), Actions = { actions } };
        report.OperationCount++;
        while (true)
        {
            Outcome<TransactResponse> outcome = await connection.Transactions(through)
                .WriteAsync(request, [.. keys.Select(static key => RowTable.HashOf(key.Partition))], default);
            if (outcome.Error is not { } error)
            {
                return outcome.Value.Verdict is TransactVerdict.Done or TransactVerdict.Repeated;
            }

            if (error.Status < 500 && error != ApiErrors.TransactionInProgress)
            {
                return false;
            }

            await Task.Delay(s_pause, cluster.World.Time);
        }
    }

    /// <summary>Switches the stream, the index or TTL, and waits until every group has the new schema.</summary>
    private async Task ChangeAsync(int kind)
    {
        bool Has(TableDefinition table) => kind switch
        {
            0 => table.Stream is not null,
            1 => table.GlobalIndexes.Any(static index => index.Status != IndexStatus.Deleting),
            _ => table.Ttl?.Status is TtlStatus.Enabling or TtlStatus.Enabled,
        };

        bool isWanted = !Has((await FindAsync()).Definition);
        StreamChange stream = new() { Enabled = isWanted, View = StreamView.NewAndOldImages };
        CatalogRequest change = kind switch
        {
            0 => new() { UpdateTable = new UpdateTableChange { Name = Name, Stream = stream } },
            1 => isWanted ? RowTable.AddIndex(Name, Index) : RowTable.DeleteIndex(Name, Index),
            _ => new() { UpdateTtl = new UpdateTimeToLiveChange { Table = Name, Attribute = "v", Enabled = isWanted } },
        };
        while (Has((await FindAsync()).Definition) != isWanted)
        {
            await connection.ChangeCatalogAsync(change);
            await Task.Delay(s_pause, cluster.World.Time);
        }
    }

    private async Task<RowTable> TableAsync()
        => new((await FindAsync()).Definition, (await connection.CatalogAsync(_revision)).Map!); // it has a table

    /// <summary>The table, once all groups have its schema. The first call creates it.</summary>
    private async Task<TableEntry> FindAsync()
    {
        while (true)
        {
            CatalogSnapshot catalog = await connection.CatalogAsync(_revision);
            _revision = catalog.Revision;
            if (catalog.Find(Name) is not { } table)
            {
                await connection.ChangeCatalogAsync(RowTable.Create(Name));
            }
            else if (!TableFacts.IsSchemaUnfinished(table.Definition))
            {
                return table;
            }

            await Task.Delay(s_pause, cluster.World.Time);
        }
    }

    private sealed class DelayedChannel(IPartitionChannel inner, Func<IGroupRequest, Task> before) : IPartitionChannel
    {
        public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        {
            await before(request);
            return await inner.SendAsync(request, token);
        }
    }
}
