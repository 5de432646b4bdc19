using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Receiving;
using DynaCluster.Replication.Services;
using DynaCluster.Replication.Sync;
using Grpc.Core;

namespace DynaCluster.Tests.Replication.Services;

/// <summary>What this region says to another one that asks, and what it takes from it.</summary>
public sealed class RegionsServiceTests : IDisposable
{
    private readonly ReplicationBed _bed = new();
    private readonly List<CatalogRequest> _changes = [];
    private readonly RegionLinks _links;
    private readonly GroupSurvey _survey;
    private readonly RegionsServiceParts _parts;

    public RegionsServiceTests()
    {
        _bed.Groups.OnCatalog = request =>
        {
            _changes.Add(request);
            return new CatalogResponse();
        };
        _links = new RegionLinks(_bed.Parts.Connect);
        _links.Follow(_bed.Catalog.Current);
        _survey = new GroupSurvey(_bed.Parts);
        _parts = new RegionsServiceParts(_bed.Parts, _links)
        {
            Gossip = new RegionGossip(_bed.Parts, _survey, _links),
            Receiver = new RegionReceiver(_bed.Parts),
            Ranges = new RegionRanges(_bed.Parts),
        };
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _links.Dispose();

    [Fact]
    public async Task A_region_that_was_not_introduced_is_refused()
        => Assert.Equal(StatusCode.PermissionDenied, await RefusalOfAsync(region => region.Id++));

    [Fact]
    public async Task Another_cluster_with_the_name_of_a_known_region_is_refused()
        => Assert.Equal(StatusCode.PermissionDenied, await RefusalOfAsync(region => region.ClusterId = "c3"));

    [Fact]
    public async Task A_region_with_too_old_a_program_is_refused()
    {
        RpcException refusal = await Assert.ThrowsAsync<RpcException>(
            () => new RegionsService(_parts).SyncAsync(new SyncRequest { Region = ReplicationBed.Region }, Token));
        Assert.Contains("Upgrade this region", refusal.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_region_with_too_old_a_program_hears_of_no_table_and_its_link_says_why()
    {
        RegionLink link = _links.Find(ReplicationBed.There)!;
        using CancellationTokenSource stop = new();
        SyncRequest? sent = null;
        _bed.Other.OnSync = request =>
        {
            sent = request;
            stop.Cancel();
            return new SyncResponse();
        };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => new RegionExchange(_bed.Parts, link, _parts.Gossip).RunAsync(stop.Token));

        Assert.Equal((0, LinkHealth.OlderProgram), (sent?.Tables.Count, link.Health.Problem));
    }

    [Fact]
    public async Task The_answer_tells_of_the_tables_that_this_region_shares()
        => Assert.Equal("things", Assert.Single((await SyncAsync(ReplicationBed.Region)).Tables).Definition.Name);

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task Only_a_partial_request_keeps_the_reports_that_it_omits(bool isPartial, int kept)
    {
        await SyncAsync(ReplicationBed.Region, Theirs());
        SyncResponse response = await new RegionsService(_parts).SyncAsync(
            new SyncRequest { Region = ReplicationBed.Region, IsPartial = isPartial, AcceptsPartial = true }, Token);
        Assert.Equal((isPartial, kept), (response.IsPartial, _links.Find(ReplicationBed.There)!.News.Count));
    }

    [Fact]
    public async Task What_is_known_already_changes_nothing()
    {
        await SyncAsync(ReplicationBed.Region, Theirs());
        Assert.Empty(_changes);
    }

    [Fact]
    public async Task What_another_region_knows_better_is_merged()
    {
        TableDefinition theirs = Theirs();
        theirs.Global.Replicas[1].Version++;
        await SyncAsync(ReplicationBed.Region, theirs);
        Assert.Equal(theirs, Assert.Single(_changes).MergeTable.Theirs);
    }

    [Fact]
    public async Task A_region_that_moved_is_found_again()
    {
        RegionDefinition moved = ReplicationBed.Region;
        moved.Endpoints[0] = "10.0.0.9:8001";
        await SyncAsync(moved);
        Assert.Equal(
            ["10.0.0.9:8001", "10.0.0.1:8001"], Assert.Single(_changes).AddRegion.Region.Endpoints);
    }

    [Fact]
    public async Task A_given_endpoint_stays_first_when_the_region_names_32_others_which_are_noted_once()
    {
        RegionDefinition known = ReplicationBed.Region, large = ReplicationBed.Region;
        known.GivenEndpoints.Add(known.Endpoints);
        large.Endpoints.Clear();
        large.Endpoints.Add(Enumerable.Range(0, 32).Select(static node => $"inner-{node}:8001"));
        await _parts.Gossip.LearnAsync(new RegionLink(0, known, _bed.Parts.Connect(known)), large, Token);
        known = _changes[0].AddRegion.Region;
        await _parts.Gossip.LearnAsync(new RegionLink(0, known, _bed.Parts.Connect(known)), large, Token);
        Assert.Equal(
            ["10.0.0.1:8001", .. large.Endpoints.Take(31)], Assert.Single(_changes).AddRegion.Region.Endpoints);
    }

    [Fact]
    public void A_region_that_shares_a_table_and_was_not_introduced_is_shown_as_a_problem()
    {
        _bed.IsIntroduced = false;
        _bed.Know(TableReplicaStatus.Active);
        _links.Follow(_bed.Catalog.Current);
        RegionStatusResponse status = new RegionAdminService(
            new RegionAdminParts(_bed.Parts, _links, _survey, _parts.Ranges)).Status();
        Assert.Contains("dyna region add there", Assert.Single(status.Regions).Problem, StringComparison.Ordinal);
    }

    private TableDefinition Theirs()
    {
        TableDefinition theirs = _bed.Catalog.Current.Find(ReplicationBed.Table)!.Definition.Clone(); // it is there
        theirs.Global.OwnRegion = ReplicationBed.There;
        return theirs;
    }

    private async Task<StatusCode> RefusalOfAsync(Action<RegionDefinition> change)
    {
        RegionDefinition region = ReplicationBed.Region;
        change(region);
        return (await Assert.ThrowsAsync<RpcException>(() => SyncAsync(region))).StatusCode;
    }

    private Task<SyncResponse> SyncAsync(RegionDefinition region, params TableDefinition[] tables)
    {
        SyncRequest request = new() { Region = region, AcceptsPartial = true };
        request.Tables.Add(tables.Select(static table => new GlobalTableNews { Definition = table }));
        return new RegionsService(_parts).SyncAsync(request, Token);
    }
}
