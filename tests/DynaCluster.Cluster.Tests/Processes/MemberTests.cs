using DynaCluster.Chaos.Lifetime;
using DynaCluster.Chaos.Runs;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Processes;

/// <summary>How ./dev chaos --days notices that a node has failed.</summary>
[Trait("Suite", "monitoring")]
public sealed class MemberTests
{
    [Theory(Explicit = true)]
    [InlineData("echo started; exit 0", true, "n1 has exited with the code 0. Its last line: started")]
    [InlineData("exit 4", true, "n1 has exited with the code 4. Its last line: none")]
    [InlineData("trap 'exit 3' TERM; echo started; for i in $(seq 600); do sleep 0.1; done", false, "exit code 3")]
    public async Task A_node_that_exits_unasked_or_stops_with_an_error_is_a_violation(
        string script, bool exitsUnasked, string expected)
    {
        await using RunFolder folder = await RunFolder.CreateAsync();
        await using MemoryS3 s3 = new();
        Site site = await CreateSiteAsync(folder, s3);
        await using Member node = site.NewNode("z1", []);
        node.Start("/bin/sh", ["-c", script]);
        await Eventually.IsSoAsync("the script has started", () => Task.FromResult(
            exitsUnasked
                ? node.Process?.HasExited == true
                : File.Exists(node.Setup.Log) && File.ReadLines(node.Setup.Log).Any()));

        ViolationException violation =
            await Assert.ThrowsAsync<ViolationException>(() => node.StopAsync(Signals.Terminate));

        Assert.Contains(expected, violation.Message);
    }

    [Fact(Explicit = true)]
    public async Task Any_wait_ends_when_a_node_exits_unasked_and_names_that_node()
    {
        await using RunFolder folder = await RunFolder.CreateAsync();
        await using MemoryS3 s3 = new();
        Site site = await CreateSiteAsync(folder, s3);
        await using Member stopped = site.NewNode("z1", []);
        await using Member killed = site.NewNode("z2", []);
        stopped.Start("/bin/sleep", ["600"]);
        killed.Start("/bin/sh", ["-c", "kill -9 $$"]);
        await stopped.StopAsync(Signals.Kill);

        ViolationException violation = await Assert.ThrowsAsync<ViolationException>(
            () => site.UntilAsync(static () => Task.FromResult<string?>("An alert fires.")));

        Assert.StartsWith("n2 has exited with the code 137.", violation.Message);
    }

    /// <summary>The lines are a real node's, so the test fails if the format of the log changes.</summary>
    [Theory(Explicit = true)]
    [InlineData("Warning", 0)]
    [InlineData("Error", 1)]
    [InlineData("Critical", 1)]
    public async Task A_logged_error_is_a_violation(string level, int expected)
    {
        await using RunFolder folder = await RunFolder.CreateAsync();
        await using MemoryS3 s3 = new();
        await s3.StartAsync();
        await using Fleet fleet = new(await CreateSiteAsync(folder, s3), "us-east-1", ServerBinary.Path);
        await fleet.CreateAsync(zones: 1, groups: 1);
        await fleet.Nodes[0].StopAsync(Signals.Terminate);
        string log = fleet.Nodes[0].Setup.Log;

        File.AppendAllLines(log, [File.ReadLines(log).First().Replace("Information", level)]);

        Assert.Equal(expected, LogCheck.FindErrors(folder).Count());
    }

    private static async Task<Site> CreateSiteAsync(RunFolder folder, MemoryS3 s3)
        => new(folder, await SteppedClock.CreateAsync(folder), s3, TestContext.Current.CancellationToken)
        {
            Step = TimeSpan.FromDays(1),
        };
}
