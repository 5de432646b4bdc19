using DynaCluster.Model.Errors;
using DynaCluster.Node.Groups;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Tests.Node.Vectors;
using DynaCluster.Tests.Placement.Catalog;

namespace DynaCluster.Tests.Placement.Rules;

public sealed class VectorIndexRulesTests
{
    private readonly RegionCatalog[] _regions = RegionCatalog.MakeGlobal(GroupSettings.DefaultSeedHold, "us", "eu");

    private RegionCatalog Us => _regions[0];

    private RegionCatalog Eu => _regions[1];

    [Fact]
    public void HazardV05_A_region_that_holds_a_lower_level_gets_no_vector_index()
    {
        static RegionDefinition Old(string name) => new(RegionCatalog.Definition(name)) { Level = 1 };
        Assert.Null(Us.Add(Old("eu")).Error);
        Assert.Equal(ApiErrors.FeatureLevelMissing(FeatureLevels.Lowest, "region eu"), Add(Us, 3));

        Assert.Null(Add(Eu, 3));
        Eu.Settle();
        Assert.Null(Eu.Add(Old("ap")).Error);
        Assert.Equal(ApiErrors.FeatureLevelMissing(FeatureLevels.Lowest, "region ap"), Eu.AddReplica("ap").Error);
    }

    [Fact]
    public void HazardV05_Regions_agree_on_one_of_two_indexes_with_the_same_name()
    {
        Assert.Null(Add(Us, 3) ?? Add(Eu, 4));
        RegionCatalog.Meet(_regions);
        Assert.Equal(Assert.Single(Us.Table!.VectorIndexes).Vector, Assert.Single(Eu.Table!.VectorIndexes).Vector);
    }

    [Fact]
    public void Concurrent_indexes_cannot_give_one_attribute_two_sizes()
    {
        Assert.Null(Add(Us, 3, "one") ?? Add(Eu, 4, "two"));
        RegionCatalog.Meet(_regions);
        Assert.Equal(Assert.Single(Us.Table!.VectorIndexes).Name, Assert.Single(Eu.Table!.VectorIndexes).Name);
    }

    [Fact]
    public void A_concurrent_switch_to_provisioned_mode_leaves_both_regions_with_one_valid_table()
    {
        Assert.Null(Add(Us, 3) ?? Eu.Provision(5).Error);
        RegionCatalog.Meet(_regions);
        (BillingMode Mode, bool HasIndex) state = Assert.Single(
            _regions.Select(static one => (one.Table!.BillingMode, one.Table.VectorIndexes.Any())).Distinct());
        Assert.NotEqual((BillingMode.Provisioned, true), state);
    }

    [Fact]
    public void An_added_index_blocks_other_changes_while_it_is_allocated()
    {
        Assert.Null(Add(Us, 3));
        Assert.Equal(ApiErrors.OneIndexAtOnce, Add(Us, 3, "other"));
        Assert.Equal(
            ApiErrors.IndexInAllocation("tab", "idx"),
            Us.Update(new() { DeleteIndex = "idx", DeletesVectorIndex = true }).Error);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(999, true)]
    [InlineData(1000, false)]
    [InlineData(-60_000, false)]
    public void A_phase_ends_after_its_time_or_when_the_clock_jumps(int milliseconds, bool stays)
    {
        Assert.Null(Add(Us, 3));
        Assert.Equal(
            stays,
            VectorIndexRules.StaysInPhase(
                Us.Table!.GlobalIndexes[0], TimeSpan.FromSeconds(1), Us.Now.AddMilliseconds(milliseconds)));
    }

    private static ApiError? Add(RegionCatalog region, int dimensions, string name = "idx")
    {
        GlobalIndexDefinition index = new(VectorBed.Definition(dimensions)) { Id = 0, Name = name };
        index.PartitionKey.Clear();
        return region.Update(new() { CreateIndex = index, AttributeDefinitions = { index.Vector.Filters } }).Error;
    }
}
