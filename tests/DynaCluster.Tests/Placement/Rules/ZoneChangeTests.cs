using DynaCluster.Model.Errors;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Tests.Placement.Plans;

namespace DynaCluster.Tests.Placement.Rules;

/// <summary>The nodes 1, 2 and 3 are in the zones a, b and c, and so are 4, 5 and 6.</summary>
public sealed class ZoneChangeTests
{
    [Theory]
    [InlineData("a", ApiErrors.ZoneRejectedType)]
    [InlineData("c", null)]
    [InlineData("new", null)]
    public void A_node_moves_only_to_a_zone_without_another_replica_of_its_groups(string zone, string? error)
    {
        ElasticBed bed = new(nodes: 3, groups: 2);
        Assert.Equal(error, Move(bed, 3, zone)?.Type);
        Assert.Equal(error is null ? zone : "c", bed.Catalog.Snapshot.Nodes[3].Zone);
    }

    [Fact]
    public void A_drained_node_moves_to_any_zone()
    {
        ElasticBed bed = new(nodes: 4, groups: 2);
        bed.Begin(ClusterTaskKind.Drain, node: 4);
        bed.Converge();
        Assert.Null(Move(bed, 4, "b"));
    }

    [Fact]
    public void With_five_replicas_a_zone_takes_a_second_node_but_no_third()
    {
        ElasticBed bed = new(nodes: 5, groups: 2);
        bed.Change(new() { Begin = new() { Kind = ClusterTaskKind.Replicas, Replicas = 5 } });
        bed.Converge();
        Assert.NotNull(Move(bed, 4, "b"));
        Assert.Null(Move(bed, 4, "c"));
    }

    private static ApiError? Move(ElasticBed bed, ulong node, string zone)
    {
        RegisterNodeChange change = new() { Node = new(bed.Catalog.Snapshot.Nodes[node]) { Zone = zone } };
        return bed.Catalog.Apply(edit => NodeRules.RegisterNode(edit, change, default)).Error;
    }
}
