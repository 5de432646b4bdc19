using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Tests.Placement.Catalog;

namespace DynaCluster.Tests.Placement.Rules;

/// <summary>The catalog's rules for the regions that it knows.</summary>
public sealed class RegionRulesTests
{
    private readonly RegionCatalog _own = new("eu");

    [Fact]
    public void A_region_is_known_after_it_was_introduced()
    {
        _own.Add(RegionCatalog.Definition("us"));
        Assert.Equal("us", Assert.Single(_own.Known).Name);
    }

    [Fact]
    public void Regions_stand_by_name()
    {
        _own.Add(RegionCatalog.Definition("us"));
        _own.Add(RegionCatalog.Definition("ap"));
        Assert.Equal(["ap", "us"], _own.Known.Select(region => region.Name));
    }

    [Fact]
    public void A_region_that_is_known_already_gets_its_new_endpoints()
    {
        _own.Add(RegionCatalog.Definition("us"));
        RegionDefinition moved = RegionCatalog.Definition("us");
        moved.Endpoints[0] = "10.0.0.9:8001";
        _own.Add(moved);
        Assert.Equal("10.0.0.9:8001", Assert.Single(_own.Known).Endpoints.Single());
    }

    [Fact]
    public void This_region_itself_is_refused()
        => Assert.Contains("is the local region", _own.Add(RegionCatalog.Definition("eu")).Error?.Message);

    [Fact]
    public void Another_cluster_with_this_regions_name_is_refused()
    {
        RegionDefinition other = RegionCatalog.Definition("eu");
        other.ClusterId = RegionCatalog.Definition("us").ClusterId;
        Assert.Contains("is the local region", _own.Add(other).Error?.Message);
    }

    [Fact]
    public void Another_cluster_with_a_known_name_is_refused()
    {
        _own.Add(RegionCatalog.Definition("us"));
        RegionDefinition other = RegionCatalog.Definition("us");
        other.ClusterId = RegionCatalog.Definition("ap").ClusterId;
        Assert.Contains("already registered as region us, and", _own.Add(other).Error?.Message);
    }

    [Fact]
    public void A_known_cluster_under_another_name_is_refused()
    {
        _own.Add(RegionCatalog.Definition("us"));
        RegionDefinition renamed = RegionCatalog.Definition("ap");
        renamed.ClusterId = RegionCatalog.Definition("us").ClusterId;
        Assert.Contains("is already registered as region us.", _own.Add(renamed).Error?.Message);
    }

    [Fact]
    public void Two_names_with_the_same_id_are_refused()
    {
        (string one, string other) = NamesOfOneId();
        _own.Add(RegionCatalog.Definition(one));
        Assert.Contains("same region ID", _own.Add(RegionCatalog.Definition(other)).Error?.Message);
    }

    [Fact]
    public void A_region_of_another_account_is_refused()
    {
        RegionDefinition other = RegionCatalog.Definition("us");
        other.Account = "111111111111";
        Assert.Contains("must use the same account", _own.Add(other).Error?.Message);
    }

    [Theory]
    [InlineData("")]
    [InlineData("10.0.0.1")]
    public void An_endpoint_without_a_port_is_refused(string endpoint)
    {
        RegionDefinition region = RegionCatalog.Definition("us");
        region.Endpoints[0] = endpoint;
        Assert.Contains("its endpoints", _own.Add(region).Error?.Message);
    }

    [Fact]
    public void A_region_is_forgotten()
    {
        _own.Add(RegionCatalog.Definition("us"));
        _own.Forget("us");
        Assert.Empty(_own.Known);
    }

    [Fact]
    public void A_region_is_not_forgotten_while_a_table_has_a_replica_there()
    {
        RegionCatalog[] regions = RegionCatalog.Make("eu", "us");
        regions[0].AddReplica("us");
        Assert.Contains("Table tab has a replica in us", regions[0].Forget("us").Error?.Message);
    }

    [Fact]
    public void A_region_that_is_gone_is_forgotten_with_the_replicas_that_it_should_have_deleted()
    {
        RegionCatalog[] regions = RegionCatalog.Make("eu", "us");
        regions[0].AddReplica("us");
        regions[0].Settle();
        regions[0].DeleteReplica("us");
        Assert.NotNull(regions[0].Forget("us").Error); // it may have writes that no other region has
        regions[0].EndDrain("us");
        regions[0].Forget("us");
        Assert.Equal(TableReplicaStatus.Removed, regions[0].StatusOf("us"));
    }

    private static (string One, string Other) NamesOfOneId()
    {
        Dictionary<uint, string> names = [];
        for (int i = 0; ; i++)
        {
            string name = $"region-{i}";
            if (!names.TryAdd(RegionId.Of(name), name))
            {
                return (names[RegionId.Of(name)], name);
            }
        }
    }
}
