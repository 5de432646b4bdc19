using DynaCluster.Node.Hosting;

namespace DynaCluster.Tests.Node.Hosting;

public sealed class CheckRateTests
{
    [Theory]
    [InlineData(100, 24, 16)]
    [InlineData(2048, 24, 48)]
    [InlineData(2048, 0, 48)]
    [InlineData(2048, 12, 97)]
    [InlineData(1, 0.001, 16)]
    public void A_large_node_verifies_its_stores_in_half_of_the_interval(long gibibytes, double hours, long expected)
        => Assert.Equal(expected, ReplicaChecker.BytesPerSecond(gibibytes << 30, TimeSpan.FromHours(hours)) >> 20);
}
