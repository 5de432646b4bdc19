using System.Collections.Concurrent;
using DynaCluster.Simulation.Checkers;

namespace DynaCluster.Simulation.Runs;

/// <summary>Runs scenarios in parallel, each in one thread, and prints their results in the given order.</summary>
internal sealed class ScenarioRunner(Scenario[] scenarios, TextWriter output)
{
    private const int ProgressLines = 20;

    private readonly RunSummary _summary = new(TimeProvider.System);
    private readonly Dictionary<long, RunReport> _unprinted = [];
    private int _detections;

    /// <param name="traces">Print every event, and therefore run one scenario at a time.</param>
    /// <returns>True if no run had a finding.</returns>
    public bool Run(int jobs, bool traces)
    {
        Parallel.ForEach(
            Partitioner.Create(scenarios, EnumerablePartitionerOptions.NoBuffering),
            new ParallelOptions { MaxDegreeOfParallelism = traces ? 1 : jobs },
            (scenario, _, index) => Complete(index, scenario.Run(traces ? output.WriteLine : null)));
        output.WriteLine(_summary);
        if (scenarios[0] is { ExpectedChecker: not Checker.None } mutant)
        {
            output.WriteLine($"The checker {mutant.ExpectedChecker} detected {mutant.MutantName} "
                + $"in {_detections} of {scenarios.Length} seeds.");
        }

        output.WriteLine($"{_summary.SeedCount - _summary.FailedCount} passed, {_summary.FailedCount} failed");
        return _summary.FailedCount == 0;
    }

    private void Complete(long index, RunReport report)
    {
        lock (_unprinted)
        {
            _unprinted.Add(index, report);
            while (_unprinted.Remove(_summary.SeedCount, out RunReport? next))
            {
                Print(scenarios[_summary.SeedCount], next);
            }
        }
    }

    private void Print(Scenario scenario, RunReport report)
    {
        _summary.Add(report);
        _detections += report.IsDetectedBy(scenario.ExpectedChecker) ? 1 : 0;
        bool hasFailed = report.Findings.Count > 0;
        if (hasFailed || scenarios.Length <= ProgressLines)
        {
            output.WriteLine(report);
            output.WriteLine($"  replay: ./dev sim {scenario}");
        }
        else if (_summary.SeedCount % (scenarios.Length / ProgressLines) == 0 && _summary.SeedCount < scenarios.Length)
        {
            output.WriteLine($"up to seed {scenario.Seed}: {_summary}");
        }

        if (hasFailed && scenario.MutantName.Length == 0)
        {
            output.WriteLine($"  add this line to {FailedSeed.File}: {FailedSeed.Of(scenario, report)}");
        }
    }
}
