using DynaCluster.Protocol;
using DynaCluster.Replication.Links;

namespace DynaCluster.Tests.Replication.Links;

/// <summary>Waiting for an unreachable region.</summary>
public sealed class RegionLinkTests
{
    [Fact]
    public async Task A_lane_that_waits_between_two_failures_resumes_when_the_region_responds()
    {
        RegionLink link = new(1, new RegionDefinition { Id = 2 }, new ScriptedRegion());
        link.Reach(TimeSpan.Zero, 0);
        link.Lose("the first lane failed");
        Task waiting = link.ReachedAsync(TestContext.Current.CancellationToken);
        link.Lose("the second lane failed");
        Assert.False(waiting.IsCompleted);
        link.Reach(TimeSpan.Zero, 0);
        await waiting.WaitAsync(TimeSpan.FromMinutes(1), TimeProvider.System, TestContext.Current.CancellationToken);
    }
}
