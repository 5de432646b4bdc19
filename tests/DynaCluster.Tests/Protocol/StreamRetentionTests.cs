using DynaCluster.Protocol;

namespace DynaCluster.Tests.Protocol;

public sealed class StreamRetentionTests
{
    private static readonly DateTimeOffset s_start = new(2026, 11, 23, 6, 0, 0, TimeSpan.Zero);

    /// <param name="changes">The hours that are set at the start, one hour later, and so on.</param>
    [Theory]
    [InlineData(new uint[] { }, 0, 24)]
    [InlineData(new uint[] { 168 }, 0, 168)]
    [InlineData(new uint[] { 168, 24 }, 24.9, 168)]
    [InlineData(new uint[] { 168, 24 }, 25, 24)]
    [InlineData(new uint[] { 168, 24, 168 }, 99, 168)]
    [InlineData(new uint[] { 168, 24, 48 }, 24.9, 168)]
    [InlineData(new uint[] { 168, 24, 48 }, 25, 48)]
    [InlineData(new uint[] { 168, 100, 24 }, 25.9, 168)]
    [InlineData(new uint[] { 168, 100, 24 }, 26, 24)]
    public void A_longer_period_applies_at_once_and_a_shorter_one_after_a_day(uint[] changes, double at, int hours)
    {
        StreamRetention? retention = changes.Index().Aggregate(
            default(StreamRetention),
            static (before, one) => StreamRetention.Change(before, one.Item, s_start.AddHours(one.Index)));

        Assert.Equal(
            TimeSpan.FromHours(hours), StreamRetention.PeriodOf(retention, s_start.AddHours(at), TimeSpan.FromDays(1)));
    }
}
