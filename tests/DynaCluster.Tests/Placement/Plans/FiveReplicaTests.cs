using DynaCluster.Model.Errors;
using DynaCluster.Node.Cluster;
using DynaCluster.Placement.Plans;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Placement.Plans;

/// <summary>The nodes 1, 4 and 7 are in one zone, 2 and 5 in the next, and 3 and 6 in the last.</summary>
public sealed class FiveReplicaTests
{
    private readonly ElasticBed _bed = new(nodes: 5, groups: 4);

    private IEnumerable<NodeDefinition[]> Groups => _bed.Catalog.Snapshot.Placements.Values.Select(_bed.Load.MembersOf);

    [Theory]
    [InlineData(5)]
    [InlineData(9)]
    public void Every_group_gets_five_nodes_with_at_most_two_in_a_zone(int nodes)
    {
        _bed.Grow(nodes);
        Resize(5);
        Assert.All(Groups, static group => Assert.Equal([1, 2, 2], ZoneSizes(group)));
        Assert.All(Groups, static group => Assert.Equal(5, group.DistinctBy(node => node.Id).Count()));
        Assert.Empty(ResizePlan.Unfinished(_bed.Load, 5));
    }

    [Fact]
    public void A_third_node_in_a_zone_does_not_count()
    {
        Assert.Null(_bed.Register(7));
        Lose(5);
        Assert.Contains("can hold only 4", ResizePlan.FindObstacle(_bed.Load, 5), StringComparison.Ordinal);
        Resize(5);
        Assert.All(Groups, static group => Assert.Equal(3, group.Length));
    }

    [Fact]
    public void Of_two_lost_nodes_one_is_replaced_as_soon_as_there_is_a_node_for_it()
    {
        Resize(5);
        Lose(3);
        Lose(4);
        Assert.Empty(_bed.BeginMoves());
        _bed.Grow(6);
        _bed.Converge();
        Assert.All(Groups, static group => Assert.Equal((5, 1), (group.Length, group.Count(IsRemoved))));
        Assert.Null(_bed.Register(7));
        _bed.Converge();
        Assert.All(Groups, static group => Assert.Equal([1UL, 2, 5, 6, 7], IdsOf(group)));
    }

    [Fact]
    public void The_lost_member_that_stays_is_one_whose_zone_has_room()
    {
        Resize(5);
        Lose(4);
        Lose(5);
        Assert.Null(_bed.Register(7));
        _bed.Converge();
        Assert.All(Groups, static group => Assert.Equal([1UL, 2, 3, 5, 6], IdsOf(group)));
    }

    [Fact]
    public void A_drain_does_not_choose_a_node_that_has_the_group()
    {
        Resize(5);
        Assert.Contains("at most two in a zone", DrainChecks.FindObstacle(_bed.Load, 1, 0), StringComparison.Ordinal);
        _bed.Grow(6);
        _bed.Begin(ClusterTaskKind.Drain, node: 1);
        _bed.Converge();
        Assert.All(Groups, static group => Assert.Equal([2UL, 3, 4, 5, 6], IdsOf(group)));
    }

    [Fact]
    public void Three_replicas_end_in_three_zones_and_on_all_nodes()
    {
        Resize(5);
        Resize(3);
        Assert.All(Groups, static group => Assert.Equal([1, 1, 1], ZoneSizes(group)));
        Assert.DoesNotContain(0, _bed.BytesByNode());
    }

    [Fact]
    public void A_group_with_a_damaged_replica_does_not_shrink()
    {
        Resize(5);
        _bed.Adjust = static status => status.Replicas.Where(_ => status.Node == 4).ToList()
            .ForEach(static replica => replica.Damage = ReplicaDamage.Unreadable);
        Resize(3);
        Assert.All(Groups, static group => Assert.Equal(5, group.Length));
        Assert.Contains("node 4 is not healthy", ResizePlan.FindObstacle(_bed.Load, 3), StringComparison.Ordinal);
    }

    [Fact]
    public void An_unreachable_node_delays_shrinking_until_it_is_removed()
    {
        Resize(5);
        _bed.Down.Add(4);
        Resize(3);
        Assert.Contains("node 4 is unreachable", ResizePlan.FindObstacle(_bed.Load, 3), StringComparison.Ordinal);
        Assert.All(Groups, static group => Assert.Equal(5, group.Length));
        Lose(4);
        _bed.Converge();
        Assert.All(Groups, static group => Assert.Equal((3, 0), (group.Length, group.Count(IsRemoved))));
    }

    [Fact]
    public void A_group_does_not_shrink_into_two_zones()
    {
        Resize(5);
        Lose(3);
        Resize(3);
        Assert.All(Groups, static group => Assert.Equal(5, group.Length));
        Assert.Contains("only two zones", ResizePlan.FindObstacle(_bed.Load, 3), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_is_removed_without_force_only_if_another_can_take_its_place()
    {
        Resize(5);
        Assert.Contains("fewer than 5", _bed.Catalog.Remove(4, 1, 2, 3, 5).Error?.Message, StringComparison.Ordinal);
        _bed.Grow(6);
        Assert.Null(_bed.Catalog.Remove(4, 1, 2, 3, 6).Error);
    }

    [Fact]
    public void A_repeated_request_returns_the_running_task_and_another_count_replaces_it()
    {
        uint first = Begin(5).Value.Task.Id;
        Assert.Equal(first, Begin(5).Value.Task.Id);
        Assert.NotNull(Begin(4).Error);
        Assert.NotNull(_bed.Change(new() { Cancel = first }).Error);
        Assert.Null(Begin(3).Error);
        Assert.Equal(
            [ClusterTaskState.Cancelled, ClusterTaskState.Running],
            _bed.Catalog.Snapshot.Cluster.Tasks.Select(task => task.State));
    }

    [Theory]
    [InlineData(0, true, "each group has 5 replicas and tolerates two node failures.")]
    [InlineData(1, true, "replicas are missing, but each group tolerates a node failure.")]
    [InlineData(2, false, "one more failure would stop all groups.")]
    public void The_summary_says_how_many_more_nodes_may_fail(int down, bool tolerates, string summary)
    {
        Resize(5);
        _bed.Down.UnionWith(Enumerable.Range(1, down).Select(static node => (ulong)node));
        DataSafety safety = DataSafety.Of(ClusterSurvey.Compose(_bed.Catalog.Snapshot, _bed.Statuses()));
        Assert.EndsWith(summary, safety.Tell(new FakeTimeProvider()), StringComparison.Ordinal);
        Assert.Equal((down == 0, tolerates), (safety.IsComplete, safety.ToleratesNodeFailure));
    }

    private static ulong[] IdsOf(NodeDefinition[] group) => [.. group.Select(static node => node.Id).Order()];

    private static bool IsRemoved(NodeDefinition node) => node.State == NodeState.Removed;

    private static IEnumerable<int> ZoneSizes(NodeDefinition[] group)
        => group.CountBy(static node => node.Zone).Select(static zone => zone.Value).Order();

    private Outcome<CatalogResponse> Begin(uint replicas)
        => _bed.Change(new() { Begin = new() { Kind = ClusterTaskKind.Replicas, Replicas = replicas } });

    private void Resize(uint replicas)
    {
        Assert.Null(Begin(replicas).Error);
        _bed.Converge();
    }

    private void Lose(ulong node)
    {
        _bed.Down.Add(node);
        Assert.Null(_bed.Catalog.Remove(node).Error);
    }
}
