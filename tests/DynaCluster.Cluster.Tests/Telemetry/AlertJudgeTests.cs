using DynaCluster.Chaos.Lifetime;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Telemetry;

/// <summary>How ./dev chaos --days judges alerts, with a real node and Prometheus.</summary>
[Trait("Suite", "monitoring")]
public sealed class AlertJudgeTests
{
    [Fact(Explicit = true)]
    public async Task An_alert_is_a_violation_unless_it_has_a_cause()
    {
        await using RunFolder folder = await RunFolder.CreateAsync();
        await using MemoryS3 s3 = new();
        await s3.StartAsync();
        Site site = new(folder, await SteppedClock.CreateAsync(folder), s3, TestContext.Current.CancellationToken)
        {
            Step = TimeSpan.FromDays(1),
        };
        await using Fleet fleet = new(site, "us-east-1", ServerBinary.Path);
        await fleet.CreateAsync(zones: 1, groups: 1);
        await using AlertJudge judge = new(site with { Patience = TimeSpan.FromSeconds(30) }, fleet);
        await judge.JudgeAsync([]);

        await fleet.Nodes[0].StopAsync(Signals.Kill);

        await judge.JudgeAsync(["NodeNotReady"]);
        ViolationException violation = await Assert.ThrowsAsync<ViolationException>(() => judge.JudgeAsync([]));
        Assert.Matches("These alerts have not cleared: .*NodeNotReady", violation.Message);
    }
}
