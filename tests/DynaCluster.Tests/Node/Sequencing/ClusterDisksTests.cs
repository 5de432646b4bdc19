using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Node.Sequencing;
using DynaCluster.Placement.Catalog;
using DynaCluster.Simulation.Disks;
using DynaCluster.Tests.Node.Cluster;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Node.Sequencing;

/// <summary>Node 1 of three; replica 11 of the group is there, 12 on node 2, 13 on node 3.</summary>
public sealed class ClusterDisksTests
{
    private static readonly Membership s_three = new(11, 12, 13);

    private readonly CatalogView _catalog = new();
    private readonly FakeTimeProvider _time = new();
    private readonly SimulatedSpace _own = new();
    private readonly ClusterDisks _disks;

    public ClusterDisksTests()
    {
        _catalog.Advance(Catalogs.Of(
            1,
            [Catalogs.Node(1), Catalogs.Node(2), Catalogs.Node(3)],
            Catalogs.Placement(1, (11, 1), (12, 2), (13, 3))));
        _disks = new ClusterDisks(1, _own, _catalog, _time);
    }

    [Theory]
    [InlineData(false, false, false, false)]
    [InlineData(true, false, false, false)]
    [InlineData(false, true, false, false)]
    [InlineData(true, true, false, true)]
    [InlineData(false, true, true, true)]
    [InlineData(true, true, true, true)]
    public void A_group_may_grow_as_long_as_most_of_its_voters_have_room(
        bool isFirstFull, bool isSecondFull, bool isThirdFull, bool isRefused)
    {
        Hear(isFirstFull, isSecondFull, isThirdFull);
        Assert.Equal(isRefused, _disks.LacksQuorum(s_three));
    }

    [Fact]
    public void A_lone_voter_has_its_own_disk_only()
    {
        Hear(true, false, false);
        Assert.True(_disks.LacksQuorum(new Membership(11)));
    }

    [Theory]
    [InlineData(false, false, false, false)]
    [InlineData(true, false, false, true)]
    [InlineData(true, true, false, true)]
    [InlineData(true, true, true, false)]
    public void A_node_gives_way_when_another_one_has_room(
        bool isFirstFull, bool isSecondFull, bool isThirdFull, bool givesWay)
    {
        Hear(isFirstFull, isSecondFull, isThirdFull);
        Assert.Equal(givesWay, _disks.GivesWay);
    }

    [Fact]
    public void A_node_alone_gives_way_to_nobody()
    {
        _own.SetNearlyFull(true);
        _disks.Hear([]);
        Assert.False(_disks.GivesWay);
    }

    [Fact]
    public void A_disk_at_the_threshold_gives_way_once_and_for_as_long_as_it_stays_there()
    {
        List<bool> gaveWay = [];
        for (int look = 0; look < 100; look++)
        {
            Hear(look % 10 == 0, false, false); // now and then it is below the reserve
            gaveWay.Add(_disks.GivesWay);
            _time.Advance(Limits.FitnessLookPause);
        }

        Assert.DoesNotContain(false, gaveWay);
        _time.Advance(Limits.DiskRest);
        Hear(false, false, false);
        Assert.False(_disks.GivesWay);
    }

    [Fact]
    public void A_node_that_starts_anew_is_not_taken_for_a_full_one()
    {
        Hear(true, false, false);
        Hear(true, false, null);
        bool isRefusedAtOnce = _disks.LacksQuorum(s_three);
        _time.Advance(2 * ClusterDisks.DiskSilenceMax);
        Hear(true, false, null);
        Assert.Equal((false, true), (isRefusedAtOnce, _disks.LacksQuorum(s_three)));
    }

    [Fact]
    public void HazardE30_A_full_follower_is_paused_only_while_the_others_respond_and_have_space()
    {
        _disks.ChoosePaused(critical: [3], healthy: [1, 2]);
        Assert.Equal(13UL, Assert.Single(_disks.PausedReplicas));
        _disks.ChoosePaused(critical: [3], healthy: [1]);
        Assert.Empty(_disks.PausedReplicas);
        _disks.ChoosePaused(critical: [], healthy: [1, 2]);
        Assert.Empty(_disks.PausedReplicas);
    }

    private void Hear(bool isFirstFull, bool? isSecondFull, bool? isThirdFull)
    {
        _own.SetNearlyFull(isFirstFull);
        _disks.Hear([(2, isSecondFull), (3, isThirdFull)]);
    }
}
