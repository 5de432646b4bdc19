using DynaCluster.Protocol;
using DynaCluster.Tests.Architecture;

namespace DynaCluster.Tests.Protocol;

public sealed class FeatureLevelsTests
{
    [Theory]
    [InlineData(1u)]
    [InlineData(1u, 0u, 4u)] // the oldest version announces no level
    [InlineData(3u, 4u, 3u, 4u)]
    [InlineData(4u, 4u, 4u)]
    public void HazardR35_The_level_of_the_cluster_is_the_lowest_of_the_nodes_that_are_not_removed(
        uint expected, params uint[] levels)
        => Assert.Equal(expected, FeatureLevels.OfCluster(
        [
            new NodeDefinition { State = NodeState.Removed, Level = 2 },
            .. levels.Select(static level => new NodeDefinition { State = NodeState.Active, Level = level }),
        ]));

    [Fact]
    public void A_node_never_holds_a_level_that_it_does_not_support()
        => Assert.Equal(FeatureLevels.Supported, FeatureLevels.OfCluster([new NodeDefinition { Level = 99 }]));

    [Fact]
    public void The_levels_ascend_without_a_gap()
        => Assert.Equal(
            Enumerable.Range((int)FeatureLevels.Lowest + 1, FeatureLevels.All.Count),
            FeatureLevels.All.Select(static row => (int)row.Level));

    [Fact]
    public void The_upgrade_guide_lists_the_same_levels()
        => Assert.Equal(
            FeatureLevels.All.Select(static row => $"{row.Level}"),
            File.ReadLines(Path.Combine(Repository.Instance.Root, "docs/how-to/upgrade.md"))
                .SkipWhile(static line => !line.StartsWith("| Level | Feature |", StringComparison.Ordinal)).Skip(2)
                .TakeWhile(static line => line.StartsWith('|'))
                .Select(static line => line.Split('|')[1].Trim()));
}
