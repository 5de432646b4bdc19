using DynaCluster.Consensus;
using DynaCluster.Consensus.Elections;
using DynaCluster.Simulation.Nodes;

namespace DynaCluster.Simulation.Mutants;

/// <summary>Each one removes a rule of <see cref="ElectionRules"/>, by hiding the input on which it acts.</summary>
public static class ElectionMutants
{
    public static NodeForms ElectsDuringPause(NodeForms forms) => forms with { ResetsConnections = true };

    public static NodeForms NeverDeclines(NodeForms forms)
        => forms with { ShownFitness = static real => new Hidden(real, hidesDeclining: true) };

    public static NodeForms NeverStepsDown(NodeForms forms)
        => forms with { ShownFitness = static real => new Hidden(real, hidesDeclining: false) };

    private sealed class Hidden(ILeaderFitness real, bool hidesDeclining) : ILeaderFitness
    {
        public bool MayLead => hidesDeclining || real.MayLead;

        public bool MustStepDown(Membership members) => hidesDeclining && real.MustStepDown(members);

        public bool PausesFollower(ulong replica) => real.PausesFollower(replica);
    }
}
