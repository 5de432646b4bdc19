using DynaCluster.Model.Time;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Model.Time;

public sealed class PollsTests
{
    [Theory]
    [InlineData(200)]
    [InlineData(250)]
    [InlineData(1000)]
    public void A_pause_ends_on_the_grid_and_changes_by_at_most_half_a_step(int milliseconds)
        => Assert.All(Enumerable.Range(7000, 400), now =>
        {
            double aligned = Polls.Align(TimeSpan.FromMilliseconds(milliseconds), now).TotalMilliseconds;
            Assert.Equal(0, (now + aligned) % 200);
            Assert.InRange(aligned, milliseconds - 100, milliseconds + 100);
        });

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(199)]
    public void A_short_or_endless_pause_is_kept(int milliseconds)
        => Assert.Equal(milliseconds, Polls.Align(TimeSpan.FromMilliseconds(milliseconds), 7050).TotalMilliseconds);

    [Fact]
    public void A_simulated_clock_keeps_every_pause()
        => Assert.Equal(2_500_001, new FakeTimeProvider().AlignPause(TimeSpan.FromTicks(2_500_001)).Ticks);
}
