using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Owners;
using DynaCluster.Replication.Receiving;
using DynaCluster.Replication.Sync;
using DynaCluster.Routing.Items;
using Google.Protobuf;
using Grpc.Core;

namespace DynaCluster.Replication.Services;

/// <summary>
/// Handles requests from other regions and rejects regions that have not been registered. <see cref="RegionCallers"/>
/// verifies the caller's identity.
/// </summary>
internal sealed class RegionsService(RegionsServiceParts parts)
{
    private RollbackDetector Detector => parts.Gossip.Detector;

    /// <summary>Registers or removes the calling region, or only returns this region's definition.</summary>
    public async Task<RegionHelloResponse> HelloAsync(RegionHello hello, CancellationToken token)
    {
        if (hello.Region is { } region)
        {
            // Without run records, a hello may also introduce a third region.
            if ((hello.Leaves || hello.Runs is not null) && parts.Links.Find(region.Id) is { Definition: var known }
                && known.ClusterId == region.ClusterId && !Detector.Accepts(known, hello.Runs))
            {
                return new RegionHelloResponse { Refusal = RollbackDetector.Rejection };
            }

            CatalogRequest change = hello.Leaves
                ? new CatalogRequest { RemoveRegion = new RemoveRegionChange { Name = region.Name } }
                : new CatalogRequest
                {
                    AddRegion = new() { Region = region, Invitation = Invitations.HashOf(hello.Invitation) },
                };
            Outcome<TableDefinition> outcome = await parts.Role.Client.ChangeCatalogAsync(change, token);
            if (outcome.Error is { } error)
            {
                return new RegionHelloResponse { Refusal = error.Message, RefusalCode = (uint)error.Code };
            }
        }

        RegionHelloResponse response = new() { Region = OwnRegion.Of(parts.Role.Catalog.Current) };
        if (hello.ProbedCluster.Length > 0)
        {
            response.ReachesProbed =
                await new RegionRemoval(parts.Role, parts.Role.Trust).ReachesAsync(hello.ProbedCluster, token);
        }

        return response;
    }

    public async Task<DeliveryResponse> DeliverAsync(DeliveryRequest delivery, CancellationToken token)
    {
        if (!MayExchange(Find(delivery.Region, cluster: null), delivery.Runs))
        {
            return new DeliveryResponse { Verdict = DeliveryVerdict.Later, Reason = "the histories do not agree yet" };
        }

        DeliveryResponse response = await parts.Receiver.TakeAsync(delivery, token);
        response.Runs = response.Verdict == DeliveryVerdict.Taken ? await Detector.PresentAfterSaveAsync(token) : null;
        return response;
    }

    /// <summary>
    /// Merges the caller's reports before it builds the response, so that the response includes their effect.
    /// </summary>
    public async Task<SyncResponse> SyncAsync(SyncRequest request, CancellationToken token)
    {
        RegionLink link = Find(request.Region.Id, request.Region.ClusterId);
        if (!request.AcceptsPartial)
        {
            throw new RpcException(new Status(
                StatusCode.FailedPrecondition,
                $"nothing is exchanged with a version older than {FeatureLevels.OldestVersion}. Upgrade this region"));
        }

        if (MayExchange(link, request.Runs))
        {
            GlobalTableNews[] heard =
                parts.Gossip.Hear(link, request.Tables.Concat(request.OwnedTables), request.IsPartial);
            await parts.Gossip.LearnAsync(link, request.Region, token); // its endpoints may have changed
            await parts.Gossip.MergeAsync(heard, token);
            foreach (GlobalTableNews news in request.IsPartial ? heard : [])
            {
                parts.Gossip.Busy.Note(news.Definition.Global.Id, isAsked: true);
            }
        }

        TableEntry[]? busy = request.IsPartial ? parts.Gossip.Busy.List(withAsked: true) : null;
        SyncResponse response = new()
        {
            Region = OwnRegion.Of(parts.Role.Catalog.Current),
            Runs = Detector.Present(),
            Witnessed = Detector.RecordedOf(link.Definition),
            ReachesIntact = link.Health.IsReachable,
            Stretch = StrongStatus.OwnHealth(parts.Role, parts.Gossip.Probe),
            IsPartial = busy is not null,
            AcceptsPartial = true,
        };
        response.Stretch?.HasQuorum &= link.Recorded is not null; // until then, the gateway rejects the caller
        response.Tables.Add(parts.Gossip.ComposeFor(link, busy));
        response.ClockMs = parts.Role.Time.GetUtcNow().ToUnixTimeMilliseconds();
        return response;
    }

    public Task<RegionDigestResponse> DigestAsync(RegionDigestRequest request, CancellationToken token) => ReadAsync(
        request.Region,
        request.Table,
        async table => new RegionDigestResponse
        {
            Digest = await parts.Ranges.DigestAsync(table, request.Range, token),
        },
        static refusal => new RegionDigestResponse { Refusal = refusal });

    public Task<RegionVersionsResponse> ListAsync(RegionVersionsRequest request, CancellationToken token) => ReadAsync(
        request.Region,
        request.Table,
        async table => new RegionVersionsResponse
        {
            Versions = await parts.Ranges.ListAsync(table, request.Range, token),
        },
        static refusal => new RegionVersionsResponse { Refusal = refusal });

    public async Task<ReplicaPolicyResponse> PolicyAsync(ReplicaPolicyRequest request, CancellationToken token)
    {
        Find(request.Region, cluster: null);
        await parts.Role.Client.RefreshCatalogAsync(token);
        CatalogSnapshot catalog = parts.Role.Catalog.Current;
        if (catalog.Find(request.Table)?.Definition is not { } table
            || table.Global?.Find(request.Region) is not { Status: not TableReplicaStatus.Removed })
        {
            return new ReplicaPolicyResponse();
        }

        AccessRecord? policy = catalog.Access.Find(AccessKind.TablePolicy, AccessRecords.NameOf(table.Id));
        return new() { Replica = AccessRules.RulesOf(table, parts.Role.Trust.AsksForCredentials() ? policy : null) };
    }

    public Task<ClaimsResponse> ClaimsAsync(ClaimsRequest request, CancellationToken token)
    {
        Find(request.Region, cluster: null);
        return new TablePromotion(parts.Role, parts.Links).RespondAsync(request, token);
    }

    /// <summary>An older copy of this cluster must serve nothing, even before its catalog records that (hazard G25).
    /// </summary>
    public async Task<GatewayResponse> CallGatewayAsync(GatewayRequest request, CancellationToken token)
    {
        RegionLink caller = Find(request.Region, request.ClusterId);
        if (IsAccused(request))
        {
            return GatewayCalls.Failure(ApiErrors.StretchRolledBack);
        }

        // The calling node may be a router or a new node, and know less than its region.
        if (caller.Recorded is null)
        {
            return GatewayCalls.Failure(ApiErrors.NotApplied);
        }

        // The call may have waited for a leader that this node has only met since.
        GatewayResponse response = await parts.Gateway.AnswerAsync(request, token);
        return !IsAccused(request) ? response
            : GatewayCalls.Failure(request.IsRead ? ApiErrors.StretchRolledBack : ApiErrors.InternalFailure);
    }

    /// <summary>Whether the calling node, or any region, has seen a state of this cluster that this node lacks.
    /// </summary>
    private bool IsAccused(GatewayRequest request)
    {
        RegionRuns? own = Detector.Present();
        return Detector.IsAccused(own, request.Witnessed)
            || parts.Links.All.Any(link => Detector.IsAccused(own, link.Recorded));
    }

    /// <summary>A clone must neither deliver writes nor attract shipments to its endpoints (hazard X5).</summary>
    private bool MayExchange(RegionLink caller, RegionRuns? runs)
        => Detector.AcceptsCaller(caller, runs) && !parts.Role.Catalog.Current.IsRolledBack;

    /// <param name="region">The id of the calling region.</param>
    /// <param name="id">The table's global id.</param>
    private async Task<T> ReadAsync<T>(uint region, ByteString id, Func<uint, Task<T>> read, Func<string, T> reject)
    {
        Find(region, cluster: null);
        if (parts.Role.Catalog.Current.GlobalTables.GetValueOrDefault(id) is not { } table
            || !parts.Gossip.MayTouch(region, table))
        {
            return reject("the region has no replica of the table");
        }

        try
        {
            return await read(table.Schema.Id);
        }
        catch (TimeoutException e)
        {
            return reject(e.Message);
        }
    }

    /// <param name="cluster">The caller's cluster id; null if the request has none.</param>
    private RegionLink Find(uint region, string? cluster)
        => parts.Links.Find(region) is { } link && (cluster is null || link.Definition.ClusterId == cluster)
            ? link
            : throw new RpcException(new Status(
                StatusCode.PermissionDenied,
                $"region {parts.Role.Catalog.Current.Cluster.Region} does not know this region. Connect the regions "
                + "again with `dyna region add`"));
}

/// <summary>The dependencies of <see cref="RegionsService"/>.</summary>
internal sealed record RegionsServiceParts(ReplicatorParts Role, RegionLinks Links)
{
    public required RegionGossip Gossip { get; init; }

    public required RegionReceiver Receiver { get; init; }

    public required RegionRanges Ranges { get; init; }

    public Gateway Gateway { get; } = new(Role);
}
