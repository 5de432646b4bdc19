using DynaCluster.Consensus.Engine;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Consensus.Engine;

public sealed class HeartbeatClockTests
{
    private static readonly TimeSpan s_period = TimeSpan.FromMilliseconds(100);

    [Fact]
    public void HazardL11_A_new_leader_shares_the_next_heartbeat_and_delays_none()
    {
        FakeTimeProvider time = new();
        HeartbeatClock clock = new(s_period, time);
        (int first, int second) = (0, 0);
        clock.Tick += () => first++;
        time.Advance(s_period / 2);
        clock.Tick += () => second++;
        time.Advance(s_period / 2);
        Assert.Equal((1, 1), (first, second));
        time.Advance(s_period);
        Assert.Equal((2, 2), (first, second));
    }

    [Fact]
    public void HazardL11_A_leader_that_steps_down_ends_only_its_own_heartbeats()
    {
        FakeTimeProvider time = new();
        HeartbeatClock clock = new(s_period, time);
        (int former, int other) = (0, 0);
        void Beat() => former++;
        clock.Tick += Beat;
        clock.Tick += () => other++;
        clock.Tick -= Beat;
        time.Advance(s_period);
        Assert.Equal((0, 1), (former, other));
    }
}
