using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Tests.Placement.Catalog;

namespace DynaCluster.Tests.Placement.Rules;

/// <summary>A region that was declared lost returns with its data.</summary>
public sealed class LostRegionTests
{
    private readonly RegionCatalog _us, _ap, _lost;

    public LostRegionTests()
    {
        RegionCatalog[] regions = RegionCatalog.MakeGlobal(TimeSpan.Zero, "us", "ap", "eu");
        (_us, _ap, _lost) = (regions[0], regions[1], regions[2]);
    }

    [Theory]
    [InlineData("from the remover")]
    [InlineData("from a third region")]
    [InlineData("after its replica was deleted")]
    [InlineData("by getting a new replica")]
    public void It_keeps_its_table_however_it_learns_of_its_removal(string how)
    {
        uint id = _lost.Table!.Id;
        Assert.Null(how == "after its replica was deleted" ? _us.DeleteReplica("eu").Error : null);
        _us.Forget("eu", isLost: true);
        _us.Add(RegionCatalog.Definition("eu"));
        RegionCatalog.Meet(_us, _ap);
        Assert.Null(how == "by getting a new replica" ? _us.AddReplica("eu").Error : null);
        RegionCatalog.Meet(how == "from a third region" ? _ap : _us, _lost);
        Assert.Equal((id, TableStatus.Active, null), (_lost.Table?.Id, _lost.Table?.Status, _lost.Table?.Global));
        Assert.Equal("tab", Assert.IsType<CatalogNotice.ReplicaKept>(Assert.Single(_lost.Notices)).Table);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Neither_side_gets_a_TTL_that_the_other_enabled_meanwhile(bool isInLost)
    {
        _us.Forget("eu", isLost: true);
        _us.Settle();
        (RegionCatalog changed, RegionCatalog other) = isInLost ? (_lost, _us) : (_us, _lost);
        Assert.Null(changed.Expire("t", enabled: true).Error);
        RegionCatalog.Meet(changed, other);
        Assert.Null(other.Table!.Ttl);
    }

    [Fact]
    public void It_cannot_delete_the_replicas_of_the_remaining_regions()
    {
        _us.Forget("eu", isLost: true);
        RegionCatalog.Meet(_us, _ap);
        _lost.DeleteReplica("ap");
        RegionCatalog.Meet(_lost, _us, _ap);
        Assert.Equal(TableReplicaStatus.Active, _ap.StatusOf("ap"));
    }

    [Fact]
    public void The_only_complete_replica_is_not_deleted_while_another_is_copied_from_it()
    {
        RegionCatalog[] regions = RegionCatalog.Make(TimeSpan.Zero, "us", "eu");
        regions[0].AddReplica("eu");
        RegionCatalog.Meet(regions);
        Assert.Contains("only complete replica", regions[0].Delete().Error?.Message);
    }
}
