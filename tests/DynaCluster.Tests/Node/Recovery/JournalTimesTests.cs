using DynaCluster.Node.Recovery;
using Xunit;

namespace DynaCluster.Tests.Node.Recovery;

public sealed class JournalTimesTests
{
    [Theory]
    [InlineData(1, 10)]
    [InlineData(600, 100)]
    public void A_short_interval_still_leaves_time_for_an_upload(int interval, int grace) => Assert.Equal(
        grace, new JournalTimes { MarkerInterval = TimeSpan.FromSeconds(interval) }.ArchiveGrace.TotalSeconds);
}
