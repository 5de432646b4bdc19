using System.Collections.Concurrent;
using DynaCluster.Simulation.Checkers;

namespace DynaCluster.Simulation.Runs;

/// <summary>Runs scenarios in parallel, each in one thread, and prints their results in the given order.</summary>
/// <param name="count">The number of scenarios, or null if a duration limits them.</param>
internal sealed class ScenarioRunner(IEnumerable<Scenario> scenarios, int? count, TextWriter output)
{
    private const int ProgressLines = 20;

    /// <summary>The CI driver repeats only the last lines of a failed step.</summary>
    private const int ReplaysMax = 10;

    private readonly RunSummary _summary = new(TimeProvider.System);
    private readonly Dictionary<long, (Scenario Scenario, RunReport Report)> _unprinted = [];
    private readonly List<Scenario> _failures = [];
    private int _detections;

    /// <param name="traces">Print every event, and therefore run one scenario at a time.</param>
    /// <returns>True if no run had a finding.</returns>
    public bool Run(int jobs, bool traces)
    {
        Parallel.ForEach(
            Partitioner.Create(scenarios, EnumerablePartitionerOptions.NoBuffering),
            new ParallelOptions { MaxDegreeOfParallelism = traces ? 1 : jobs },
            (scenario, _, index) => Complete(index, scenario, scenario.Run(traces ? output.WriteLine : null)));
        output.WriteLine(_summary);
        if (scenarios.First() is { ExpectedChecker: not Checker.None } mutant)
        {
            output.WriteLine($"The checker {mutant.ExpectedChecker} detected {mutant.MutantName} "
                + $"in {_detections} of {_summary.SeedCount} seeds.");
        }

        _failures.ForEach(failure => output.WriteLine($"To replay a failure: ./dev sim {failure}"));
        output.WriteLine($"{_summary.SeedCount - _summary.FailedCount} passed, {_summary.FailedCount} failed");
        return _summary.FailedCount == 0;
    }

    private void Complete(long index, Scenario scenario, RunReport report)
    {
        lock (_unprinted)
        {
            _unprinted.Add(index, (scenario, report));
            while (_unprinted.Remove(_summary.SeedCount, out (Scenario Scenario, RunReport Report) next))
            {
                Print(next.Scenario, next.Report);
            }
        }
    }

    private void Print(Scenario scenario, RunReport report)
    {
        _summary.Add(report);
        _detections += report.IsDetectedBy(scenario.ExpectedChecker) ? 1 : 0;
        bool hasFailed = report.Findings.Count > 0;
        if (hasFailed || count is null or <= ProgressLines)
        {
            output.WriteLine(report);
            output.WriteLine($"  replay: ./dev sim {scenario}");
        }
        else if (_summary.SeedCount % (count / ProgressLines) == 0 && _summary.SeedCount < count)
        {
            output.WriteLine($"up to seed {scenario.Seed}: {_summary}");
        }

        if (hasFailed && _failures.Count < ReplaysMax)
        {
            _failures.Add(scenario);
        }

        if (hasFailed && scenario.MutantName.Length == 0)
        {
            output.WriteLine($"  add this line to {FailedSeed.File}: {FailedSeed.Of(scenario, report)}");
        }
    }
}
