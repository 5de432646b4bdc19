using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Topology;
using DynaCluster.Node.Groups;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Caching;
using DynaCluster.Routing.Transactions;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using DynaCluster.Simulation.Worlds;
using Google.Protobuf;

namespace DynaCluster.Simulation.Workloads;

/// <summary>
/// Routers with small caches count up rows, alone and in transactions, and read them with GetItem, Query and Scan.
/// Every read from a cache must show what its router was told, and what any router was told more than a second earlier.
/// A cached read of the GSI must show what an uncached one showed more than a second earlier.
/// </summary>
public sealed class CachedRows(SimulatedCluster cluster, RowTable table, RunReport report)
{
    /// <summary>Room for a few entries in each shard, and so few marks that tags share them.</summary>
    private const int CacheBytes = 128 * 1024;
    private const int GroupsOfMarks = 32;
    private const int ReadersPerRouter = 2;
    private const int ReadsDuringTransaction = 20;

    /// <summary>Two rows of a partition in each quarter of the ring.</summary>
    private static readonly RowKey[] s_keys =
    [
        .. Enumerable.Range(0, 100).Select(static at => $"cached-{at}")
            .DistinctBy(static partition => RowTable.HashOf(partition) >> 62)
            .SelectMany(static partition => new RowKey[] { new(partition, 0), new(partition, 1) }),
    ];

    /// <summary>For each row, when a router was told which count.</summary>
    private readonly Dictionary<RowKey, List<(long At, long Count)>> _told = s_keys.ToDictionary(
        static key => key, static _ => new List<(long, long)>());

    /// <summary>When uncached reads showed which sum of the counts in the GSI.</summary>
    private readonly List<(long At, long Sum)> _indexed = [];

    private SimulatedWorld World => cluster.World;

    private RowTable Table => table;

    private RunReport Report => report;

    private CacheForms Forms => cluster.Forms.Caching ?? new CacheForms();

    public async Task RunAsync(int operations)
    {
        Router[] routers = [.. Enumerable.Range(0, cluster.Nodes.Count + 1).Select(site => new Router(this, site))];
        bool isOver = false;
        Task readingIndex = ReadIndexAsync(routers, () => isOver);
        Task reading = Task.WhenAll(
            from router in routers
            from reader in Enumerable.Range(0, ReadersPerRouter)
            select router.ReadAsync(() => isOver));
        await Task.WhenAll(routers.Skip(1).Select(router => router.WriteAsync(operations))); // one only reads
        long end = World.Now + (3 * Limits.CacheLagMax.Ticks);
        while (World.Now < end || routers.Sum(static router => router.Cache.Hits) == 0)
        {
            await Task.Delay(GroupReplica.CacheWatchHold, World.Time); // without a hit, the run reaches its step limit
        }

        isOver = true;
        await Task.WhenAll(reading, readingIndex);
        foreach (Router router in routers)
        {
            report.HitCount += router.Cache.Hits;
            await router.Cache.DisposeAsync();
        }
    }

    private static long SumOf(IGroupAnswer page)
        => RowTable.RowsOf((RangeResponse)page).Sum(static one => one.Row.Count);

    private static async Task<T> RouteAsync<T>(Connection connection, T read, ulong hash)
        where T : IReplicaRead
    {
        PartitionMap map = connection.Map ?? (await connection.CatalogAsync(revisionMin: 0)).Map!;
        (read.Target!.Group, read.Target.RangeEpoch) = map.OwnerOf(hash);
        return read;
    }

    private async Task ReadIndexAsync(Router[] routers, Func<bool> isOver)
    {
        Connection uncached = new(World, cluster, site: 0) { Patience = Limits.CacheLagMax };
        while (!isOver())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(World.Random.Next(60)), World.Time);
            RangeRequest request = await RouteAsync(
                uncached, table.ReadGlobalIndex(value: 0, isScan: World.Random.Next(2) == 0), RowTable.HashOf(0));
            if (World.Random.Next(4) > 0)
            {
                await CheckIndexAsync(routers[World.Random.Next(routers.Length)].Cache, request);
            }
            else if (await uncached.Channel.SendAsync(request, CancellationToken.None) is { Error: null } page)
            {
                _indexed.Add((World.Now, SumOf(page)));
            }
        }
    }

    private async Task CheckIndexAsync(CachingChannel cache, RangeRequest request)
    {
        long least = _indexed.Where(one => one.At < World.Now - Limits.CacheLagMax.Ticks)
            .Select(static one => one.Sum).DefaultIfEmpty().Max();
        long bypasses = cache.Bypasses;
        ValueTask<IGroupAnswer> reading = cache.SendAsync(request, CancellationToken.None);
        bool isCached = cache.Bypasses == bypasses;
        if (await reading is { Error: null } page && isCached && SumOf(page) < least)
        {
            report.Find(Checker.Cache, $"a read of the GSI showed the sum {SumOf(page)}, not {least}");
        }
    }

    private long CountBefore(RowKey key, long time)
        => _told[key].Where(one => one.At < time).Select(static one => one.Count).DefaultIfEmpty().Max();

    private Connection Connect(int site) => new(World, cluster, site % cluster.Nodes.Count)
    {
        Patience = TimeSpan.FromMilliseconds(World.Random.Next(300, 3000)),
    };

    /// <param name="reads">Reads have their own connection, so that in a scripted cluster they stay with a follower.
    /// </param>
    private CachingChannel NewCache(Connection reads, Connection others)
        => new(
            Forms.Below(new ReadsApart(reads.Channel, others.Channel), World),
            new CacheSettings(CacheBytes, World.Time, fault => report.Find(Checker.None, $"cache: {fault}"))
            {
                CountGroups = static () => GroupsOfMarks,
                IsAlone = _ => cluster.Nodes.Count == 1,
                Seed = World.Random.Next(),
            });

    private sealed class ReadsApart(IPartitionChannel reads, IPartitionChannel others) : IPartitionChannel
    {
        public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
            => await (request is IReplicaRead ? reads : others).SendAsync(request, token);
    }

    private sealed class Router
    {
        private readonly CachedRows _rows;
        private readonly Dictionary<RowKey, long> _own = s_keys.ToDictionary(static key => key, static _ => 0L);
        private readonly Connection _connection;
        private readonly PartitionClient _client;

        public Router(CachedRows rows, int site)
        {
            (_rows, _connection) = (rows, rows.Connect(site));
            Cache = rows.NewCache(_connection, rows.Connect(site));
            _client = new PartitionClient(
                rows.Forms.Above(Cache), new ScriptedView(() => _connection.Map), World.Time,
                new Random(World.Random.Next()));
        }

        public CachingChannel Cache { get; }

        private SimulatedWorld World => _rows.World;

        private RowTable Table => _rows.Table;

        public async Task WriteAsync(int operations)
        {
            TransactionClient transactions = new(_client, new Random(World.Random.Next()));
            for (int at = 0; at < operations; at++)
            {
                await PauseAsync(World.Random.Next(8) == 0 ? 1500 : 100);
                RowKey[] keys = [.. s_keys.OrderBy(_ => World.Random.Next()).Take(2)];
                await (World.Random.Next(4) == 0 ? TransactAsync(transactions, keys) : UpdateAsync(keys[0]));
                await Task.WhenAll(keys.Select(ReadAsync));
            }
        }

        public async Task ReadAsync(Func<bool> isOver)
        {
            while (!isOver())
            {
                await PauseAsync(60);
                await ReadAsync(s_keys[World.Random.Next(s_keys.Length)]);
            }
        }

        private Task PauseAsync(int milliseconds)
            => Task.Delay(TimeSpan.FromMilliseconds(World.Random.Next(milliseconds)), World.Time);

        private async Task UpdateAsync(RowKey key)
        {
            WriteRequest update = Table.Add(key, value: 0, count: 1);
            update.Condition = World.Random.Next(4) == 0 ? Table.Condition("n < :x", 0) : ByteString.Empty;
            Outcome<WriteResponse> outcome = await _client.AskAsync(RowTable.HashOf(key.Partition), update, default);
            Tell(key, RowTable.RowOf(
                outcome.Error is { } error ? ByteString.CopyFrom(error.Item.Span) : outcome.Value.Attributes)?.Count
                    ?? 0);
        }

        private async Task TransactAsync(TransactionClient transactions, RowKey[] keys)
        {
            long[] before = [.. keys.Select(key => _rows.CountBefore(key, World.Now))];
            byte[] token = new byte[16];
            World.Random.NextBytes(token);
            TransactRequest request = new()
            {
                Token = ByteString.CopyFrom(token),
                Actions = { keys.Select(key => new WriteRequest(Table.Add(key, 0, 1)) { Returned = default }) },
            };
            Task<Outcome<TransactResponse>> writing = transactions.WriteAsync(
                request, [.. keys.Select(static key => RowTable.HashOf(key.Partition))], CancellationToken.None)
                    .AsTask();
            for (int round = 0; round < ReadsDuringTransaction && !writing.IsCompleted; round++)
            {
                await Task.WhenAny(writing, Task.WhenAll([PauseAsync(3), .. keys.Select(ReadAsync)]));
            }

            Outcome<TransactResponse> outcome = await writing;
            for (int at = 0; at < keys.Length && outcome is { Error: null, Value.Verdict: TransactVerdict.Done }; at++)
            {
                Tell(keys[at], before[at] + 1);
            }
        }

        private void Tell(RowKey key, long count)
        {
            _own[key] = Math.Max(_own[key], count);
            _rows._told[key].Add((World.Now, count));
        }

        private async Task ReadAsync(RowKey key)
        {
            int kind = World.Random.Next(5);
            RowKey[] keys = kind < 2 ? [key] : [.. s_keys.Where(other => other.Partition == key.Partition)];
            IReplicaRead request = await RouteAsync(_connection, RequestOf(kind, key), RowTable.HashOf(key.Partition));
            long[] least = [.. keys.Select(one
                => Math.Max(_own[one], _rows.CountBefore(one, World.Now - Limits.CacheLagMax.Ticks)))];
            long bypasses = Cache.Bypasses;
            ValueTask<IGroupAnswer> reading = Cache.SendAsync(request, default);
            bool isCached = Cache.Bypasses == bypasses;
            IGroupAnswer response = await reading;
            List<(RowKey Key, Row Row)> rows = response is RangeResponse page ? RowTable.RowsOf(page)
                : RowTable.RowOf(((GetResponse)response).Item) is { } row ? [(key, row)]
                : [];
            for (int at = 0; at < keys.Length && isCached && response.Error is null; at++)
            {
                long count = rows.Where(one => one.Key == keys[at]).Sum(static one => one.Row.Count);
                if (count < least[at])
                {
                    _rows.Report.Find(
                        Checker.Cache, $"a read of kind {kind} showed {count} for {keys[at]}, not {least[at]}");
                }
            }
        }

        private IReplicaRead RequestOf(int kind, RowKey key)
        {
            if (kind < 2)
            {
                return new GetRequest(Table.Get(key)) { Consistent = false };
            }

            (uint group, ulong low, ulong high) = Table.Map.At(Table.Map.PositionOf(RowTable.HashOf(key.Partition)));
            RangeRequest range = kind == 4
                ? Table.Scan(group, low, high)
                : Table.Query(key.Partition, kind == 2 ? (byte)0 : RowTable.ValueIndex);
            (range.Consistent, range.MaxBytes) = (false, Limits.PageBytesMax);
            return range;
        }
    }
}
