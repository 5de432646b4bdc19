using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Owners;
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
    /// <summary>Polling all groups for the other regions' progress takes at most 1/N of the time.</summary>
    private const int SurveyRest = 10;

    /// <summary>The interval between checks of which groups this node ships for.</summary>
    private static readonly TimeSpan s_shippingLook = TimeSpan.FromMilliseconds(250);

    private readonly ReplicatorParts _parts;
    private readonly RegionLinks _links;
    private readonly GroupSurvey _survey;
    private readonly Disassociations _disassociations;
    private readonly ReplicaDeletions _deletions;
    private readonly RegionPump _pump;
    private readonly RegionsServiceParts _service;
    private readonly KeyedTasks<RegionLink> _exchanges;
    private readonly KeyedTasks<(LaneKey Lane, RegionLink Link)> _lanes;
    private readonly KeyedTasks<uint> _handovers;
    private readonly CancellationTokenSource _stop = new();
    private object? _chosen;
    private Task _running = Task.CompletedTask;

    public RegionReplicator(ReplicatorParts parts)
    {
        _parts = parts;
        _links = new RegionLinks(parts.Connect);
        _survey = new GroupSurvey(parts);
        _disassociations = new Disassociations(parts, _survey, _links);
        _deletions = new ReplicaDeletions(parts, _survey.Busy);
        _pump = new RegionPump(parts, _links, _survey);
        Metrics = new ReplicationMetrics(() => _pump.Pending());
        _service = new RegionsServiceParts(parts, _links)
        {
            Gossip = new RegionGossip(parts, _survey, _links),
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
        _handovers = new KeyedTasks<uint>(
            (table, token) => new Handover(table, new(parts, _links, _survey, _service.Ranges)).RunAsync(token),
            (table, fault) => parts.Log.ReplicationFaulted($"handover of table {table}", fault),
            restart);
        StrongStatus strong = new(parts, _links, _survey, _service.Gossip.Probe);
        Metrics.ObserveStrongTables(strong.Clusters, strong.Tables);
    }

    internal ReplicationMetrics Metrics { get; }

    /// <summary>The RegionAdmin service, for the console.</summary>
    public RegionAdmin.RegionAdminBase Admin => new RegionAdminService(AdminParts);

    /// <summary>The service for other regions, to be called directly instead of over gRPC.</summary>
    internal RegionsService Answers => new(_service);

    private RegionAdminParts AdminParts => new(_parts, _links, _survey, _service.Ranges)
    {
        Probe = _service.Gossip.Probe,
    };

    /// <summary>Maps the region and operator services that <see cref="AddServices"/> has registered.</summary>
    public static void MapServices(IEndpointRouteBuilder routes)
    {
        routes.MapGrpcService<RegionsEndpoint>();
        routes.MapGrpcService<RegionAdminService>();
    }

    public void AddServices(IServiceCollection services)
    {
        services.AddSingleton(_service).AddSingleton(AdminParts);
        services.AddGrpc().AddServiceOptions<RegionsEndpoint>(
            static options => options.ResponseCompressionAlgorithm = "gzip"); // uses the fastest level by default
    }

    /// <inheritdoc cref="RegionCallers.Admit(HttpContext, uint)"/>
    public bool AdmitRegion(HttpContext call, uint claimedRegion)
        => new RegionCallers(_parts, _parts.Trust).Admit(call, claimedRegion);

    public void Start() => _running = Task.WhenAll(SurveyAsync(), FollowCatalogAsync(), ProbeAsync());

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelOnContextAsync();
        await _running;
        await _handovers.DisposeAsync();
        await _lanes.DisposeAsync();
        await _exchanges.DisposeAsync();
        _links.Dispose();
        Metrics.Dispose();
        _stop.Dispose();
    }

    /// <summary>Starts and stops exchanges, lanes and handovers to match the catalog and the groups' leaders.</summary>
    private Task FollowCatalogAsync() => RepeatAsync("lanes", async () =>
    {
        CatalogSnapshot catalog = _parts.Catalog.Current;
        _links.Follow(catalog);
        await _exchanges.SetAsync([.. _links.All]);
        if (_pump.Choose() is var chosen && !ReferenceEquals(chosen, _chosen))
        {
            await _lanes.SetAsync(chosen);
            _chosen = chosen;
        }

        await _handovers.SetAsync(Handover.Choose(_parts, catalog, _survey.Busy));
        return catalog.Regions.Count == 0 ? null : s_shippingLook;
    });

    private Task SurveyAsync() => RepeatAsync("survey", async () =>
    {
        await new RewindRelease(_parts, _service.Gossip).RunAsync(_stop.Token);
        CatalogSnapshot catalog = _parts.Catalog.Current;
        if (catalog.GlobalTables.Count == 0)
        {
            return null;
        }

        long startedAt = _parts.Time.GetTimestamp();
        await _survey.PollAsync(table => _service.Gossip.MergeOf(table).PurgeHorizon(), _stop.Token);
        TimeSpan rest = _parts.Time.GetElapsedTime(startedAt) * SurveyRest;
        await _disassociations.EndAsync(_stop.Token);
        await _deletions.EndAsync(_stop.Token);
        TimeSpan pause = _survey.Busy.IsAnyCreating ? Limits.RegionSyncPauseMin : Limits.RegionSyncPause;
        return rest > pause ? rest : pause;
    });

    private Task ProbeAsync() => RepeatAsync("probe", async () =>
    {
        if (!_parts.Catalog.Current.Cluster.IsStretch())
        {
            return null;
        }

        await _service.Gossip.Probe.RunAsync(_stop.Token);
        return LeaderProbe.Pause;
    });

    /// <summary>Runs an action after each change of the catalog. Failures are logged and retried.</summary>
    /// <param name="act">Returns the longest delay before its next run, or null to wait only for a change.</param>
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
            // The replicator is stopping.
        }
    }
}
