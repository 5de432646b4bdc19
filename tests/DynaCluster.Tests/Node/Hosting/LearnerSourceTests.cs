using DynaCluster.Consensus;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Tests.Node.Cluster;
using DynaCluster.Tests.Node.Sequencing;

namespace DynaCluster.Tests.Node.Hosting;

/// <summary>The replicas from which a learner tries to fetch its log.</summary>
public sealed class LearnerSourceTests
{
    [Fact]
    public void A_restarted_learner_also_tries_the_replicas_that_only_the_catalog_names()
    {
        SimulatedWorld world = new(1);
        NodeDefinition[] nodes = [Catalogs.Node(1), Catalogs.Node(2), Catalogs.Node(3)];
        CatalogView catalog = new();
        catalog.Advance(Catalogs.Of(1, nodes, Catalogs.Placement(1, (9, 1), (6, 2))));
        LeaderlessSupply supply = new(world);
        world.Run(async () =>
        {
            await using NodeHost host = new(
                new NodeSettings
                {
                    ClusterId = ServedMember.Cluster,
                    Region = "us-east-1",
                    Account = "000000000000",
                    DataGroups = 1,
                    Replicas = [new(new ReplicaIdentity(ServedMember.Cluster, 1, 9)) { Founding = new Membership(2) }],
                },
                new ManualNode(static (_, voters, state) => new ManualLog { State = state, Members = voters! })
                {
                    Catalog = catalog,
                }.Parts(world.Time) with
                { Supply = supply });
            await host.StartAsync(CancellationToken.None);
            await Task.Delay(TimeSpan.FromMinutes(1), world.Time);
            catalog.Advance(Catalogs.Of(2, nodes, Catalogs.Placement(1, (9, 1), (6, 2), (10, 3))));
            await Task.Delay(TimeSpan.FromMinutes(1), world.Time);
        });
        Assert.Equal([2UL, 6UL, 10UL], supply.Sources);
    }

    private sealed class LeaderlessSupply(SimulatedWorld world) : StubSupply(world)
    {
        public SortedSet<ulong> Sources { get; } = [];

        public override Task<(CatchUpOutcome Outcome, long Lag)> CatchUpAsync(
            IReplicatedLog learner, ulong from, CancellationToken token)
        {
            Sources.Add(from);
            return Task.FromResult((CatchUpOutcome.TryAnother, 0L));
        }
    }
}
