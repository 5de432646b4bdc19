using DynaCluster.Capacity.Scaling;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Capacity.Scaling;

public sealed class TargetTrackingTests
{
    private const long Now = 1_000_000;

    [Theory]
    [InlineData(new[] { 91.0, 71 }, 130)]
    [InlineData(new[] { 99.0, 70 }, 100)]
    [InlineData(new[] { 99.0 }, 100)]
    [InlineData(new[] { 900.0, 900 }, 500)]
    public void Two_minutes_above_the_target_raise_the_units(double[] rates, long units)
        => Assert.Equal(units, Decide(Target(), rates));

    [Theory]
    [InlineData(15, 50, 72)]
    [InlineData(15, 51, 100)]
    [InlineData(14, 10, 100)]
    [InlineData(15, 0, 10)]
    public void Fifteen_minutes_twenty_points_below_the_target_lower_them(int minutes, double highest, long units)
        => Assert.Equal(units, Decide(Target(), [.. Enumerable.Repeat(0.0, minutes - 1), highest]));

    [Fact]
    public void An_idle_table_scales_in_also_with_a_target_below_twenty_percent()
    {
        ScalingTarget target = Target();
        target.Policies[0].TargetPercent = 10;
        Assert.Equal(10, Decide(target, new double[15]));
    }

    [Fact]
    public void During_a_cooldown_only_a_larger_scale_out_passes()
    {
        ScalingTarget target = new(Target()) { ScaledAtMs = Now - 59_000, ScaledOutTo = 140 };
        target.Policies[0].ScaleOutCooldown = 60;
        Assert.Equal(
            [100, 150, 100], [Decide(target, [91, 91]), Decide(target, [105, 105]), Decide(target, new double[15])]);
        target.ScaledAtMs -= 1_000;
        Assert.Equal([130, 10], [Decide(target, [91, 91]), Decide(target, new double[15])]);
    }

    [Fact]
    public void Of_several_policies_the_largest_result_wins()
    {
        ScalingTarget target = Target();
        target.Policies.Add(new TrackingPolicy { Name = "half", TargetPercent = 50 });
        Assert.Equal((160, "half"), TargetTracking.Decide(target, 100, [80, 80], Now));
        Assert.Equal(100, Decide(target, [.. Enumerable.Repeat(40.0, 15)]));
    }

    [Fact]
    public void Suspended_and_disabled_directions_change_nothing()
    {
        ScalingTarget disabled = Target();
        disabled.Policies[0].DisablesScaleIn = true;
        Assert.Equal(100, Decide(disabled, new double[15]));
        Assert.Equal(100, Decide(new(Target()) { IsScaleInSuspended = true }, new double[15]));
        Assert.Equal(100, Decide(new(Target()) { IsScaleOutSuspended = true }, [99, 99]));
    }

    private static ScalingTarget Target() => new()
    {
        MinUnits = 10,
        MaxUnits = 500,
        Policies = { new TrackingPolicy { Name = "seventy", TargetPercent = 70 } },
    };

    private static long Decide(ScalingTarget target, double[] rates)
        => TargetTracking.Decide(target, 100, rates, Now).Units;
}
