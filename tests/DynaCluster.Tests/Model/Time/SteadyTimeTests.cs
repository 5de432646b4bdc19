using DynaCluster.Model;
using DynaCluster.Model.Time;
using Xunit;

namespace DynaCluster.Tests.Model.Time;

public sealed class SteadyTimeTests
{
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);

    private readonly JumpingTime _wall = new();
    private readonly SteadyTime _time;

    public SteadyTimeTests() => _time = new SteadyTime(_wall, Limits.ClockOffsetMax, Limits.ClockJumpDelay);

    [Fact]
    public void Follows_the_wall_clock_as_long_as_it_goes_about_right()
    {
        _wall.Pass(s_second);
        _wall.Jump(Limits.ClockOffsetMax);
        Assert.Equal(_wall.GetUtcNow(), _time.GetUtcNow());
        _wall.Jump(-Limits.ClockOffsetMax);
        Assert.Equal(_wall.GetUtcNow(), _time.GetUtcNow());
    }

    [Theory]
    [InlineData(431)]
    [InlineData(-431)]
    public void Hazard09_a_leap_does_not_count_at_once(int seconds)
    {
        DateTimeOffset before = _time.GetUtcNow();
        _wall.Jump(TimeSpan.FromSeconds(seconds));
        _wall.Pass(s_second);
        Assert.Equal(before + s_second, _time.GetUtcNow());
        _wall.Jump(TimeSpan.FromSeconds(-seconds));
        _wall.Pass(s_second);
        Assert.Equal(_wall.GetUtcNow(), _time.GetUtcNow());
    }

    [Fact]
    public void A_wall_clock_that_stands_by_it_was_set_right()
    {
        _wall.Jump(TimeSpan.FromHours(1));
        Assert.NotEqual(_wall.GetUtcNow(), _time.GetUtcNow());
        _wall.Pass(Limits.ClockJumpDelay);
        Assert.Equal(_wall.GetUtcNow(), _time.GetUtcNow());
    }
}
