using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Regions;

namespace DynaCluster.Simulation.Runs;

/// <summary>What a run with several regions is made of.</summary>
/// <param name="Count">2 or 3 regions.</param>
/// <param name="Nodes">Of each region.</param>
public sealed record RegionForms(int Count, NodeForms Nodes)
{
    /// <summary>A fault that is built in.</summary>
    public RegionMutant Mutant { get; init; } = RegionMutant.None;

    /// <summary>The shortest time for which a way between regions is closed or lossy.</summary>
    public TimeSpan OutageMin { get; init; }
}
