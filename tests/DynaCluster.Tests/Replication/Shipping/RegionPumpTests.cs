using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Shipping;
using DynaCluster.Replication.Sync;

namespace DynaCluster.Tests.Replication.Shipping;

/// <summary>Which groups node 1 ships for. Node 2 is a replicator, too, and node 3 is none.</summary>
public sealed class RegionPumpTests : IDisposable
{
    private readonly ReplicationBed _bed = new();
    private readonly RegionLinks _links;
    private readonly GroupSurvey _survey;
    private readonly RegionPump _pump;

    public RegionPumpTests()
    {
        _bed.Know(TableReplicaStatus.Active, Node(1), Node(2), Node(3));
        _links = new RegionLinks(_bed.Parts.Connect);
        _links.Follow(_bed.Catalog.Current);
        _survey = new GroupSurvey(_bed.Parts);
        _pump = new RegionPump(_bed.Parts, _links, _survey);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IEnumerable<uint> Chosen => _pump.Choose().Select(one => one.Lane.Group);

    public void Dispose() => _links.Dispose();

    [Fact]
    public void It_ships_for_groups_that_it_leads()
    {
        _bed.Leaders[2] = 2;
        Assert.Equal([1U, 3U, 4U], Chosen);
    }

    [Fact]
    public void It_ships_for_groups_whose_leader_does_not()
    {
        _bed.Leaders[2] = 3;
        Assert.Equal([1U, 2U, 3U, 4U], Chosen);
    }

    [Fact]
    public void Nobody_is_sent_anything_when_no_other_region_has_the_table()
    {
        _bed.Know(TableReplicaStatus.Deleting, Node(1));
        Assert.Empty(Chosen);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(2, false)]
    public async Task It_helps_out_where_changes_wait_and_nobody_ships(ulong shipper, bool helps)
    {
        _bed.Leaders[2] = 2;
        _links.Find(ReplicationBed.There)!.Reach(TimeSpan.Zero, 0); // it is in the catalog
        _bed.Groups.OnReplicate = (request, _) => Task.FromResult(new ReplicationResponse
        {
            Status = new ShippingStatusResponse { States = { State(request.Group, shipper) } },
        });
        await _survey.PollAsync(static _ => 0, Token);
        _bed.Time.Advance(2 * RegionPump.ShipmentNeglect);
        Assert.Equal(helps, Chosen.Contains(2U));
    }

    private static NodeDefinition Node(ulong id) => new()
    {
        Id = id,
        State = NodeState.Active,
        Replicator = id != 3,
        Storage = true,
        NodeAddress = $"10.0.0.{id}:8002",
    };

    private ShippingState State(uint group, ulong shipper) => new()
    {
        Table = ReplicationBed.Table,
        Region = ReplicationBed.There,
        Place = new ShippingPlace { Membership = ReplicationBed.Membership },
        OldestAtMs = group == 2 ? _bed.Time.GetUtcNow().ToUnixTimeMilliseconds() : 0,
        ShippedBy = shipper,
    };
}
