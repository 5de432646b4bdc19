using DynaCluster.Protocol;
using DynaCluster.Replication.Links;

namespace DynaCluster.Tests.Replication.Links;

public sealed class EndpointOrderTests
{
    [Theory]
    [InlineData("", "a b c", 1, "b c a")]
    [InlineData("G", "G", 5, "G")]
    [InlineData("G", "G a b c", 2, "G c G a G b")]
    [InlineData("G H", "a G H b", 1, "H G b H a")]
    public void Given_ones_come_first_and_behind_each_other_one(string given, string all, ulong node, string order)
    {
        RegionDefinition region = new()
        {
            GivenEndpoints = { given.Split(' ', StringSplitOptions.RemoveEmptyEntries) },
            Endpoints = { all.Split(' ') },
        };
        Assert.Equal(order.Split(' '), EndpointOrder.Of(region, node));
    }
}
