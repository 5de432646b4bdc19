using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Receiving;
using DynaCluster.Replication.Services;
using DynaCluster.Replication.Shipping;
using DynaCluster.Replication.Sync;
using DynaCluster.Replication.Telemetry;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace DynaCluster.Replication;

/// <summary>
/// A node's cross-region replicator. It sends this region's writes to other regions, receives theirs, and reports this
/// region's state to them. It keeps no state beyond what the groups and the catalog store, and no client request waits
/// for it. Its owner starts it; disposing it stops it and waits for it to finish.
/// </summary>
public sealed class RegionReplicator : IAsyncDisposable
{
    private readonly ReplicatorParts _parts;
    private readonly RegionLinks _links;
    private readonly GroupSurvey _survey;
    private readonly RegionPump _pump;
    private readonly RegionsServiceParts _service;
    private readonly KeyedTasks<RegionLink> _exchanges;
    private readonly KeyedTasks<(LaneKey Lane, RegionLink Link)> _lanes;
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;

    /// <param name="trust">Null: regions are taken at their word.</param>
    public RegionReplicator(ReplicatorParts parts, RegionTrust? trust = null)
    {
        _parts = parts;
        _links = new RegionLinks(parts.Connect);
        _survey = new GroupSurvey(parts);
        _pump = new RegionPump(parts, _links, _survey);
        Metrics = new ReplicationMetrics(() => _pump.Pending());
        _service = new RegionsServiceParts(parts, _links)
        {
            Gossip = new RegionGossip(parts, _survey, _links) { Trust = trust ?? RegionTrust.None },
            Receiver = new RegionReceiver(parts),
            Ranges = new RegionRanges(parts),
        };
        LaneParts shared = new(parts, _service.Gossip, _service.Ranges, Metrics);

        // A replication failure must never stop the node from serving its own region.
        RestartPolicy restart = new(Limits.ShipmentDelayMax, parts.Time);
        _exchanges = new KeyedTasks<RegionLink>(
            (link, token) => new RegionExchange(parts, link, _service.Gossip).RunAsync(token),
            (link, fault) => parts.Log.ReplicationFaulted($"exchange with {link.Definition.Name}", fault),
            restart);
        _lanes = new KeyedTasks<(LaneKey Lane, RegionLink Link)>(
            (key, token) => new ShippingLane(key.Lane, key.Link, shared).RunAsync(token),
            (key, fault) => parts.Log.ReplicationFaulted($"{key.Lane}", fault),
            restart);
    }

    internal ReplicationMetrics Metrics { get; }

    /// <summary>What operators ask, for a door that does not speak gRPC.</summary>
    public RegionAdmin.RegionAdminBase Admin => new RegionAdminService(AdminParts);

    /// <summary>What other regions ask, without a way in between.</summary>
    internal RegionsService Answers => new(_service);

    private RegionAdminParts AdminParts
        => new(_parts, _links, _survey, _service.Ranges) { Trust = _service.Gossip.Trust };

    /// <summary>Maps what other regions and operators ask, where <see cref="AddServices"/> registered it.</summary>
    public static void MapServices(IEndpointRouteBuilder routes)
    {
        routes.MapGrpcService<RegionsEndpoint>();
        routes.MapGrpcService<RegionAdminService>();
    }

    public void AddServices(IServiceCollection services)
    {
        services.AddSingleton(_service).AddSingleton(AdminParts);
        services.AddGrpc().AddServiceOptions<RegionsEndpoint>(
            static options => options.ResponseCompressionAlgorithm = "gzip"); // it comes with the fastest level
    }

    /// <inheritdoc cref="RegionCallers.Admit(HttpContext, uint)"/>
    public bool AdmitRegion(HttpContext call, uint said)
        => new RegionCallers(_parts, _service.Gossip.Trust).Admit(call, said);

    public void Start() => _running = Task.WhenAll(SurveyAsync(), FollowAsync());

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelOnContextAsync();
        await _running;
        await _lanes.DisposeAsync();
        await _exchanges.DisposeAsync();
        _links.Dispose();
        Metrics.Dispose();
        _stop.Dispose();
    }

    /// <summary>Regions and lanes as the catalog and the leaders of groups want them.</summary>
    private Task FollowAsync() => RepeatAsync("lanes", async () =>
    {
        CatalogSnapshot catalog = _parts.Catalog.Current;
        _links.Follow(catalog);
        await _exchanges.SetAsync([.. _links.All]);
        await _lanes.SetAsync(_pump.Choose());
        return catalog.Regions.Count == 0 ? null : Limits.ShippingLook;
    });

    private Task SurveyAsync() => RepeatAsync("survey", async () =>
    {
        CatalogSnapshot catalog = _parts.Catalog.Current;
        if (catalog.GlobalTables.Count == 0)
        {
            return null;
        }

        long begun = _parts.Time.GetTimestamp();
        await _survey.LookAsync(_stop.Token);
        TimeSpan rest = _parts.Time.GetElapsedTime(begun) * Limits.SurveyRest;
        TimeSpan pause = RegionNews.IsAnyCreating(catalog) ? Limits.RegionSyncPauseMin : Limits.RegionSyncPause;
        return rest > pause ? rest : pause;
    });

    /// <summary>Never faults.</summary>
    /// <param name="act">Says after which time it is to be done again at the latest; null: when the catalog changes.
    /// </param>
    private async Task RepeatAsync(string name, Func<Task<TimeSpan?>> act)
    {
        try
        {
            while (true)
            {
                _stop.Token.ThrowIfCancellationRequested();
                Task replaced = _parts.Catalog.Replaced;
                TimeSpan? pause = Limits.ShipmentDelayMax;
                try
                {
                    pause = await act();
                }
                catch (Exception fault) when (!_stop.IsCancellationRequested)
                {
                    _parts.Log.ReplicationFaulted(name, fault);
                }

                await Task.WhenAny(
                    replaced, Task.Delay(pause ?? Timeout.InfiniteTimeSpan, _parts.Time, _stop.Token).OnContext());
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // Stopping is the one reason to leave.
        }
    }
}
