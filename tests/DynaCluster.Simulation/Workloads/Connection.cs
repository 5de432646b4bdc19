using System.Text.Json.Nodes;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Topology;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Items;
using DynaCluster.Routing.Transactions;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Worlds;
using Google.Protobuf;

namespace DynaCluster.Simulation.Workloads;

/// <summary>A client's connection to one node. The client knows only that node's copy of the catalog. While the node is
/// down, it uses another one, as behind a load balancer. It retries what certainly did not happen, and nothing else.
/// </summary>
/// <param name="site">The number of the client's node.</param>
public sealed class Connection(SimulatedWorld world, SimulatedCluster cluster, int site)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_readDeadline = TimeSpan.FromSeconds(25);

    private long _revision;

    /// <summary>How long the client waits for a response.</summary>
    public TimeSpan Patience { get; init; } =
        TimeSpan.FromMilliseconds(world.Random.Next(2) == 0 ? world.Random.Next(80, 400) : 12_000);

    /// <summary>Serves <see cref="WriteAsync"/>, <see cref="GetAsync"/> and <see cref="Items"/> in place of the
    /// cluster's own groups, if it is set.</summary>
    public IItemStore? Store { get; init; }

    /// <summary>The process that the client is connected to. If no node serves, it is the last one that did.</summary>
    public NodeLife? Life
    {
        get => field = cluster.Nodes[site].Serving
            ?? (field is { Process.IsAlive: true } ? field : cluster.Serving.FirstOrDefault() ?? field);
    }

    /// <summary>Null until a node serves.</summary>
    public PartitionMap? Map => Life?.Host?.Catalog.Current.Map;

    /// <summary>Sends to the leaders of all groups.</summary>
    public IPartitionChannel Channel => field ??= cluster.Forms.HasController
        ? new ThroughNode(this, world.Time)
        : new ClusterChannel(cluster, world.Time, site)
        {
            Patience = Patience,
            Learn = splits => Life?.Host?.Catalog.Learn(splits),
        };

    private LocalItems Local => field ??= CreateItems(CreateClient(Channel));

    /// <summary>As long as a client thinks before its next request.</summary>
    public Task PauseAsync() => PauseAsync(cluster.Pace);

    /// <summary>As long as a client thinks that only reads.</summary>
    public Task PauseShortlyAsync() => PauseAsync(1);

    /// <returns>Null if the outcome is unknown.</returns>
    public async Task<WriteResponse?> WriteAsync(WriteRequest request)
    {
        Outcome<WriteResponse> outcome = await AskOwnerAsync(
            request, store => store.WriteAsync(KeyCodec.HashOf(request.Key.Span), request, default));
        if (outcome.Error is not { } error)
        {
            return outcome.Value;
        }

        return error.Code == ErrorCode.InternalFailure ? null : new WriteResponse
        {
            Error = new RequestError
            {
                Fate = RequestFate.Refused,
                Type = error.Type,
                Message = error.Message,
                Item = ByteString.CopyFrom(error.Item.Span),
            },
        };
    }

    /// <summary>Reads until there is a response.</summary>
    public async Task<GetResponse> GetAsync(GetRequest request)
    {
        Outcome<GetResponse> outcome = await AskOwnerAsync(
            request, store => store.GetAsync(KeyCodec.HashOf(request.Key.Span), request, default));
        return outcome.Error is { } error ? throw Rejected(error) : outcome.Value;
    }

    public IItemStore Items()
        => Store ?? CreateItems(CreateClient(cluster.Forms.TransactsThrough(Channel)), world.Random.Next());

    /// <summary>Drives transactions as a router does.</summary>
    /// <param name="through">Wraps the channel to the groups.</param>
    public TransactionClient Transactions(Func<IPartitionChannel, IPartitionChannel>? through = null)
        => new(CreateClient((through ?? cluster.Forms.TransactsThrough)(Channel)), new Random(world.Random.Next()));

    /// <summary>Sends a request of DynamoDB's JSON API to the node's router once. If the node dies first, the response
    /// is an InternalServerError.</summary>
    public Task<RouterResponse> CallAsync(string operation, string json) => CallAsync(operation, json, Patience);

    /// <summary>Sends a read to the node's router until it succeeds.</summary>
    public async Task<RouterResponse> ReadAsync(string operation, string json)
    {
        while (true)
        {
            RouterResponse response = await CallAsync(operation, json, s_readDeadline);
            if (response.Error is not { } error)
            {
                return response;
            }

            if (error.Status < 500 && !ApiErrors.IsThrottling(error.Type))
            {
                throw Rejected(error);
            }

            await Task.Delay(s_pause, world.Time);
        }
    }

    /// <returns>Null if the outcome is unknown. The catalog shows whether the change was made.</returns>
    public async Task<CatalogResponse?> ChangeCatalogAsync(CatalogRequest request)
    {
        CatalogResponse response = await Channel.AskAsync(request, CancellationToken.None);
        if (response.ErrorType.Length > 0)
        {
            await Task.Delay(cluster.Forms.HasController ? s_pauseMax : s_pause, world.Time);
        }

        return ((IGroupAnswer)response).Error is { Fate: RequestFate.Unknown } ? null : response;
    }

    /// <summary>The node's catalog, once it is as new as this revision and as the last one that was returned.</summary>
    public async Task<CatalogSnapshot> CatalogAsync(long revisionMin)
    {
        for (TimeSpan pause = s_pause; ; pause = Longer(pause))
        {
            if (Life?.Host?.Catalog.Current is { Map: not null } catalog
                && catalog.Revision >= Math.Max(revisionMin, _revision))
            {
                _revision = catalog.Revision;
                return catalog;
            }

            await Task.Delay(pause, world.Time);
        }
    }

    private static TimeSpan Longer(TimeSpan pause) => pause < s_pauseMax ? 2 * pause : pause;

    private static SimulationException Rejected(ApiError error)
        => new($"A read was rejected: {error.Type}: {error.Message}");

    private static LocalItems CreateItems(PartitionClient client, int seed = 0)
        => new(client, new TransactionClient(client, new Random(seed)));

    private PartitionClient CreateClient(IPartitionChannel channel)
    {
        ScriptedView view = new(() => Map)
        {
            HasSafeguards = site % 2 == 0, // the others stand for routers of the previous version
            Follow = (revision, _) => CatalogAsync(revision),
            SchemaVersions = table => Life?.Host?.Catalog.Current.Find(table)?.Schema.Version ?? 0,
        };
        return new(channel, view, world.Time, new Random(world.Random.Next()));
    }

    private async Task<NodeLife> ConnectAsync()
    {
        for (TimeSpan pause = s_pause; ; pause = Longer(pause))
        {
            if (Life is { Process.IsAlive: true } life)
            {
                return life;
            }

            await Task.Delay(pause, world.Time);
        }
    }

    private async Task<RouterResponse> CallAsync(string operation, string json, TimeSpan deadline)
    {
        NodeLife life = await ConnectAsync();
        try
        {
            return await life.Process.CallAsync(() => (life.Router ??= new SimulatedRouter(cluster, life, life.Host!))
                .CallAsync(operation, json, deadline)).OnContext();
        }
        catch (ProcessLostException)
        {
            return new RouterResponse(ApiErrors.InternalFailure, new JsonObject());
        }
    }

    private async ValueTask<Outcome<TAnswer>> AskOwnerAsync<TAnswer>(
        IGroupRequest request, Func<IItemStore, ValueTask<Outcome<TAnswer>>> send)
    {
        while (true)
        {
            Outcome<TAnswer> outcome = await send(Store ?? Local);
            if (outcome.Error?.Code != ErrorCode.NotApplied && !(request.IsRead && outcome.Error?.Status >= 500))
            {
                return outcome;
            }

            await Task.Delay(s_pause, world.Time);
        }
    }

    private Task PauseAsync(int pace) => Task.Delay(
        TimeSpan.FromTicks(world.Random.NextInt64(pace * cluster.Forms.ThinkMax.Ticks)), world.Time);

    /// <summary>Passes each request to the <see cref="ClusterPartitions"/> of the client's node.</summary>
    private sealed class ThroughNode(Connection connection, TimeProvider time) : IPartitionChannel
    {
        public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        {
            NodeLife life = await connection.ConnectAsync();

            // The client reroutes a read that timed out, while the node may still be working on it.
            IGroupRequest sent = request.IsRead ? PartitionCall.Of(request).Clone().Request! : request;
            try
            {
                return await life.Process.CallAsync(() => life.Partitions.SendAsync(sent, token)).OnContext()
                    .WaitAsync(connection.Patience, time, token);
            }
            catch (Exception lost) when (lost is ProcessLostException or TimeoutException)
            {
                return request.Refused(
                    new RequestError { Fate = request.IsRead ? RequestFate.NotApplied : RequestFate.Unknown });
            }
        }
    }
}
