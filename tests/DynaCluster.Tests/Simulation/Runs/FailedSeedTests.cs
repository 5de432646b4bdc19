using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Runs;
using Xunit;

namespace DynaCluster.Tests.Simulation.Runs;

public sealed class FailedSeedTests
{
    [Fact(Explicit = true)]
    [Trait("Suite", "failed-seeds")]
    public void Seeds_that_failed_once_find_nothing_any_more()
    {
        using StringWriter output = new();
        Assert.True(new SimulationCommand().Run(["--failed", "--quiet"], output, output) == 0, output.ToString());
    }

    [Fact]
    public void A_line_names_the_seed_the_options_the_commit_and_what_was_found()
    {
        var line = FailedSeed.Parse("--seed 7 --backups --nodes 5 --operations 20 # abc1234 write # 3 was lost");
        Assert.True(line.Scenario is { Seed: 7, Operations: 20, Forms: { Nodes: 5, Backups: not null } });
        Assert.Equal("abc1234 write # 3 was lost", line.Comment);
    }

    [Theory]
    [InlineData("7 3 abc1234 a lost write")]
    [InlineData("--seed 7")]
    [InlineData("--seed 7 --no-such-feature # abc1234 a lost write")]
    [InlineData("--seed 7 --seeds 2 # abc1234 a lost write")]
    [InlineData("--seed 7 --failed # abc1234 a lost write")]
    public void A_line_that_is_not_one_run_is_rejected(string line)
        => Assert.Throws<FormatException>(() => FailedSeed.Parse(line));

    [Fact]
    public void A_failing_seed_says_the_line_that_is_to_be_added()
    {
        const string Arguments = "--seed 7 --nodes 1 --operations 9 --regions 2 --slow-reads --elastic";
        RunReport report = new() { Seed = 7 };
        report.Find(Checker.Rows, "a lost write");
        Assert.Equal(
            $"{Arguments} # (the commit that fixes it) a lost write",
            FailedSeed.Of(new SimulationCommand().Parse(Arguments).Single(), report).ToString());
    }

    [Fact]
    public void The_option_failed_keeps_the_options_of_each_line()
        => Assert.Contains(new SimulationCommand().Parse("--failed"), static scenario => scenario is
        {
            Seed: 1872, Operations: 20, Forms: { HasLargeTransactions: true, Elastic: not null, HasSlowReads: false },
        });
}
