using CsCheck;
using DynaCluster.Placement.Plans;

namespace DynaCluster.Tests.Placement.Plans;

/// <summary>How leaders are spread over nodes.</summary>
public sealed class LeaderPlanTests
{
    [Fact]
    public void One_leader_more_than_another_node_is_even_enough()
        => Assert.Null(LeaderPlan.Next([new LedGroup(1, 1, [1, 2])]));

    [Fact]
    public void A_node_that_leads_two_gives_one_to_a_node_that_leads_none()
        => Assert.Equal(
            new LeaderMove(1, 1, 2), LeaderPlan.Next([new LedGroup(1, 1, [1, 2]), new LedGroup(2, 1, [1, 2])]));

    [Fact]
    public void A_node_whose_replica_is_behind_gets_nothing()
        => Assert.Null(LeaderPlan.Next([new LedGroup(1, 1, [1]), new LedGroup(2, 1, [1])]));

    [Fact]
    public void The_spread_comes_to_rest_even()
        => Gen.ULong[1, 3].Array[1, 20].Sample(leaders =>
        {
            List<LedGroup> groups = [.. leaders.Select((leader, i) => new LedGroup((uint)i, leader, [1, 2, 3]))];
            for (int step = 0; LeaderPlan.Next(groups) is { } move; step++)
            {
                Assert.True(step < leaders.Length, "it goes on for ever");
                groups[(int)move.Group] = groups[(int)move.Group] with { Leader = move.To };
            }

            int[] load = [.. Enumerable.Range(1, 3).Select(node => groups.Count(group => group.Leader == (ulong)node))];
            Assert.True(load.Max() - load.Min() <= 1);
        });

    [Fact]
    public void The_node_that_leads_only_the_catalog_gets_a_data_group()
        => Assert.Equal(
            new LeaderMove(1, 1, 2),
            LeaderPlan.Next([new LedGroup(0, 2, [1, 2]), new LedGroup(1, 1, [1, 2]), new LedGroup(2, 1, [1, 2])]));

    [Fact]
    public void The_catalog_stays_while_the_loads_of_the_nodes_differ_little()
        => Assert.Null(LeaderPlan.Next([
            new LedGroup(0, 1, [1, 2]), new LedGroup(1, 1, [1, 2]) { Processors = 0.9 },
            new LedGroup(2, 2, [1, 2]) { Processors = 0.7 }]));

    [Fact]
    public void A_node_makes_room_for_a_leader_that_cannot_move_to_the_idle_node()
        => Assert.Equal(
            new LeaderMove(3, 2, 3),
            LeaderPlan.Next([new LedGroup(1, 1, [1, 2]), new LedGroup(2, 1, [1, 2]), new LedGroup(3, 2, [2, 3])]));

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public void In_three_zones_every_node_ends_up_leading_the_same_number_of_data_groups(int nodesPerZone)
        => Gen.Int.Sample(seed =>
        {
            Random random = new(seed);
            List<LedGroup> groups = CreateGroups(random, nodesPerZone);
            Balance(groups);
            Assert.All(
                groups.Skip(1).CountBy(static group => group.Leader), led => Assert.Equal(4 / nodesPerZone, led.Value));
        });

    [Fact]
    public void Transfers_end_whatever_the_loads_are()
        => Gen.Int.Sample(
            static seed =>
            {
                Random random = new(seed);
                Balance([.. CreateGroups(random, nodesPerZone: random.Next(1, 5))
                    .Select(group => group with { Processors = random.Next(3) == 0 ? 1.5 * random.NextDouble() : 0 })]);
            },
            iter: 5000);

    /// <summary>The catalog and twelve data groups, whose replicas are spread evenly in each of three zones.</summary>
    private static List<LedGroup> CreateGroups(Random random, int nodesPerZone)
    {
        ulong[][] zones = [.. Enumerable.Range(0, 3).Select(zone
            => Enumerable.Range(0, 13).Select(at => (ulong)((10 * zone) + (at % nodesPerZone))).ToArray())];
        Array.ForEach(zones, nodes => random.Shuffle(nodes.AsSpan(1)));
        return [.. Enumerable.Range(0, 13).Select(group
            => new LedGroup((uint)group, zones[random.Next(3)][group], [.. zones.Select(nodes => nodes[group])]))];
    }

    private static void Balance(List<LedGroup> groups)
    {
        for (int step = 0; LeaderPlan.Next(groups) is { } move; step++)
        {
            Assert.True(step < 5 * groups.Count, "The transfers do not end.");
            groups[(int)move.Group] = groups[(int)move.Group] with { Leader = move.To };
        }
    }
}
