using DynaCluster.Protocol;

namespace DynaCluster.Tests.Protocol;

public sealed class FeatureLevelsTests
{
    [Theory]
    [InlineData(1u)]
    [InlineData(1u, 0u, 4u)] // the oldest version announces no level
    [InlineData(3u, 4u, 3u, 4u)]
    [InlineData(4u, 4u, 4u)]
    public void HazardR35_The_held_level_is_the_lowest_of_the_nodes_that_are_not_removed(
        uint held, params uint[] levels)
        => Assert.Equal(held, FeatureLevels.Held(
        [
            new NodeDefinition { State = NodeState.Removed, Level = 2 },
            .. levels.Select(static level => new NodeDefinition { State = NodeState.Active, Level = level }),
        ]));

    [Fact]
    public void A_node_never_holds_a_level_that_it_does_not_support()
        => Assert.Equal(FeatureLevels.Supported, FeatureLevels.Held([new NodeDefinition { Level = 99 }]));
}
