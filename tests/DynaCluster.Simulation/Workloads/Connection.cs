using DynaCluster.Model;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Topology;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Transactions;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Worlds;
using Google.Protobuf;

namespace DynaCluster.Simulation.Workloads;

/// <summary>A client's way to the cluster over the lives of its nodes. It retries what certainly did not happen, and
/// nothing else.</summary>
/// <param name="site">The node beside which the client is.</param>
public sealed class Connection(SimulatedWorld world, SimulatedCluster cluster, int site)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(2);

    /// <summary>It is renewed only when a group reports a split.</summary>
    private PartitionMap _map = cluster.Ring.Map;

    /// <summary>How long the client waits for a response.</summary>
    public TimeSpan Patience { get; init; } =
        TimeSpan.FromMilliseconds(world.Random.Next(2) == 0 ? world.Random.Next(80, 400) : 12_000);

    private ClusterChannel Channel
        => field ??= new(cluster, world.Time, site) { Patience = Patience, Learn = _ => _map = cluster.Ring.Map };

    /// <summary>As long as a client thinks before its next request.</summary>
    public Task PauseAsync() => PauseAsync(cluster.Pace);

    /// <summary>As long as somebody thinks who only asks.</summary>
    public Task PauseShortlyAsync() => PauseAsync(1);

    /// <returns>Null: the outcome is unknown.</returns>
    public async Task<WriteResponse?> WriteAsync(WriteRequest request)
    {
        WriteResponse response = await AskOwnerAsync(request.Key, request);
        while (response.Error is { Type: PartitionClient.StaleSchemaType } && IsLatestRecordedSchema(request.Target))
        {
            await Task.Delay(s_pause, world.Time);
            response = await AskOwnerAsync(request.Key, request);
        }

        return response.Error is { Fate: RequestFate.Unknown } ? null : response;
    }

    /// <summary>Recording starts with a new schema version, which a deposed leader may not know yet. It then applies
    /// nothing, and a router retries. All nodes that know the version may be down at that moment.</summary>
    private bool IsLatestRecordedSchema(Target target) => cluster.Forms.Backups is not null && (!cluster.Serving.Any()
        || (cluster.Serving.Select(life => life.Host?.Catalog.Current.Find(target.Table)?.Schema)
                .MaxBy(static schema => schema?.Version) is { } latest
            && (latest.Version < target.SchemaVersion
                || (latest.Version == target.SchemaVersion && latest.Recording > 0))));

    /// <summary>Drives transactions as a router does.</summary>
    /// <param name="through">Wraps the channel to the groups.</param>
    public TransactionClient Transactions(Func<IPartitionChannel, IPartitionChannel>? through = null) => new(
            new PartitionClient(
                (through ?? cluster.Forms.TransactsThrough)(Channel), () => _map, world.Time,
                new Random(world.Random.Next()))
            {
                SchemaVersion = table => cluster.Serving
                    .Max(life => life.Host?.Catalog.Current.Find(table)?.Schema.Version) ?? 0,
            },
            new Random(world.Random.Next()));

    /// <summary>Reads until it is answered: a read that was lost is asked again.</summary>
    public async Task<GetResponse> GetAsync(GetRequest request)
    {
        GetResponse response = await AskOwnerAsync(request.Key, request);
        Accept(response.Error);
        return response;
    }

    /// <inheritdoc cref="GetAsync"/>
    public async Task<RangeResponse> ReadRangeAsync(RangeRequest request)
    {
        int marks = request.Index is > 0 and <= Limits.LocalIndexesMax ? 1 : 0;
        ulong HashOf(ByteString key) => KeyCodec.HashOf(key.Span[marks..]);
        ulong low = HashOf(request.Low);
        ulong high = !request.High.Span.StartsWith(request.Low.Span[..(sizeof(uint) + marks)]) ? ulong.MaxValue
            : HashOf(request.High) == low ? low
            : HashOf(request.High) - 1;
        RangeResponse page = new();
        for (ulong next = !request.After.IsEmpty ? HashOf(request.After) : request.Reverse ? high : low; ;)
        {
            // As a router does, it visits the groups of its own map, which may differ from that of the request.
            (_, ulong first, ulong last) = _map.At(_map.PositionOf(next));
            RangeRequest part = request.Clone();
            (part.Target.Group, part.Target.RangeEpoch) = _map.OwnerOf(next);
            part.Limit -= part.Limit > 0 ? page.Scanned : 0;
            RangeResponse response = await Channel.AskAsync(part, CancellationToken.None);
            if (response.Error?.Splits.Count > 0)
            {
                continue;
            }

            Accept(response.Error);
            page = new RangeResponse(response)
            {
                Items = ByteString.CopyFrom([.. page.Items, .. response.Items]),
                Count = page.Count + response.Count,
                Scanned = page.Scanned + response.Scanned,
            };
            if (page.Stopped || (request.Reverse ? first <= low : last >= high))
            {
                return page;
            }

            next = request.Reverse ? first - 1 : last + 1;
        }
    }

    /// <summary>Whatever it answers, or null when it is lost: the catalog shows whether it happened.</summary>
    public async Task<CatalogResponse?> ChangeCatalogAsync(CatalogRequest request)
    {
        try
        {
            return await Channel.AskAsync(request, CancellationToken.None);
        }
        catch (ProcessLostException)
        {
            return null;
        }
    }

    /// <summary>The newest catalog that a node knows, and not an older one than this revision.</summary>
    public async Task<CatalogSnapshot> CatalogAsync(long revisionMin)
    {
        while (true)
        {
            CatalogSnapshot? newest = cluster.Serving
                .Select(static life => life.Host?.Catalog.Current)
                .OfType<CatalogSnapshot>()
                .MaxBy(static catalog => catalog.Revision);
            if (newest is { Map: not null } && newest.Revision >= revisionMin)
            {
                return newest;
            }

            await Task.Delay(s_pause, world.Time);
        }
    }

    private async ValueTask<TAnswer> AskOwnerAsync<TAnswer>(ByteString key, IGroupRequest<TAnswer> request)
        where TAnswer : class, IGroupAnswer, new()
    {
        while (true)
        {
            (request.Target!.Group, request.Target.RangeEpoch) = _map.OwnerOf(KeyCodec.HashOf(key.Span));
            if (await Channel.AskAsync(request, CancellationToken.None) is var answer
                && answer.Error is not { Splits.Count: > 0 })
            {
                return answer;
            }
        }
    }

    private static void Accept(RequestError? error)
    {
        if (error is not null)
        {
            throw new SimulationException($"A read was refused: {error.Type}: {error.Message}");
        }
    }

    private Task PauseAsync(int pace) => Task.Delay(
        TimeSpan.FromTicks(world.Random.NextInt64(pace * cluster.Forms.ThinkMax.Ticks)), world.Time);
}
