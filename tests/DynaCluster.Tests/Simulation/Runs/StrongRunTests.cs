using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Regions;
using DynaCluster.Simulation.Runs;
using DynaCluster.Tests.Simulation.Mutants;

namespace DynaCluster.Tests.Simulation.Runs;

[Trait("Suite", "strong")]
public sealed class StrongRunTests
{
    private const int Operations = SimulationRun.OperationsDefault;

    [Fact(Explicit = true)]
    public void HazardG01_the_mutant_that_reads_a_mirror_is_found() => Find("g1-reads-a-mirror");

    [Fact(Explicit = true)]
    public void HazardG02_the_mutant_that_resends_writes_is_found() => Find("g2-resends-writes");

    [Fact(Explicit = true)]
    public void HazardG04_the_mutant_with_a_lease_beyond_the_promises_is_found() => Find("g4-leases-beyond-promises");

    [Fact(Explicit = true)]
    public void HazardG06_the_mutant_that_merges_versions_is_found() => Find("g6-merges-versions");

    [Fact(Explicit = true)]
    public void HazardG15_the_mutant_that_ignores_locks_is_found() => Find("g15-ignores-locks");

    [Fact(Explicit = true)]
    public void HazardG16_the_mutant_that_ignores_epochs_is_found() => Find("g16-ignores-epochs");

    [Fact(Explicit = true)]
    public void HazardG17_the_mutant_that_drains_only_the_successor_is_found()
        => Find("g17-drains-only-the-successor");

    [Fact(Explicit = true)]
    public void HazardG18_the_mutant_that_forgets_tokens_is_found() => Find("g18-forgets-tokens");

    private static void Find(string mutant)
    {
        RegionForms forms = new(3, NodeForms.Of(1).WithController()) { Mutant = StrongMutants.All[mutant] };
        int found = MutantTests.FindDetectingSeed(forms.Mutant.Checker, seed => StrongRun.Run(seed, forms, Operations));
        Assert.Empty(StrongRun.Run(found, forms with { Mutant = RegionMutant.None }, Operations).Findings);
    }
}
