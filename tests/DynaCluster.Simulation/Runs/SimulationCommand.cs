using System.CommandLine;
using System.Security.Cryptography;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Mutants;
using DynaCluster.Simulation.Regions;

namespace DynaCluster.Simulation.Runs;

/// <summary>The command line of ./dev sim, which is also the format of failed-seeds.txt.</summary>
public sealed class SimulationCommand
{
    private const int SeedsDefault = 100;
    private const int SeedsMax = 1_000_000;
    private const int MinutesMax = 24 * 60;
    private const int UsageError = 2;

    private readonly Option<int> _seed =
        new("--seed") { Description = "Run this seed and print its trace. With --seeds, the first seed." };
    private readonly Option<bool> _quiet = new("--quiet") { Description = "With --seed, do not print the trace." };
    private readonly Option<int> _seeds =
        new("--seeds") { Description = $"Number of seeds to run. Default: {SeedsDefault}." };
    private readonly Option<double> _minutes = new("--minutes")
    {
        Description = "Instead of --seeds, start seeds for this many minutes, and then wait for those that still run.",
    };
    private readonly Option<int> _from =
        new("--from") { Description = "First seed to run. Default: 1, or a random seed with --explore." };
    private readonly Option<bool> _explore = new("--explore")
    {
        Description = "Let each seed choose its kind of run, nodes, regions and features. If you give such options "
            + "too, only the seeds that choose them run.",
    };
    private readonly Option<bool> _failed =
        new("--failed") { Description = "Run the command lines in failed-seeds.txt." };
    private readonly Option<int> _jobs =
        new("--jobs") { Description = "Number of seeds that run at the same time. Default: one per core." };
    private readonly Option<int> _nodes = new("--nodes") { Description = "Number of nodes in a cluster. Default: 3." };
    private readonly Option<int> _regions = new("--regions") { Description = "Number of regions. Default: 1." };
    private readonly Option<bool> _clones = new("--clones")
    {
        Description = "Instead of the usual workloads and faults, clone, move and revert the disks of 3 or 5 nodes.",
    };
    private readonly Option<bool> _elections = new("--elections")
    {
        Description = "Instead of the usual faults, pause leaders and fill or hang disks, and check who leads.",
    };
    private readonly Option<bool> _strong = new("--strong")
    {
        Description = "Three regions and a stretch cluster make a table strongly consistent, and ordinary again.",
    };

    private readonly Option<int> _operations = new("--operations")
    {
        Description = $"Number of operations per client. Default: {SimulationRun.OperationsDefault}.",
    };
    private readonly Option<string> _mutant = new("--mutant")
    {
        Description = $"Introduce a bug that a checker must detect: {string.Join(", ", MutantNames)}.",
        HelpName = "name",
    };
    private readonly Dictionary<Feature, Option<bool>> _features = Feature.All.ToDictionary(
        static feature => feature,
        static feature => new Option<bool>(feature.Option)
        {
            Description = feature.Description + (feature.WorksWithRegions ? "" : " One region only."),
        });
    private readonly RootCommand _root = new(
        "Runs simulated clusters with injected faults and checks the results. "
        + "The same seed and options give the same run.");

    public SimulationCommand()
    {
        _nodes.AcceptOnlyFromAmong("1", "3", "5");
        _regions.AcceptOnlyFromAmong("1", "2", "3");
        _mutant.AcceptOnlyFromAmong(MutantNames);
        Option[] options =
            [_seed, _quiet, _seeds, _minutes, _from, _explore, _failed, _jobs, _operations, .. Shape, _mutant];
        Array.ForEach(options, _root.Add);
    }

    private static string[] MutantNames => [.. Mutant.All.Keys, .. RegionMutant.All.Keys, .. StrongMutants.All.Keys];

    /// <summary>The options that --explore and --failed set for each seed.</summary>
    private Option[] Shape => [_nodes, _regions, _clones, _elections, _strong, .. _features.Values];

    /// <returns>The exit code: 1 if a run had a finding, and 2 if the arguments are invalid.</returns>
    public int Run(string[] arguments, TextWriter output, TextWriter errors)
    {
        _root.SetAction(parsed => Run(parsed, output));
        try
        {
            return Validate(_root.Parse(arguments))
                .Invoke(new InvocationConfiguration { Output = output, EnableDefaultExceptionHandler = false });
        }
        catch (FormatException invalid)
        {
            errors.WriteLine($"{invalid.Message}{Environment.NewLine}./dev sim --help lists the options.");
            return UsageError;
        }
    }

    /// <exception cref="FormatException">The arguments are invalid.</exception>
    public IReadOnlyList<Scenario> Parse(string arguments) => [.. Select(Validate(_root.Parse(arguments)))];

    private int Run(ParseResult parsed, TextWriter output)
    {
        IEnumerable<Scenario> scenarios = Select(parsed);
        int firstSeed = scenarios.First().Seed; // also rejects an invalid scenario before the first run
        int jobs = Number(parsed, _jobs, 1, 512) ?? Environment.ProcessorCount;
        TimeSpan? duration = Duration(parsed);
        if (parsed.GetValue(_explore))
        {
            string arguments = string.Join(' ', parsed.Tokens.Select(static token => token.Value));
            output.WriteLine($"The first seed is {firstSeed}. To repeat this run: ./dev sim {arguments}"
                + (IsGiven(parsed, _seed) || IsGiven(parsed, _from) ? "" : $" --from {firstSeed}"));
        }

        long begun = TimeProvider.System.GetTimestamp();
        bool HasTime(Scenario _, int index) => index == 0 || TimeProvider.System.GetElapsedTime(begun) < duration;
        ScenarioRunner runner = duration is null
            ? new(scenarios, scenarios.Count(), output)
            : new(scenarios.TakeWhile(HasTime), count: null, output);
        return runner.Run(jobs, traces: IsGiven(parsed, _seed) && !parsed.GetValue(_quiet)) ? 0 : 1;
    }

    private IEnumerable<Scenario> Select(ParseResult parsed)
    {
        bool explores = parsed.GetValue(_explore);
        Exclude(parsed, _failed, [_seed, _seeds, _minutes, _from, _explore, .. Shape]);
        Exclude(parsed, _explore, [_mutant]);
        Exclude(parsed, _minutes, [_seed, _seeds]);
        Exclude(parsed, _seed, [_from, .. explores ? Shape : []]);
        Exclude(parsed, _clones, [_mutant, .. _features.Values]);
        Exclude(parsed, _strong, [_regions, _clones, .. _features.Values]);
        Exclude(parsed, _elections, [_regions, _clones, _strong, .. _features.Values]);
        int count = Number(parsed, _seeds, 1, SeedsMax)
            ?? (IsGiven(parsed, _seed) ? 1 : IsGiven(parsed, _minutes) ? SeedsMax : SeedsDefault);
        int first = Number(parsed, IsGiven(parsed, _seed) ? _seed : _from, int.MinValue, int.MaxValue - count + 1)
            ?? (explores ? RandomNumberGenerator.GetInt32(1, int.MaxValue / 2) : 1);
        int? operations = Number(parsed, _operations, 0, int.MaxValue);
        string mutant = parsed.GetValue(_mutant) ?? "";
        Scenario given = new(first)
        {
            Nodes = Find(parsed, _nodes) ?? 3,
            Regions = Find(parsed, _regions) ?? 1,
            HasClones = parsed.GetValue(_clones),
            HasElections = parsed.GetValue(_elections)
                || Mutant.All.GetValueOrDefault(mutant)?.Checker == Checker.Elections,
            IsStrong = parsed.GetValue(_strong) || StrongMutants.All.ContainsKey(mutant),
            Features = [.. Feature.All.Where(feature => parsed.GetValue(_features[feature]))],
        };
        IEnumerable<int> seeds = Enumerable.InfiniteSequence(first, 1);
        IEnumerable<Scenario> scenarios = parsed.GetValue(_failed)
            ? FailedSeed.ReadAll().Select(static failed => failed.Scenario)
            : explores ? Exploration.Select(seeds, chosen => Includes(chosen, given, parsed)).Take(count)
            : seeds.Select(seed => given with { Seed = seed }).Take(count);
        return scenarios.Select(scenario => Validate(scenario with
        {
            Operations = operations ?? scenario.Operations,
            Regions = Math.Max(scenario.Regions, RegionMutant.All.ContainsKey(mutant) ? 2 : 1),
            MutantName = mutant,
        }));
    }

    /// <summary>True if a seed has chosen every option that the command line gives.</summary>
    private bool Includes(Scenario chosen, Scenario given, ParseResult parsed)
        => (!IsGiven(parsed, _nodes) || chosen.Nodes == given.Nodes)
            && (!IsGiven(parsed, _regions) || chosen.Regions == given.Regions)
            && (!given.HasClones || chosen.HasClones)
            && (!given.HasElections || chosen.HasElections)
            && (!given.IsStrong || chosen.IsStrong)
            && given.Features.All(chosen.Features.Contains);

    private TimeSpan? Duration(ParseResult parsed)
        => !IsGiven(parsed, _minutes) ? null
            : parsed.GetValue(_minutes) is > 0 and <= MinutesMax and var minutes ? TimeSpan.FromMinutes(minutes)
            : throw new FormatException($"--minutes must be above 0 and at most {MinutesMax}.");

    private static ParseResult Validate(ParseResult parsed)
        => parsed.Errors is [var error, ..] ? throw new FormatException(error.Message) : parsed;

    private static Scenario Validate(Scenario scenario)
    {
        string? option = Mutant.All.ContainsKey(scenario.MutantName)
            ? $"--mutant {scenario.MutantName}"
            : scenario.Features.FirstOrDefault(static feature => !feature.WorksWithRegions)?.Option;
        return (scenario.Regions > 1 || scenario.IsStrong) && option is not null
            ? throw new FormatException($"{option} works only with one region.")
            : scenario is { HasClones: true, Nodes: 1 } ? throw new FormatException("--clones needs several nodes.")
            : scenario is { HasElections: true, Nodes: 1 }
                ? throw new FormatException("--elections needs several nodes.")
            : scenario;
    }

    private static void Exclude(ParseResult parsed, Option option, Option[] others)
    {
        if (IsGiven(parsed, option) && Array.Find(others, one => IsGiven(parsed, one)) is { } other)
        {
            throw new FormatException($"{option.Name} cannot be combined with {other.Name}.");
        }
    }

    private static int? Number(ParseResult parsed, Option<int> option, int lowest, int highest)
    {
        int? value = Find(parsed, option);
        return value < lowest || value > highest
            ? throw new FormatException($"{option.Name} must be between {lowest} and {highest}.")
            : value;
    }

    private static int? Find(ParseResult parsed, Option<int> option)
        => IsGiven(parsed, option) ? parsed.GetValue(option) : null;

    private static bool IsGiven(ParseResult parsed, Option option) => parsed.GetResult(option) is { Implicit: false };
}
