using DynaCluster.Chaos.Lifetime;

namespace DynaCluster.Tests.Chaos.Lifetime;

public sealed class GaugeTests
{
    [Fact]
    public void Steady_growth_is_found_despite_noise() => Assert.True(Of(90, static day => 100 + day + (day % 2 * 30)));

    [Fact]
    public void A_cache_that_fills_is_no_growth() => Assert.False(Of(90, static day => Math.Min(10 * day, 400)));

    [Fact]
    public void Single_peaks_are_no_growth() => Assert.False(Of(90, static day => day % 7 == 0 ? 100 * day : 100));

    [Fact]
    public void Growth_below_the_noise_does_not_count() => Assert.False(Of(90, static day => day / 10.0));

    [Fact]
    public void A_short_run_has_no_verdict() => Assert.False(Of(30, static day => 100 * day));

    private static bool Of(int days, Func<int, double> value)
    {
        Gauge gauge = new("memory", "Memory", "MB", Noise: 20);
        gauge.Samples.AddRange(Enumerable.Range(1, days).Select(day => ((double)day, value(day))));
        return gauge.KeepsGrowing;
    }
}
