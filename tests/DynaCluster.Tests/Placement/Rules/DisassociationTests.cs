using DynaCluster.Model.Errors;
using DynaCluster.Node.Groups;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Tests.Placement.Catalog;

namespace DynaCluster.Tests.Placement.Rules;

public sealed class DisassociationTests
{
    private readonly RegionCatalog _us, _ap, _eu;

    public DisassociationTests()
    {
        RegionCatalog[] regions = RegionCatalog.MakeGlobal(GroupSettings.DefaultSeedHold, "us", "ap", "eu");
        (_us, _ap, _eu) = (regions[0], regions[1], regions[2]);
    }

    [Fact]
    public void The_replica_becomes_independent_and_the_others_stay_together()
    {
        uint id = _eu.Table!.Id;
        _eu.EndDisassociation(Begin(_eu));
        RegionCatalog.Meet(_us, _ap, _eu);
        Assert.Equal((id, TableStatus.Active, null), (_eu.Table?.Id, _eu.Table?.Status, _eu.Table?.Global));
        Assert.Equal(["ap"], _us.Table!.Global.Others().Select(static one => one.Region));
        Assert.Null(_us.AddReplica("eu").Error);
        RegionCatalog.Meet(_us, _ap, _eu);
        Assert.Equal((id, TableReplicaStatus.CreationFailed), (_eu.Table!.Id, _us.StatusOf("eu")));
    }

    [Fact]
    public void It_needs_the_own_region_no_protection_and_no_recent_copy()
    {
        Assert.Equal(ApiErrors.DisassociationProtected("tab"), Ask(_eu, "eu").Error);
        Assert.Null(_us.Update(new() { DisassociationProtection = false }).Error);
        RegionCatalog.Meet(_us, _ap, _eu);
        Assert.Equal(ApiErrors.DisassociationProtected("tab"), Ask(_eu, "eu").Error);
        Assert.Equal(ApiErrors.DisassociationOfOtherRegion("eu"), Ask(_us, "eu").Error);
        Assert.Equal(ApiErrors.DisassociationOfSeed, Ask(_us, "us").Error);
        Assert.Null(_us.DeleteReplica("ap").Error);
        _us.Settle();
        Assert.Equal(ApiErrors.DisassociationBlocked("ap"), Ask(_us, "us").Error);
    }

    [Fact]
    public void Meanwhile_the_table_cannot_be_changed_or_deleted_and_a_failure_restores_it()
    {
        TableDefinition seen = Begin(_eu);
        Assert.Equal("ResourceInUseException", _eu.Delete().Error?.Type);
        Assert.Equal("ResourceInUseException", _eu.AddIndex("a").Error?.Type);
        _eu.EndDisassociation(seen, unreachable: "ap");
        _eu.EndDisassociation(seen); // from a replicator that is late
        Assert.True(_eu.Table!.IsGlobal());
        Assert.Equal([new CatalogNotice.DisassociationFailed("tab", "ap")], _eu.Notices);
        Assert.Null(_eu.AddIndex("a").Error);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_concurrent_deletion_by_another_region_does_not_delete_the_table(bool hasEnded)
    {
        TableDefinition seen = Begin(_eu);
        Assert.Null(_us.DeleteReplica("eu").Error);
        if (hasEnded)
        {
            _eu.EndDisassociation(seen);
        }

        RegionCatalog.Meet(_us, _ap, _eu);
        Assert.Equal((seen.Id, null, 0), (_eu.Table?.Id, _eu.Table?.Global, _eu.Table?.DisassociatingSinceMs));
    }

    private static Outcome<TableDefinition> Ask(RegionCatalog region, string name)
        => region.Replica(ReplicaAction.Disassociate, new() { Region = name });

    private static TableDefinition Begin(RegionCatalog region)
    {
        Assert.Null(region.Update(new() { DisassociationProtection = false }).Error);
        Assert.Null(Ask(region, region.Name).Error);
        region.Settle();
        return region.Table!;
    }
}
