using CsCheck;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Plans;
using DynaCluster.Protocol;
using DynaCluster.Tests.Placement.Catalog;

namespace DynaCluster.Tests.Placement.Plans;

/// <summary>Where the plan puts replicas, step by step by the catalog's rules.</summary>
public sealed class PlacementPlanTests
{
    private readonly CatalogBed _bed = new(groups: 4);

    [Fact]
    public void A_cluster_of_one_needs_nothing() => Assert.Null(PlacementPlan.Next(_bed.Snapshot));

    [Fact]
    public void Hazard13_A_second_zone_changes_nothing()
    {
        _bed.Register(CatalogBed.Node(2, "b"));
        Assert.Null(PlacementPlan.Next(_bed.Snapshot));
    }

    [Fact]
    public void A_third_node_in_a_known_zone_changes_nothing()
    {
        _bed.Register(CatalogBed.Node(2, "b"));
        _bed.Register(CatalogBed.Node(3, "b"));
        Assert.All(Rest(_bed).Placements.Values, placement => Assert.Single(placement.Replicas));
    }

    [Fact]
    public void Three_zones_get_a_replica_of_each_group()
    {
        GrowToThree();
        Assert.All(
            Rest(_bed).Placements.Values,
            placement => Assert.Equal([1, 2, 3], NodesOf(placement)));
    }

    [Fact]
    public void A_removed_node_keeps_its_replicas_until_another_can_take_them()
    {
        GrowToThree();
        Rest(_bed);
        _bed.Remove(2);
        Assert.Null(PlacementPlan.Next(_bed.Snapshot));
    }

    [Fact]
    public void A_fourth_node_takes_the_replicas_of_a_removed_one()
    {
        GrowToThree();
        Rest(_bed);
        _bed.Remove(2);
        _bed.Register(CatalogBed.Node(4, "b"));
        Assert.All(
            Rest(_bed).Placements.Values,
            placement => Assert.Equal([1, 3, 4], NodesOf(placement)));
    }

    [Fact]
    public void A_fourth_node_gets_its_share()
    {
        GrowToThree();
        Rest(_bed);
        _bed.Register(CatalogBed.Node(4, "b"));
        Assert.InRange(Loads(Rest(_bed))[4], 2, 3);
    }

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void Any_sequence_of_node_changes_comes_to_rest_with_every_group_in_as_many_zones_as_it_has_replicas()
        => Gen.Int[0, 5].Array[1, 12].Sample(
            static moves =>
            {
                CatalogBed bed = new(groups: 5);
                byte number = 1;
                foreach (int move in moves)
                {
                    if (move < 4)
                    {
                        bed.Register(CatalogBed.Node(++number, "abcd".Substring(move, 1)));
                    }
                    else
                    {
                        NodeDefinition[] active = [.. bed.Snapshot.Nodes.Values
                            .Where(node => node.State == NodeState.Active).OrderBy(node => node.Id)];
                        bed.Remove(active[number % active.Length].Id);
                    }

                    CheckAtRest(Rest(bed));
                }
            },
            iter: 300);

    [Fact]
    public void A_group_whose_new_node_is_lost_before_it_arrives_goes_to_another()
    {
        GrowToThree();
        Rest(_bed);
        _bed.Remove(3);
        _bed.Register(CatalogBed.Node(4, "c"));
        Place(_bed);
        _bed.Remove(4);
        _bed.Register(CatalogBed.Node(5, "c"));
        Place(_bed);
        Assert.All(
            _bed.Snapshot.Placements.Values,
            placement => Assert.Equal(
                [1UL, 2UL, 5UL], placement.Replicas.Where(one => !one.Leaving).Select(one => one.Node).Order()));
    }

    [Fact]
    public void A_replica_that_was_to_leave_stays_if_the_new_node_is_lost_and_there_is_no_other()
    {
        GrowToThree();
        Rest(_bed);
        _bed.Register(CatalogBed.Node(4, "b"));
        Place(_bed);
        _bed.Remove(4);
        Place(_bed);
        Assert.All(
            _bed.Snapshot.Placements.Values,
            placement => Assert.Equal(
                [(1, 1), (2, 2), (3, 3)],
                placement.Replicas.Where(one => !one.Leaving)
                    .Select(one => ((int)one.Node, Order(placement, one))).Order()));

        static int Order(GroupPlacement placement, PlacedReplica replica)
            => 1 + placement.Replicas.OrderBy(one => one.Replica).TakeWhile(one => one != replica).Count();
    }

    [Fact]
    public void A_removed_node_may_start_again_until_others_have_its_replicas()
    {
        GrowToThree();
        Rest(_bed);
        _bed.Remove(3);
        Assert.Null(_bed.Register(CatalogBed.Node(3, "c")).Error);
        Assert.Equal(NodeState.Removed, _bed.Snapshot.Nodes[3].State);
        _bed.Register(CatalogBed.Node(4, "c"));
        Rest(_bed);
        Assert.NotNull(_bed.Register(CatalogBed.Node(3, "c")).Error);
    }

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void Any_sequence_of_node_changes_in_which_groups_settle_late_comes_to_rest()
        => Gen.Int[0, 7].Array[1, 16].Sample(
            static moves =>
            {
                CatalogBed bed = new(groups: 5);
                byte number = 1;
                foreach (int move in moves)
                {
                    NodeDefinition[] active = [.. bed.Snapshot.Nodes.Values
                        .Where(node => node.State == NodeState.Active).OrderBy(node => node.Id)];
                    if (move < 4)
                    {
                        bed.Register(CatalogBed.Node(++number, "abcd".Substring(move, 1)));
                    }
                    else if (move < 6)
                    {
                        bed.Remove(active[number % active.Length].Id);
                    }
                    else
                    {
                        SettleReachable(bed);
                    }

                    Place(bed);
                }

                do
                {
                    SettleReachable(bed);
                }
                while (Place(bed));
                CheckAtRest(bed.Snapshot);
                Assert.True(
                    bed.Snapshot.Placements.Values.All(one => one.Replicas.All(replica => !replica.Leaving))
                    || bed.Snapshot.Nodes.Values.Where(node => node.State == NodeState.Active)
                        .Select(node => node.Zone).Distinct().Count() < 3);
            },
            iter: 300);

    private static ulong[] NodesOf(GroupPlacement placement)
        => [.. placement.Replicas.Select(replica => replica.Node).Order()];

    private static void CheckAtRest(CatalogSnapshot catalog)
    {
        NodeDefinition[] active = [.. catalog.Nodes.Values.Where(node => node.State == NodeState.Active)];
        int zones = active.Select(node => node.Zone).Distinct().Count();
        foreach (GroupPlacement placement in catalog.Placements.Values)
        {
            PlacedReplica[] staying = [.. placement.Replicas.Where(replica => !replica.Leaving)];
            string[] occupied = [.. staying
                .Where(replica => catalog.Nodes[replica.Node].State == NodeState.Active)
                .Select(replica => catalog.Nodes[replica.Node].Zone)];
            Assert.True(staying.Length is 1 or 3);
            Assert.Equal(occupied.Length, occupied.Distinct().Count());
            Assert.True(zones < 3 || occupied.Length == 3, $"{zones} zones, replicas in {string.Join(", ", occupied)}");
        }
    }

    /// <summary>Takes all steps that can be taken before anything has moved.</summary>
    private static bool Place(CatalogBed bed)
    {
        bool any = false;
        for (int step = 0; PlacementPlan.Next(bed.Snapshot) is { } change; step++)
        {
            Assert.True(step < 200, "the plan does not come to rest");
            Assert.Null(bed.Place(change).Error);
            any = true;
        }

        return any;
    }

    /// <summary>Groups arrive at nodes that are there.</summary>
    private static void SettleReachable(CatalogBed bed)
    {
        CatalogSnapshot now = bed.Snapshot;
        foreach (GroupPlacement placement in now.Placements.Values)
        {
            if (placement.Replicas.All(one => one.Leaving || now.Nodes[one.Node].State == NodeState.Active))
            {
                bed.Settle(placement.Group);
            }
        }
    }

    private static CatalogSnapshot Rest(CatalogBed bed)
    {
        for (int step = 0; step < 200; step++)
        {
            CatalogSnapshot now = bed.Snapshot;
            if (PlacementPlan.Next(now) is not { } change)
            {
                return now;
            }

            Assert.Null(bed.Place(change).Error);
            bed.Settle(change.Group);
        }

        throw new InvalidOperationException("the plan does not come to rest");
    }

    private static Dictionary<ulong, int> Loads(CatalogSnapshot catalog) => catalog.Placements.Values
        .SelectMany(placement => placement.Replicas).GroupBy(replica => replica.Node)
        .ToDictionary(node => node.Key, node => node.Count());

    private void GrowToThree()
    {
        _bed.Register(CatalogBed.Node(2, "b"));
        _bed.Register(CatalogBed.Node(3, "c"));
    }
}
