using DynaCluster.Node.Cluster;

namespace DynaCluster.Tests.Node.Cluster;

/// <summary>When a node takes its clock for wrong, by what it read of the others'.</summary>
public sealed class ClockStateTests
{
    private static readonly TimeSpan s_max = TimeSpan.FromMilliseconds(500);
    private static readonly ClockState s_off = new(TimeSpan.FromSeconds(9), true);

    [Theory]
    [InlineData(new double[0], false)] // the cluster is this node
    [InlineData(new[] { 0.4, -0.4 }, false)]
    [InlineData(new[] { 10.0, 10.1 }, true)]
    [InlineData(new[] { -10.0, -10.1 }, true)]
    [InlineData(new[] { 10.0, 0.0 }, false)] // the other one is wrong
    [InlineData(new[] { 10.0, -10.0 }, false)] // both others are
    [InlineData(new[] { 10.0 }, false)] // one of the two, and nobody knows which
    [InlineData(new[] { 10.0, 10.0, 0.0 }, false)] // two against two
    [InlineData(new[] { 10.0, 10.0, 10.0, 0.0 }, true)]
    public void A_clock_is_wrong_when_the_middle_one_of_all_says_so(double[] ahead, bool isOff)
        => Assert.Equal(isOff, ClockState.Right.Next(Readings(ahead), ahead.Length, s_max).IsOff);

    [Theory]
    [InlineData(new[] { 10.0 }, 2)] // the third node is silent: two clocks that differ
    [InlineData(new double[0], 2)]
    [InlineData(new[] { 0.0 }, 4)]
    public void What_cannot_be_told_leaves_a_wrong_clock_wrong(double[] ahead, int others)
        => Assert.True(s_off.Next(Readings(ahead), others, s_max).IsOff);

    [Fact]
    public void A_clock_that_was_set_is_right_again()
        => Assert.Equal(new ClockState(TimeSpan.Zero, false), s_off.Next(Readings([0, 0]), 2, s_max));

    [Fact]
    public void An_answer_that_took_long_shows_no_more_than_is_certain()
    {
        DateTimeOffset asked = DateTimeOffset.UnixEpoch.AddSeconds(100);
        ClockReading reading = ClockReading.Of(asked, asked.AddSeconds(-1), TimeSpan.FromSeconds(1.6));
        Assert.Equal((TimeSpan.FromSeconds(1.8), TimeSpan.FromSeconds(1)), (reading.Ahead, reading.Least));
    }

    [Theory]
    [InlineData(0.0)]
    [InlineData(1.6)]
    public void A_time_within_the_round_trip_shows_nothing(double told)
    {
        DateTimeOffset asked = DateTimeOffset.UnixEpoch.AddSeconds(100);
        ClockReading reading = ClockReading.Of(asked, asked.AddSeconds(told), TimeSpan.FromSeconds(1.6));
        Assert.Equal(TimeSpan.Zero, reading.Least);
    }

    private static ClockReading[] Readings(double[] ahead)
        => [.. ahead.Select(static seconds => new ClockReading(TimeSpan.FromSeconds(seconds), TimeSpan.Zero))];
}
