using DynaCluster.Consensus;
using DynaCluster.Consensus.Elections;

namespace DynaCluster.Simulation.Logs;

/// <summary>A node that is fit to lead unless a scenario says otherwise.</summary>
public sealed class ScriptedFitness : ILeaderFitness
{
    public Func<bool> Declines { get; init; } = static () => false;

    public bool IsUnable { get; set; }

    public bool MayLead => !Declines();

    public bool MustStepDown(Membership members) => IsUnable;

    public bool PausesFollower(ulong replica) => false;
}
