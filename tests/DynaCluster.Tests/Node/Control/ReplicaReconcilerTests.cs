using DynaCluster.Node.Control;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Tests.Consensus.Links;
using DynaCluster.Tests.Node.Cluster;
using DynaCluster.Tests.Node.Hosting;
using DynaCluster.Tests.Node.Sequencing;

namespace DynaCluster.Tests.Node.Control;

/// <summary>Replicas come to node 1 and go from it as the catalog places them.</summary>
public sealed class ReplicaReconcilerTests
{
    private static readonly NodeDefinition[] s_nodes = [Catalogs.Node(1), Catalogs.Node(2)];

    [Fact]
    public void A_replica_that_is_placed_here_comes() => Run(static async (host, follow) =>
    {
        await follow(Catalogs.Of(1, s_nodes, Catalogs.Placement(5, (3, 1))));
        Assert.Equal([3UL], ReplicasOf(host));
    });

    [Fact]
    public void A_replica_that_is_placed_elsewhere_does_not() => Run(static async (host, follow) =>
    {
        await follow(Catalogs.Of(1, s_nodes, Catalogs.Placement(5, (3, 2))));
        Assert.Empty(ReplicasOf(host));
    });

    [Fact]
    public void A_replica_that_is_placed_here_no_more_goes() => Run(static async (host, follow) =>
    {
        await follow(Catalogs.Of(1, s_nodes, Catalogs.Placement(5, (3, 1))));
        await follow(Catalogs.Of(2, s_nodes, Catalogs.Placement(5, (4, 2))));
        Assert.Empty(ReplicasOf(host));
    });

    [Fact]
    public void A_replica_that_leaves_stays_until_its_group_has_settled() => Run(static async (host, follow) =>
    {
        await follow(Catalogs.Of(1, s_nodes, Catalogs.Placement(5, (3, 1))));
        GroupPlacement leaving = Catalogs.Placement(5, (3, 1), (4, 2));
        leaving.Replicas[0].Leaving = true;
        await follow(Catalogs.Of(2, s_nodes, leaving));
        Assert.Equal([3UL], ReplicasOf(host));
    });

    [Fact]
    public void A_renewed_replica_is_replaced_only_after_it_has_left_its_group() => Run(static async (host, follow) =>
    {
        await follow(Catalogs.Of(1, s_nodes, Catalogs.Placement(5, (3, 1))));
        GroupPlacement replaced = Catalogs.Placement(5, (3, 1), (4, 1));
        replaced.Replicas[0].Leaving = true;
        await follow(Catalogs.Of(2, s_nodes, replaced));
        Assert.Equal([3UL], ReplicasOf(host));
        await follow(Catalogs.Of(3, s_nodes, Catalogs.Placement(5, (4, 1))));
        Assert.Equal([4UL], ReplicasOf(host));
    });

    [Fact]
    public void A_copy_from_before_the_end_of_a_renewal_keeps_the_new_replica() => Run(static async (host, follow) =>
    {
        await follow(Catalogs.Of(3, s_nodes, Catalogs.Placement(5, (4, 1))));
        GroupPlacement replaced = Catalogs.Placement(5, (3, 1), (4, 1));
        replaced.Replicas[0].Leaving = true;
        await follow(Catalogs.Of(2, s_nodes, replaced));
        Assert.Equal([4UL], ReplicasOf(host));
    });

    [Fact]
    public void A_copy_that_is_older_than_a_replica_does_not_take_it_away() => Run(static async (host, follow) =>
    {
        await follow(Catalogs.Of(2, s_nodes, Catalogs.Placement(5, (8, 1))));
        await follow(Catalogs.Of(1, s_nodes, Catalogs.Placement(5, (7, 2))));
        Assert.Equal([8UL], ReplicasOf(host));
    });

    [Fact]
    public void HazardE07_A_replica_of_a_group_that_is_not_recorded_yet_stays() => Run(static async (host, follow) =>
    {
        await follow(Catalogs.Of(1, s_nodes, Catalogs.Placement(5, (3, 1))));
        await follow(Catalogs.Of(2, s_nodes, Catalogs.Placement(1, (9, 2))));

        Assert.Equal([3UL], ReplicasOf(host));
    });

    [Fact]
    public void HazardE13_A_child_is_not_fetched_while_its_parent_may_create_it() => Run(static async (host, follow) =>
    {
        CatalogSnapshot catalog = Catalogs.Of(1, s_nodes, Catalogs.Placement(1, (3, 1)), Catalogs.Placement(2, (4, 1)));
        SplitFounder founder = new() { Node = 1, ParentReplica = 3, Replica = 4 };
        catalog.Cluster.Splits.Add(new GroupSplit { Parent = 1, Child = 2, Index = 9, Founders = { founder } });
        await follow(catalog);
        Assert.Equal([3UL], ReplicasOf(host));

        founder.ParentReplica = 2; // the founder has left this node
        await follow(catalog);
        Assert.Equal([3UL, 4UL], ReplicasOf(host));
    });

    [Fact]
    public void A_replica_that_the_newest_catalog_places_here_is_never_retired() => Run(
        static async (host, follow) =>
        {
            CatalogSnapshot newest = Catalogs.Of(2, s_nodes, Catalogs.Placement(1, (3, 1)));
            host.Catalog.Advance(newest);
            await follow(newest);
            await follow(Catalogs.Of(1, s_nodes, Catalogs.Placement(1, (4, 2))));
            Assert.Equal([3UL], ReplicasOf(host));
        },
        violations: 1);

    [Fact]
    public void The_only_voter_of_a_group_is_never_retired() => Run(
        static async (host, follow) =>
        {
            await follow(Catalogs.Of(1, s_nodes, Catalogs.Placement(5, (1, 1)))); // the only voter of a ManualLog
            await follow(Catalogs.Of(2, s_nodes, Catalogs.Placement(5, (4, 2))));
            Assert.Equal([1UL], ReplicasOf(host));
        },
        violations: 1);

    private static ulong[] ReplicasOf(NodeHost host) => [.. host.Replicas.Select(status => status.Identity.Replica)];

    private static void Run(Func<NodeHost, Func<CatalogSnapshot, Task>, Task> scenario, int violations = 0)
    {
        using LinkLog log = new(1);
        SimulatedWorld world = new(1);
        world.Run(async () =>
        {
            NodeHost host = new(
                new NodeSettings
                {
                    ClusterId = ServedMember.Cluster,
                    Region = "us-east-1",
                    Account = "000000000000",
                    DataGroups = 1,
                    Replicas = [],
                },
                new ManualNode(static (replica, _, state) => new ManualLog { Group = replica.Group, State = state })
                    .Parts(world.Time));
            await host.StartAsync(CancellationToken.None);
            ReplicaReconciler reconciler = new(ServedMember.Cluster, 1, host, log);
            await scenario(host, catalog => reconciler.FollowAsync(catalog, CancellationToken.None));
            await host.DisposeAsync();
        });
        Assert.Equal(violations, log.Violations);
    }
}
