using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Regions;
using DynaCluster.Simulation.Runs;
using DynaCluster.Tests.Simulation.Mutants;
using Xunit;

namespace DynaCluster.Tests.Simulation.Runs;

/// <summary>Whole regions in one thread, with the real replicators between them: closed and lossy ways, crashes, clocks
/// that differ, replicas that come while all write.</summary>
public sealed class RegionsRunTests
{
    private const int SeedCount = 5;
    private const int FewSeedCount = 2;
    private const int Operations = 30;

    [Fact(Explicit = true)]
    public void Hazard10_two_regions_end_with_the_same_and_with_the_latest_writes()
        => Assert.Empty(Findings(new RegionForms(2, NodeForms.Real), SeedCount));

    [Fact(Explicit = true)]
    public void Hazard10_three_regions_end_with_the_same_and_with_the_latest_writes()
        => Assert.Empty(Findings(new RegionForms(3, NodeForms.Real), SeedCount));

    [Fact(Explicit = true)]
    public void Two_regions_of_three_nodes_end_with_the_same_and_with_the_latest_writes()
        => Assert.Empty(Findings(new RegionForms(2, NodeForms.Three), FewSeedCount));

    [Fact]
    public void A_seed_of_two_regions_replays_to_the_byte()
        => Assert.Equal(
            RegionsRun.Run(3, new RegionForms(2, NodeForms.Real), Operations).Hash,
            RegionsRun.Run(3, new RegionForms(2, NodeForms.Real), Operations).Hash);

    [Theory(Explicit = true)]
    [Trait("Suite", "regions")]
    [InlineData("confirms-without-delivery")]
    [InlineData("deletes-replica-at-once")]
    [InlineData("purges-tombstones-at-once")]
    public void A_mutant_of_what_brings_regions_together_is_found(string mutant)
    {
        // An early purge shows only if a write is delayed for longer than tombstones are held.
        RegionForms forms = new(2, NodeForms.Real)
        {
            Mutant = RegionMutant.All[mutant],
            OutageMin = TimeSpan.FromSeconds(10),
        };
        int found = MutantTests.FindDetectingSeed(
            forms.Mutant.Checker, seed => RegionsRun.Run(seed, forms, Operations));
        Assert.Empty(RegionsRun.Run(found, forms with { Mutant = RegionMutant.None }, Operations).Findings);
    }

    [Fact(Explicit = true)]
    [Trait("Suite", "elasticity")]
    public void HazardE19_mutant_whose_purge_horizon_omits_a_child_is_found()
    {
        RegionForms forms = new(2, NodeForms.Real with { Elastic = new() });
        RunReport Run(int seed, RegionMutant used) => RegionsRun.Run(seed, forms with { Mutant = used }, Operations);
        RegionMutant mutant = RegionMutant.All["split-purges-without-child"];
        int found = MutantTests.FindDetectingSeed(mutant.Checker, seed => Run(seed, mutant));
        Assert.Empty(Run(found, RegionMutant.WithLateChildren(areOmitted: false)).Findings);
    }

    private static IEnumerable<string> Findings(RegionForms forms, int seedCount)
        => Enumerable.Range(1, seedCount)
            .Select(seed => RegionsRun.Run(seed, forms, Operations))
            .Where(static report => report.Findings.Count > 0)
            .Select(static report => report.ToString());
}
