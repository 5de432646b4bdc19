using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Server.Folders;

namespace DynaCluster.Tests.Placement.Catalog;

/// <summary>The mechanism of feature levels, with a level that this version lacks.</summary>
public sealed class FeatureGatesTests
{
    private static readonly uint s_next = FeatureLevels.Supported + 1;

    private readonly CatalogEdit _edit = new(static _ => null); // never committed, and reads its own writes

    public FeatureGatesTests() => NodeRules.DefineCluster(
        _edit, ClusterDefinitions.Create(Guid.Empty, "us-east-1", "000000000000", 1, default), first: null);

    [Fact]
    public void A_level_is_used_only_when_every_node_has_it_and_then_keeps_lower_ones_out()
    {
        Assert.Null(Register(1, s_next) ?? Register(2, FeatureLevels.Supported));
        Assert.Equal(ApiErrors.FeatureLevelMissing(s_next, "node 2"), _edit.EndRollbackBelow(s_next));
        Assert.Null(Register(1, FeatureLevels.Supported));

        Assert.Null(Register(1, s_next) ?? Register(2, s_next) ?? _edit.EndRollbackBelow(s_next));

        Assert.Equal(ApiErrors.FeatureLevelMissing(s_next, "this node"), Register(2, FeatureLevels.Supported));
    }

    [Fact]
    public void A_version_reads_the_directories_of_its_own_levels_and_of_no_higher_one()
    {
        Assert.Equal(FolderManifest.ReaderNeeded, FolderManifest.ReaderOf(usedLevel: 0));
        Assert.Equal(FolderManifest.FormatNow, FolderManifest.ReaderOf(FeatureLevels.Supported));
        Assert.True(FolderManifest.ReaderOf(s_next) > FolderManifest.FormatNow);
    }

    [Fact]
    public void A_node_that_holds_a_level_below_the_lowest_is_accepted_and_raised()
    {
        Assert.Null(Register(1, level: 1) ?? Register(2, s_next));

        FeatureGates.RaiseToLowest(_edit);

        Assert.Equal([FeatureLevels.Lowest, s_next], _edit.ReadNodes().Select(static node => node.Level));
    }

    [Theory]
    [InlineData(1u, FeatureLevels.Lowest)]
    [InlineData(999u, null)]
    public void HazardR35_A_node_holds_only_a_level_that_it_supports(uint level, uint? held) => Assert.Equal(
        held ?? FeatureLevels.Supported, FeatureLevels.OfCluster([new NodeDefinition { Level = level }]));

    private ApiError? Register(byte number, uint level) => NodeRules.RegisterNode(
        _edit, new() { Node = new NodeDefinition(CatalogBed.Node(number, "a")) { Level = level } }, default).Error;
}
