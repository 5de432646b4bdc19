using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Tests.Placement.Catalog;

namespace DynaCluster.Tests.Placement.Rules;

/// <summary>The replica in us is deleted, and has writes that eu does not get.</summary>
public sealed class ReplicaDrainTests
{
    private readonly RegionCatalog _eu;
    private readonly RegionCatalog _us;

    public ReplicaDrainTests()
    {
        RegionCatalog[] regions = RegionCatalog.MakeGlobal(TimeSpan.Zero, "eu", "us");
        (_eu, _us) = (regions[0], regions[1]);
        _us.DeliversWrites = false;
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void It_rejects_writes_and_keeps_its_data_until_it_is_given_up(bool deletesThere, bool givesUpThere)
    {
        Assert.Null((deletesThere ? _us.Delete() : _eu.DeleteReplica("us")).Error);
        RegionCatalog.Meet(_eu, _us);
        Assert.True(TableSchemas.From(_us.Table!) is { IsDraining: true, Replication.Destinations.Count: 1 });

        Assert.Null((givesUpThere ? _us : _eu).EndDrain("us").Error);
        RegionCatalog.Meet(_eu, _us);

        Assert.Equal((null, TableReplicaStatus.Removed), (_us.Table, _eu.StatusOf("us")));
    }

    [Fact]
    public void A_replica_that_nobody_has_deleted_cannot_be_given_up() => Assert.NotNull(_eu.EndDrain("us").Error);
}
