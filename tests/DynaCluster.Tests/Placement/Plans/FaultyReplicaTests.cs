using DynaCluster.Model.Errors;
using DynaCluster.Placement.Plans;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Placement.Plans;

/// <summary>How the controller treats replicas that are damaged or have lost log entries.</summary>
public sealed class FaultyReplicaTests
{
    private readonly ElasticBed _bed = new(nodes: 3, groups: 2);

    private GroupPlacement Group => _bed.Catalog.Snapshot.Placements[1];

    [Fact]
    public void A_voter_that_has_lost_entries_is_replaced_on_its_node_after_it_has_left()
    {
        ulong old = Renew();
        PlacedReplica successor = Group.Replicas[^1];
        Assert.Equal((3UL, true), (successor.Node, Group.IsRenewed(old)));
        Assert.Equal(2, Group.WantedVoters().Count);
        _bed.Catalog.Settle(1);
        Assert.Contains(successor.Replica, Group.WantedVoters());
    }

    [Fact]
    public void No_voter_is_renewed_while_another_one_is_down()
    {
        ReportForgetful();
        _bed.Down.Add(1);
        Assert.Null(PlacementPlan.NextRenewal(_bed.Load));
    }

    [Fact]
    public void HazardX08_A_new_placement_does_not_revive_a_renewed_replica()
    {
        ulong old = Renew();
        Assert.Null(_bed.Register(4));
        Assert.Null(_bed.Catalog.Remove(1).Error);
        Assert.Null(_bed.Catalog.Place(new() { Group = 1, Epoch = Group.Epoch, Nodes = { 2, 3, 4 } }).Error);
        Assert.True(Group.Replicas.Single(replica => replica.Replica == old).Leaving);
    }

    [Fact]
    public void Balancing_moves_no_intact_replica_of_a_group_that_has_a_damaged_one()
    {
        _bed.Grow(6);
        _bed.Adjust = static status => status.Replicas.Where(_ => status.Node == 2).ToList()
            .ForEach(static replica => replica.Damage = ReplicaDamage.Unreadable);
        List<PlaceGroupChange> moves = _bed.BeginMoves();
        Assert.NotEmpty(moves);
        Assert.All(moves, static move => Assert.Equal([1UL, 3UL, 5UL], move.Nodes.Order()));
    }

    [Fact]
    public void The_node_of_the_last_intact_replica_is_neither_drained_nor_removed()
    {
        _bed.Grow(4);
        _bed.Begin(ClusterTaskKind.Drain, node: 1);
        _bed.Adjust = static status => status.Replicas.Where(_ => status.Node != 1).ToList()
            .ForEach(static replica => replica.Damage = ReplicaDamage.Unreadable);
        Assert.Empty(_bed.BeginMoves());
        _bed.Down.Add(1);
        NodeStatus[] statuses = _bed.Statuses();
        Outcome<NodeDefinition> removal =
            _bed.Catalog.Apply(edit => NodeRules.RemoveNode(edit, new() { Node = 1 }, statuses, default));
        Assert.Contains("No other node has an intact replica", removal.Error?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Force_removes_the_node_of_the_last_intact_replica_only_if_it_is_stopped()
    {
        _bed.Adjust = static status => status.Replicas.Where(_ => status.Node != 1).ToList()
            .ForEach(static replica => replica.Damage = ReplicaDamage.Unreadable);
        Assert.Contains("has the last intact replica", RemoveByForce()?.Message, StringComparison.Ordinal);
        _bed.Down.Add(1);
        Assert.Null(RemoveByForce());

        ApiError? RemoveByForce()
        {
            NodeStatus[] statuses = _bed.Statuses();
            return _bed.Catalog
                .Apply(edit => NodeRules.RemoveNode(edit, new() { Node = 1, Force = true }, statuses, default)).Error;
        }
    }

    private ulong ReportForgetful()
    {
        ulong forgetful = Group.Replicas.Single(static replica => replica.Node == 3).Replica;
        _bed.Adjust = status => status.Replicas.Single(static one => one.Group == 1).ForgetfulVoters.Add(forgetful);
        return forgetful;
    }

    private ulong Renew()
    {
        ulong forgetful = ReportForgetful();
        RenewReplicaChange renewal = PlacementPlan.NextRenewal(_bed.Load)!;
        Assert.Null(_bed.Catalog.Apply(edit => NodeRules.RenewReplica(edit, renewal)).Error);
        return forgetful;
    }
}
