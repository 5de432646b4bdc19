using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Comparing;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Owners;
using DynaCluster.Replication.Receiving;
using DynaCluster.Replication.Sync;
using Google.Protobuf;
using Grpc.Core;

namespace DynaCluster.Replication.Services;

/// <summary>The admin service for managing regions, available on every replicator.</summary>
internal sealed class RegionAdminService(RegionAdminParts parts) : RegionAdmin.RegionAdminBase
{
    private readonly RegionIntroduction _introduction = new(parts.Role, parts.Role.Trust);
    private readonly TablePromotion _promotion = new(parts.Role, parts.Links);

    public override Task<InviteRegionResponse> InviteRegion(InviteRegionRequest request, ServerCallContext context)
        => _introduction.InviteAsync(context.CancellationToken);

    public override Task<AddRegionResponse> AddRegion(AddRegionRequest request, ServerCallContext context)
        => _introduction.AddAsync(request, context.CancellationToken);

    public override Task<AddRegionResponse> AcceptInvitation(AcceptInvitationRequest request, ServerCallContext context)
        => _introduction.AcceptAsync(request, context.CancellationToken);

    public override Task<RemoveRegionResponse> RemoveRegion(RemoveRegionRequest request, ServerCallContext context)
        => new RegionRemoval(parts.Role, parts.Role.Trust).RemoveAsync(request, context.CancellationToken);

    public override Task<RejoinRegionResponse> RejoinRegion(RejoinRegionRequest request, ServerCallContext context)
        => new RegionRejoin(parts.Role, parts.Links).RunAsync(request, context.CancellationToken);

    public override async Task<DiscardTableResponse> DiscardTable(
        DiscardTableRequest request, ServerCallContext context)
    {
        if (!parts.Role.Catalog.Current.Cluster.IsStretch())
        {
            return new() { Refusal = "This is not a stretch cluster. Give one of its nodes as --endpoint." };
        }

        Outcome<TableDefinition> deleted = await parts.Role.Client.ChangeTableAsync(
            request.Table, new() { DeleteTable = new() { Name = request.Table } }, context.CancellationToken);
        return new() { Refusal = deleted.Error?.Message ?? "" };
    }

    public override Task<PromoteTableResponse> PromoteTable(PromoteTableRequest request, ServerCallContext context)
        => _promotion.PromoteAsync(request.Table, context.CancellationToken);

    public override async Task<RegionStatusResponse> RegionStatus(
        RegionStatusRequest request, ServerCallContext context)
    {
        RegionStatusResponse response = Status();
        response.Promotions.Add(request.ChecksPromotions ? await _promotion.CheckAsync(context.CancellationToken) : []);
        return response;
    }

    public RegionStatusResponse Status()
    {
        CatalogSnapshot catalog = parts.Role.Catalog.Current;
        RegionStatusResponse response = new()
        {
            Own = OwnRegion.Of(catalog),
            RolledBackWitness = catalog.Cluster.RegionStanding?.Witness ?? "",
            StoppedTables = { RegionRejoin.StoppedTables(catalog).Select(static table => table.Name) },
            StrongTables = { new StrongStatus(parts.Role, parts.Links, parts.Survey, parts.Probe).Tables() },
        };
        response.Regions.Add(parts.Links.All.Select(link => ReportOf(catalog, link))
            .Concat(UnregisteredRegions(catalog))
            .OrderBy(static region => region.Definition.Name, StringComparer.Ordinal));
        return response;
    }

    public override async Task<VerifyTableResponse> VerifyTable(
        VerifyTableRequest request, ServerCallContext context)
    {
        CatalogSnapshot catalog = parts.Role.Catalog.Current;
        if (catalog.Find(request.Table) is not { Definition.Global: { } global } table)
        {
            return new VerifyTableResponse { Refusal = ApiErrors.NoGlobalTable(request.Table).Message };
        }

        if (parts.Links.All.FirstOrDefault(link => link.Definition.Name == request.Region) is not { } link
            || global.Find(link.Id)?.IsDestination() != true)
        {
            return new VerifyTableResponse { Refusal = $"{request.Table} has no replica in {request.Region}." };
        }

        try
        {
            return await new TableVerification(parts.Role, parts.Ranges, table, link)
                .RunAsync((int)Math.Min(request.Limit, Model.Limits.DifferencesMax), context.CancellationToken);
        }
        catch (Exception e) when (e is RegionUnreachableException or TimeoutException)
        {
            return new VerifyTableResponse { Refusal = e.Message };
        }
    }

    /// <summary>
    /// Reports the regions that are not registered here, but have a replica of one of this region's tables because a
    /// third region added it.
    /// </summary>
    private IEnumerable<RegionReport> UnregisteredRegions(CatalogSnapshot catalog)
        => catalog.GlobalTables.Values
            .SelectMany(static table => table.Definition.Global.Others().Where(GlobalTables.IsDestination))
            .Where(replica => parts.Links.Find(replica.RegionId) is null)
            .DistinctBy(static replica => replica.RegionId)
            .Select(replica =>
            {
                RegionReport report = new()
                {
                    Definition = new RegionDefinition { Name = replica.Region, Id = replica.RegionId },
                    Problem = $"it has not been added in this region; run `dyna region add {replica.Region} "
                        + "--endpoints HOST:GRPCPORT`",
                };
                report.Links.Add(LinksTo(catalog, replica.RegionId));
                return report;
            });

    private RegionReport ReportOf(CatalogSnapshot catalog, RegionLink link)
    {
        LinkHealth health = link.Health;
        RegionReport report = new()
        {
            Definition = link.Definition,
            Reachable = health.IsReachable,
            Problem = health.Problem,
            IsRolledBack = health.IsRolledBack,
            RoundTripUs = (long)health.RoundTrip.TotalMicroseconds,
            ClockOffsetMs = health.ClockOffset,
        };
        report.Links.Add(LinksTo(catalog, link.Id));
        return report;
    }

    private IEnumerable<LinkReport> LinksTo(CatalogSnapshot catalog, uint region)
        => from one in parts.Survey.To(region)
           let table = catalog.Find(one.Lane.Table)
           where table is not null
           orderby table.Schema.Name, one.Lane.Group
           select LinkOf(table.Schema.Name, one.Lane, one.State);

    private LinkReport LinkOf(string table, LaneKey lane, ShippingState state)
    {
        LinkReport report = new()
        {
            Table = table,
            Group = lane.Group,
            State = new(state) { Place = new(state.Place) { CopiedTo = ByteString.Empty } }, // omit an item's key
            LagMs = parts.Survey.LagOf(state),
        };
        report.LagHistoryMs.Add(parts.Survey.LagsOf(lane));
        return report;
    }
}

/// <summary>The dependencies of <see cref="RegionAdminService"/>.</summary>
internal sealed record RegionAdminParts(
    ReplicatorParts Role, RegionLinks Links, GroupSurvey Survey, RegionRanges Ranges)
{
    public LeaderProbe Probe { get; init; } = new(Role);
}
