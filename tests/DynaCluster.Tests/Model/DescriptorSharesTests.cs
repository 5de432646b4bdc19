using DynaCluster.Model;

namespace DynaCluster.Tests.Model;

public sealed class DescriptorSharesTests
{
    [Theory]
    [InlineData(128, 0)]
    [InlineData(1024, 22)]
    [InlineData(20_000, 527)]
    public void The_most_replicas_leave_a_quarter_to_connections(long limit, long replicas)
        => Assert.Equal(replicas, new DescriptorShares(limit).ReplicasMax);
}
