using DynaCluster.Model.Errors;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using DynaCluster.Replication;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Receiving;
using DynaCluster.Replication.Services;
using DynaCluster.Replication.Sync;
using DynaCluster.Routing.Items;
using Google.Protobuf;

namespace DynaCluster.Tests.Replication.Services;

/// <summary>The gateway is node 1, and has started run 2 after run 1 had reached the count 10.</summary>
public sealed class GatewayRollbackTests : IDisposable
{
    private readonly ReplicationBed _bed = new();
    private readonly RunLedger _ledger;
    private readonly RegionLinks _links;
    private readonly RegionsService _service;

    public GatewayRollbackTests()
    {
        StoredRuns disk = new() { Own = RunsOf(1, 10, 1), Others = { RunsOf(2, 10) } };
        _ledger = new RunLedger(disk, run: 2, static _ => Task.CompletedTask);
        ReplicatorParts parts = _bed.Parts with { Runs = _ledger };
        _bed.Groups.OnCatalog = static _ => new CatalogResponse();
        _links = new RegionLinks(parts.Connect);
        _links.Follow(_bed.Catalog.Current);
        _service = new RegionsService(new RegionsServiceParts(parts, _links)
        {
            Gossip = new RegionGossip(parts, new GroupSurvey(parts), _links),
            Receiver = new RegionReceiver(parts),
            Ranges = new RegionRanges(parts),
        });
    }

    private RegionLink Link => _links.All.Single();

    public void Dispose() => _links.Dispose();

    [Fact]
    public async Task HazardG25_A_region_is_served_once_it_has_responded()
    {
        Assert.Equal(ApiErrors.OwnerUnreachable.Message, await CallAsync(null));
        Link.NoteRecorded(Seen(RunsOf(1, 10), RunsOf(2, 12)));
        Link.Lose("it is down");
        Assert.Null(await CallAsync(Seen(RunsOf(1, 9))));
    }

    [Fact]
    public async Task HazardG25_The_first_call_of_a_node_that_has_seen_a_later_state_is_rejected()
        => Assert.Equal(ApiErrors.StretchRolledBack.Message, await CallAsync(Seen(RunsOf(1, 11))));

    [Fact]
    public async Task HazardG25_A_node_that_knows_less_than_its_region_is_rejected_too()
    {
        Link.NoteRecorded(Seen(RunsOf(1, 11)));
        Link.NoteRecorded(null); // a new node has responded
        Assert.Equal(ApiErrors.StretchRolledBack.Message, await CallAsync(null));
    }

    [Fact]
    public async Task HazardG25_A_call_fails_if_it_was_served_by_an_older_copy_that_the_gateway_met_meanwhile()
    {
        Link.NoteRecorded(Seen(RunsOf(1, 10), RunsOf(2, 11)));
        _bed.Groups.OnCatalog = _ =>
        {
            _ledger.Change(static all => all.Others[0] = RunsOf(2, 10, 1));
            return new CatalogResponse();
        };
        Assert.Equal(ApiErrors.StretchRolledBack.Message, await CallAsync(null));
    }

    private static RunHistory RunsOf(byte node, params ulong[] counts) => new()
    {
        Incarnation = ByteString.CopyFrom(node),
        Runs = { counts.Select(static (count, at) => new NodeRun { Number = (ulong)at + 1, Id = 7, Count = count }) },
    };

    private static RegionRuns Seen(params RunHistory[] nodes) => new() { Nodes = { nodes } };

    private async Task<string?> CallAsync(RegionRuns? recorded)
    {
        RegionDefinition caller = ReplicationBed.Region;
        GatewayRequest ping = new() { Region = caller.Id, ClusterId = caller.ClusterId, Ping = new() };
        ping.Witnessed = recorded;
        return GatewayCalls.ErrorOf(await _service.CallGatewayAsync(ping, TestContext.Current.CancellationToken))
            ?.Message;
    }
}
