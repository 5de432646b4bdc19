using System.Collections.Frozen;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Tests.Placement.Catalog;

namespace DynaCluster.Tests.Placement.Rules;

public sealed class StrongRulesTests
{
    private readonly RegionCatalog[] _all = RegionCatalog.Make("us", "eu", "ap", "stretch");

    private RegionCatalog Us => _all[0];

    private RegionCatalog Eu => _all[1];

    private RegionCatalog Stretch => _all[3];

    [Fact]
    public void At_most_one_member_is_open_at_each_step_of_a_conversion()
    {
        Assert.Null(Us.Update(Change(ReplicaAction.Create, "eu", "ap")).Error);
        Assert.Equal(["us"], MeetAndListOpen());
        Assert.True(Us.HandOver(HandoverStep.Seal));
        Assert.Empty(MeetAndListOpen());
        Assert.True(Us.HandOver(HandoverStep.Commit));
        Assert.Equal(["stretch"], MeetAndListOpen());
        Assert.False(Us.HandOver(HandoverStep.Cancel));
    }

    [Fact]
    public void A_table_that_is_active_after_its_conversion_is_not_updated_again_when_the_new_owner_responds()
    {
        Assert.Null(Us.Update(Change(ReplicaAction.Create, "eu", "ap")).Error);
        RegionCatalog.Meet(_all);
        Assert.True(Us.HandOver(HandoverStep.Seal) && Us.HandOver(HandoverStep.Commit));
        Us.Settle();
        ulong version = Us.Table!.Version;

        RegionCatalog.Meet(_all);
        Assert.Equal(version, Us.Table.Version);
    }

    [Fact]
    public void Consistent_indexes_and_a_conversion_exclude_each_other()
    {
        Assert.Null(Us.Tag(ConsistentIndexes.Tag, "on").Error);
        ApiError? tagged = Us.Update(Change(ReplicaAction.Create, "eu", "ap")).Error;
        Assert.Null(Us.Tag(ConsistentIndexes.Tag, "off").Error);
        ApiError? ending = Us.Update(Change(ReplicaAction.Create, "eu", "ap")).Error;
        Assert.All([tagged, ending], static one => Assert.Equal(ApiErrors.ConversionWithConsistentIndexes, one));
        Us.Settle();
        Us.Settle();

        Assert.Null(Us.Update(Change(ReplicaAction.Create, "eu", "ap")).Error);
        RegionCatalog.Meet(_all);
        Assert.All([Us, Eu], static region
            => Assert.Equal(ApiErrors.ConsistentIndexesOfStrongTable, region.Tag(ConsistentIndexes.Tag, "on").Error));
    }

    [Fact]
    public void Without_a_stretch_cluster_the_error_says_how_to_start_one() => Assert.Contains(
        "--stretch us,eu,ap",
        RegionCatalog.Make("us", "eu", "ap")[0].Update(Change(ReplicaAction.Create, "eu", "ap")).Error?.Message);

    [Theory]
    [InlineData("a", false)]
    [InlineData("a a b", false)]
    [InlineData("a b", true)]
    [InlineData("a b c", true)]
    [InlineData("a a b c", true)]
    public void HazardG03_no_zone_may_hold_a_majority_of_the_voters(string zones, bool isAllowed)
    {
        CatalogSnapshot catalog = new CatalogBed(1).Snapshot;
        NodeDefinition[] nodes =
            [.. zones.Split(' ').Select(static (zone, at) => new NodeDefinition { Id = (ulong)at + 1, Zone = zone })];
        GroupPlacement group = new();
        group.Replicas.Add(nodes.Select(static one => new PlacedReplica { Node = one.Id, Replica = one.Id }));
        catalog = new CatalogSnapshot
        {
            Revision = 1,
            Cluster = catalog.Cluster,
            Nodes = nodes.ToFrozenDictionary(static node => node.Id),
            NodesByReplica = nodes.ToFrozenDictionary(static node => node.Id, static node => node.Id),
            Placements = new[] { group }.ToFrozenDictionary(static one => one.Group),
        };
        Assert.Equal(isAllowed, catalog.SpansZones());
    }

    [Theory]
    [InlineData("us,eu,ap", "eu", "us,eu,ap", true)]
    [InlineData("us,eu,ap", "sa", "us,eu,ap", false)]
    [InlineData("us,eu,ap", "eu", "eu,us,ap", false)]
    [InlineData("us,eu,ap", "eu", "", false)]
    [InlineData("", "eu", "us,eu,ap", false)]
    public void HazardG04_a_node_joins_only_with_the_regions_of_its_cluster(
        string own, string zone, string regions, bool joins)
    {
        NodeDefinition node = CatalogBed.Node(2, zone);
        node.Level = FeatureLevels.Supported;
        node.StretchZones.Add(regions.Split(',', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal(
            joins ? null : ApiErrors.StretchDiffers(own), (own == "" ? Us : Stretch).Register(node).Error);
    }

    [Fact]
    public void HazardG07_a_region_that_holds_a_lower_level_prevents_a_conversion()
    {
        Assert.Null(Us.Add(new(RegionCatalog.Definition("eu")) { Level = 1 }).Error);
        Assert.Equal(
            ApiErrors.FeatureLevelMissing(FeatureLevels.Lowest, "region eu"),
            Us.Update(Change(ReplicaAction.Create, "eu", "ap")).Error);
    }

    [Fact]
    public void HazardG09_a_mirror_leaves_shared_settings_to_the_owner()
    {
        Convert();
        Assert.Equal(ApiErrors.NotOwner, Eu.Expire("t", enabled: true).Error);
        Assert.Equal(ApiErrors.NotOwner, Eu.AddIndex("a").Error);
        Assert.Null(Eu.Update(new() { DeletionProtection = true }).Error);
    }

    [Fact]
    public void HazardG12_a_mirror_that_has_lost_its_owner_is_kept_and_stays_closed_until_it_is_promoted()
    {
        Convert();
        Assert.Equal(ApiErrors.OwnerNotRemoved("tab", "stretch"), Eu.Promote().Error);
        Assert.Null(Stretch.Forget("eu", isLost: true).Error);
        Assert.Null(Us.Forget("stretch", isLost: true).Error);
        Eu.Hear(Stretch.News);
        Assert.All([Us, Eu], static region => Assert.False(IsOpen(region)));
        Assert.Equal(ApiErrors.TableWithoutOwner("tab"), Eu.BeginBulkPut().Error);

        Assert.Null(Eu.Promote().Error);
        Assert.Equal((true, null), (IsOpen(Eu), Eu.Table!.Global));
    }

    [Fact]
    public void HazardG26_a_revoked_claim_cannot_finish_and_a_new_one_can()
    {
        Convert();
        Assert.Null(Us.Forget("stretch", isLost: true).Error);
        Assert.Equal(1ul, Us.Promote(PromotionStep.Claim, 1).Value.Promotion.Claim);
        Assert.Equal(1ul, Us.Promote(PromotionStep.Claim, 2).Value.Promotion.Claim); // a repeated command joins it
        Assert.False(IsOpen(Us));

        Assert.Null(Us.Promote(PromotionStep.Revoke).Error);
        Assert.Equal(ApiErrors.PromotionRevoked("tab"), Us.Promote(PromotionStep.Finish, 1).Error);
        Assert.Null(Us.Promote(PromotionStep.Claim, 3).Error);
        Assert.Equal(ApiErrors.PromotionRevoked("tab"), Us.Promote(PromotionStep.Finish, 1).Error);
        Assert.Null(Us.Promote(PromotionStep.Finish, 3).Error);

        Assert.True(IsOpen(Us) && Us.Promote(PromotionStep.Revoke).Value.Promotion.IsDone);
        Assert.True(Us.Promote(PromotionStep.Claim, 4).Value.Promotion.IsDone);
    }

    [Fact]
    public void HazardG26_only_a_table_that_left_below_level_22_may_be_promoted_without_a_claim()
    {
        Convert();
        Google.Protobuf.ByteString id = Us.Table!.Global.Id;
        Assert.Null(Us.Forget("stretch", isLost: true).Error);
        TableDefinition table = Us.Promote().Value.Clone();
        TableDefinition absent = Us.News.Single(one => one.Global?.Id == id).Clone();
        table.Promotion = null; // as in a new table of the same name

        Assert.False(table.MayBeUnclaimed(id, [absent]));
        absent.Id = 0;
        Assert.True(table.MayBeUnclaimed(id, [absent]));
    }

    [Fact]
    public void HazardG26_a_read_only_table_claims_the_same_table_as_a_mirror()
    {
        Convert();
        Assert.Null(Stretch.Forget("eu", isLost: true).Error);
        Assert.Null(Us.Forget("stretch", isLost: true).Error);
        Eu.Hear(Stretch.News);

        Assert.True(Eu.Table!.IsReadOnly);
        Assert.Equal(Us.Table!.Global.Id, Eu.Promote(PromotionStep.Claim, 1).Value.Promotion.GlobalId);
    }

    [Fact]
    public void A_stretch_cluster_keeps_a_table_without_replicas_until_it_is_discarded()
    {
        Convert();
        foreach (string region in (string[])["us", "eu", "ap"])
        {
            Assert.Equal(ApiErrors.StretchTableInUse("tab"), Stretch.Delete().Error);
            Assert.Null(Stretch.Forget(region, isLost: true).Error);
            Stretch.Settle();
        }

        Assert.Null(Stretch.Delete().Error);
        Stretch.Settle();
        Assert.Null(Stretch.Table);
    }

    [Fact]
    public void HazardG14_only_the_first_region_that_dissolves_the_table_keeps_it()
    {
        Convert();
        Assert.Null(DissolveIn("eu", "us", "ap"));
        Stretch.Settle();
        Assert.NotNull(DissolveIn("us", "eu", "ap"));

        Assert.True(Stretch.HandOver(HandoverStep.Seal) && Stretch.HandOver(HandoverStep.Commit));
        RegionCatalog.Meet(_all);
        Assert.Equal(["eu"], MeetAndListOpen());
        Assert.Equal([Eu], _all.Where(static region => region.Table is not null));
    }

    [Fact]
    public void A_mirror_that_hears_only_from_the_former_owner_of_a_dissolved_table_cannot_be_promoted()
    {
        Convert();
        Assert.Null(DissolveIn("eu", "us", "ap"));
        Assert.True(Stretch.HandOver(HandoverStep.Seal) && Stretch.HandOver(HandoverStep.Commit));
        RegionCatalog.Meet(Eu, Stretch);
        Assert.Null(Stretch.Table);

        Us.Hear(Stretch.News);
        Assert.Equal(ApiErrors.OwnerNotRemoved("tab", "stretch"), Us.Promote().Error);
        Assert.Null(Us.Forget("stretch", isLost: true).Error);
        Assert.Null(Us.Promote().Error);
    }

    [Fact]
    public void HazardG16_the_drain_of_a_cancelled_seal_does_not_commit_a_later_one()
    {
        Assert.Null(Us.Update(Change(ReplicaAction.Create, "eu", "ap")).Error);
        Assert.True(Us.HandOver(HandoverStep.Seal));
        ulong drained = Us.Table!.Global.Ownership.Epoch;
        Assert.True(Us.HandOver(HandoverStep.Unseal) && Us.HandOver(HandoverStep.Seal));

        Assert.False(Us.HandOver(HandoverStep.Commit, drained));
        Assert.True(Us.Table.Global.IsOwner());
    }

    private static UpdateTableChange Change(ReplicaAction action, params string[] regions) => new()
    {
        Consistency = action == ReplicaAction.Create ? StrongTables.Strong : "",
        Replicas = { regions.Select(one => new ReplicaChange { Action = action, Replica = new() { Region = one } }) },
    };

    private static bool IsOpen(RegionCatalog region) => region.Table is { } table && !TableSchemas.From(table).IsClosed;

    private ApiError? DissolveIn(string region, params string[] others)
        => Stretch.Update(new(Change(ReplicaAction.Delete, others)) { RequestingRegion = RegionId.Of(region) }).Error;

    private string[] MeetAndListOpen()
    {
        RegionCatalog.Meet(_all);
        return [.. _all.Where(IsOpen).Select(static region => region.Name)];
    }

    private void Convert()
    {
        Assert.Null(Us.Update(Change(ReplicaAction.Create, "eu", "ap")).Error);
        RegionCatalog.Meet(_all);
        Assert.True(Us.HandOver(HandoverStep.Seal) && Us.HandOver(HandoverStep.Commit));
        RegionCatalog.Meet(_all);
    }
}
