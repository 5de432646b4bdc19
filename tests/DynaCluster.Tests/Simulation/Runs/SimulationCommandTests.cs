using System.Text.RegularExpressions;
using DynaCluster.Simulation.Runs;
using Xunit;

namespace DynaCluster.Tests.Simulation.Runs;

public sealed class SimulationCommandTests
{
    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void Parallel_seeds_are_printed_in_order_and_equal_their_replays()
    {
        (int exitCode, string output) = Run("--seeds 3 --jobs 3 --nodes 1 --operations 4 --slow-reads");
        Assert.Equal(0, exitCode);
        MatchCollection runs = Regex.Matches(output, @"seed (\d+): .* hash (\w+)\s+replay: ./dev sim (.*)");
        Assert.Equal(["1", "2", "3"], runs.Select(static run => run.Groups[1].Value));
        Assert.All(runs, static run => Assert.Equal(run.Groups[2].Value, Parse(run.Groups[3].Value)[0].Run().Hash));
    }

    [Fact]
    public void Exploring_starts_at_a_new_seed_each_time()
        => Assert.NotEqual(Parse("--explore")[0].Seed, Parse("--explore")[0].Seed);

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void Exploring_for_a_time_runs_at_least_one_seed_and_prints_the_command_that_repeats_the_run()
    {
        const string Arguments = "--explore --minutes 0.00001 --jobs 1 --elections --nodes 3";
        string output = Run(Arguments).Output;
        Assert.Matches($@"^The first seed is (\d+)\. To repeat this run: ./dev sim {Arguments} --from \1\s", output);
        Assert.Matches(@"\n1 seeds, ", output);
    }

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void The_output_ends_with_the_commands_that_replay_the_failures()
    {
        (int exitCode, string output) = Run("--seeds 2 --mutant never-steps-down");
        Assert.Equal(1, exitCode);
        Match last = Regex.Match(output, @"To replay a failure: ./dev sim (.*)\n\d passed, \d failed\s*$");
        Assert.NotEmpty(Assert.Single(Parse(last.Groups[1].Value)).Run().Findings);
    }

    [Fact]
    public void An_explored_seed_always_chooses_the_same_valid_options()
        => Assert.All(Parse("--explore --from 1 --seeds 50"), static scenario =>
        {
            Assert.Equal($"{scenario}", $"{Parse($"--explore --seed {scenario.Seed}")[0]}");
            Assert.Equal($"{scenario}", $"{Parse($"{scenario}")[0]}");
        });

    [Fact]
    public void Exploring_combines_every_pair_of_features_and_every_size()
    {
        IReadOnlyList<Scenario> scenarios = Parse("--explore --from 1 --seeds 200");
        Assert.Equal([1, 3, 5], scenarios.Select(static one => one.Nodes).Distinct().Order());
        Assert.Equal([1, 2, 3], scenarios.Select(static one => one.Regions).Distinct().Order());
        Assert.Equal(
            Feature.All.Count * Feature.All.Count,
            (from one in scenarios from a in one.Features from b in one.Features select (a, b)).Distinct().Count());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(987_654_321)]
    public void Any_twenty_explored_seeds_have_every_kind_of_run(int first) => Assert.Equal(
        [
            "1", "1 --regions 3", "1 --strong", "3", "3 --clones", "3 --elections", "3 --regions 2",
            "3 --regions 2 --clones", "5", "5 --clones", "5 --elections",
        ],
        Parse($"--explore --from {first} --seeds 20")
            .Select(static one => Regex.Replace($"{one with { Features = [] }}", @".*--nodes | --operations \d+", ""))
            .Distinct().Order(StringComparer.Ordinal));

    [Theory]
    [InlineData("--backups --cache")]
    [InlineData("--strong")]
    [InlineData("--clones")]
    [InlineData("--elections")]
    [InlineData("--nodes 5")]
    [InlineData("--regions 2")]
    public void Exploring_with_options_runs_exactly_the_seeds_that_choose_them(string options) => Assert.Equal(
        Parse("--explore --from 1 --seeds 500").Select(static one => $"{one}")
            .Where(line => Regex.Split(options, " (?=--)").All(line.Contains)).Take(10),
        Parse($"--explore --from 1 --seeds 10 {options}").Select(static one => $"{one}"));

    [Theory]
    [InlineData("--seed 1", true)]
    [InlineData("--seed 1 --regions 2", true)]
    [InlineData("--seed 1 --scripted", false)]
    [InlineData("--seed 1 --mutant reads-once", false)]
    public void Nodes_run_the_controller_unless_the_cluster_is_scripted(string arguments, bool hasController)
        => Assert.Equal(hasController, Parse(arguments)[0].Forms.HasController);

    [Theory]
    [InlineData("--seeds", "--seeds")]
    [InlineData("--seeds 0", "--seeds must be between")]
    [InlineData("--jobs 0", "--jobs must be between")]
    [InlineData("--from 2147483647", "--from must be between")]
    [InlineData("--nodes 2", "'2'")]
    [InlineData("--mutant none", "reads-once")]
    [InlineData("--failed --cache", "--failed cannot be combined with --cache")]
    [InlineData("--minutes 0", "--minutes must be above 0")]
    [InlineData("--minutes NaN", "--minutes must be above 0")]
    [InlineData("--minutes 1 --seeds 2", "--minutes cannot be combined with --seeds")]
    [InlineData("--explore --seed 1 --nodes 1", "--seed cannot be combined with --nodes")]
    [InlineData("--explore --nodes 5 --regions 3", "never chooses these options together")]
    [InlineData("--regions 2 --backups", "--backups works only with one region")]
    [InlineData("--regions 2 --mutant reads-once", "reads-once works only with one region")]
    public void Invalid_arguments_are_rejected(string arguments, string message)
    {
        (int exitCode, string output) = Run(arguments);
        Assert.Equal(2, exitCode);
        Assert.Contains(message, output);
    }

    private static IReadOnlyList<Scenario> Parse(string arguments) => new SimulationCommand().Parse(arguments);

    private static (int ExitCode, string Output) Run(string arguments)
    {
        using StringWriter output = new();
        return (new SimulationCommand().Run(arguments.Split(' '), output, output), output.ToString());
    }
}
