using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Mutants;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using DynaCluster.Tests.Simulation.Mutants;

namespace DynaCluster.Tests.Simulation.Runs;

public sealed class ElectionRunTests
{
    private static readonly NodeForms s_forms = NodeForms.Three.WithController();

    [Theory]
    [InlineData("elects-during-pause", "has caused an election")]
    [InlineData("never-declines", "has become the leader")]
    [InlineData("never-steps-down", "no other node leads")]
    public void The_removal_of_an_election_rule_is_detected(string name, string finding)
    {
        NodeForms mutated = Mutant.All[name].Apply(s_forms);
        RunReport? report = null;
        int seed = MutantTests.FindDetectingSeed(Checker.Elections, seed => report = ElectionRun.Run(seed, mutated));
        Assert.Contains(finding, report!.Findings[0].Text);
        Assert.Empty(ElectionRun.Run(seed, s_forms).Findings);
    }
}
