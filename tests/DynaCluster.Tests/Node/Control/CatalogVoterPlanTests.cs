using DynaCluster.Node.Control;
using DynaCluster.Placement.Catalog;
using DynaCluster.Tests.Node.Cluster;

namespace DynaCluster.Tests.Node.Control;

/// <summary>Who is to vote by a copy of the catalog that may be old.</summary>
public sealed class CatalogVoterPlanTests
{
    [Fact]
    public void The_replicas_that_are_placed_are_wanted()
        => Assert.Equal([1UL, 2UL, 3UL], Wanted((1, 1), (2, 2), (3, 3))!.Order()); // it knows all voters

    [Fact]
    public void Hazard13_A_copy_that_is_older_than_a_voter_says_nothing() => Assert.Null(Wanted((1, 1)));

    /// <summary>Where 1, 2 and 3 vote.</summary>
    private static IReadOnlySet<ulong>? Wanted(params (ulong Replica, ulong Node)[] placed)
    {
        CatalogView view = new();
        view.Advance(Catalogs.Of(1, [Catalogs.Node(1)], Catalogs.Placement(5, placed)));
        return new CatalogVoterPlan(view, snapshots: null!).FindWanted(5, [1, 2, 3]); // nobody asks who has caught up
    }
}
