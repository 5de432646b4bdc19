using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Mutants;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Regions;

namespace DynaCluster.Simulation.Runs;

/// <summary>Everything that determines one run. <see cref="ToString"/> returns the arguments that replay it.</summary>
public sealed record Scenario(int Seed)
{
    public int Nodes { get; init; } = 3;

    public int Regions { get; init; } = 1;

    /// <summary>The number of operations per client.</summary>
    public int Operations { get; init; } = SimulationRun.OperationsDefault;

    public IReadOnlyList<Feature> Features { get; init; } = [];

    /// <summary>It is a <see cref="CloneRun"/>, which has no features.</summary>
    public bool HasClones { get; init; }

    /// <summary>It is an <see cref="ElectionRun"/>, which has no features.</summary>
    public bool HasElections { get; init; }

    /// <summary>It is a <see cref="StrongRun"/>.</summary>
    public bool IsStrong { get; init; }

    /// <summary>A key of <see cref="Mutant.All"/>, <see cref="RegionMutant.All"/> or <see cref="StrongMutants.All"/>,
    /// or empty.</summary>
    public string MutantName { get; init; } = "";

    /// <summary>The checker that must detect the mutant.</summary>
    public Checker ExpectedChecker => Mutant.All.GetValueOrDefault(MutantName)?.Checker ?? RegionMutant.Checker;

    public NodeForms Forms
    {
        get
        {
            NodeForms forms = Features.Aggregate(NodeForms.Of(Nodes), static (sum, feature) => feature.AddTo(sum));

            // The test doubles of mutants hook into the scripted cluster.
            forms = Features.Contains(Feature.Scripted) || (MutantName.Length > 0 && !IsStrong && !HasElections)
                ? forms
                : forms.WithController();
            return Mutant.All.GetValueOrDefault(MutantName)?.Apply(forms) ?? RegionMutant.Prepare(forms);
        }
    }

    private RegionMutant RegionMutant => RegionMutant.All.GetValueOrDefault(MutantName)
        ?? StrongMutants.All.GetValueOrDefault(MutantName) ?? RegionMutant.None;

    /// <param name="trace">Receives every event of the run.</param>
    public RunReport Run(Action<string>? trace = null)
        => IsStrong ? StrongRun.Run(Seed, new RegionForms(3, Forms) { Mutant = RegionMutant }, Operations, trace)
        : HasElections ? ElectionRun.Run(Seed, Forms, trace)
        : HasClones ? CloneRun.Run(Seed, Forms, Regions, trace)
        : Regions > 1
            ? RegionsRun.Run(Seed, new RegionForms(Regions, Forms) { Mutant = RegionMutant }, Operations, trace)
        : SimulationRun.Run(Seed, Forms, Operations, trace);

    public override string ToString()
        => $"--seed {Seed} --nodes {Nodes} --operations {Operations}"
            + (Regions > 1 ? $" --regions {Regions}" : "")
            + (HasClones ? " --clones" : "") + (IsStrong ? " --strong" : "") + (HasElections ? " --elections" : "")
            + string.Concat(Features.Select(static feature => $" {feature.Option}"))
            + (MutantName.Length > 0 ? $" --mutant {MutantName}" : "");
}
