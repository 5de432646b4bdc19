using DynaCluster.Model.Tables;
using DynaCluster.Node.Groups;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Tests.Placement.Catalog;

namespace DynaCluster.Tests.Placement.Rules;

/// <summary>What becomes of a table that several regions have, region by region.</summary>
public sealed class GlobalTableChangesTests
{
    private readonly RegionCatalog _eu;
    private readonly RegionCatalog _us;
    private readonly RegionCatalog _ap;

    public GlobalTableChangesTests()
    {
        RegionCatalog[] regions = RegionCatalog.Make("eu", "us", "ap");
        (_eu, _us, _ap) = (regions[0], regions[1], regions[2]);
    }

    [Fact]
    public void A_replica_begins_as_creating()
    {
        _eu.AddReplica("us");
        Assert.Equal(TableReplicaStatus.Creating, _eu.StatusOf("us"));
    }

    [Fact]
    public void The_region_that_is_asked_is_an_active_replica_itself()
    {
        _eu.AddReplica("us");
        Assert.Equal(TableReplicaStatus.Active, _eu.StatusOf("eu"));
    }

    [Fact]
    public void The_region_that_is_asked_copies_everything()
    {
        _eu.AddReplica("us");
        Assert.Equal(
            CopiedItems.All, TableSchemas.From(_eu.Table!).Replication?.Destinations.Single().Copied); // it is there
    }

    [Fact]
    public void HazardR29_A_new_replica_has_no_setting_or_job_that_belongs_to_the_other_region()
    {
        _eu.AddReplica("us");
        _us.Hear(_eu.News.Select(static table => new TableDefinition(table)
        {
            RecoveryPeriodDays = 7,
            ImportJob = 3,
            Tags = { new TableTag { Key = "owner" } },
        }));
        TableDefinition replica = Assert.IsType<TableDefinition>(_us.Table);
        Assert.Equal((0, 0u, 0), (replica.RecoveryPeriodDays, replica.ImportJob, replica.Tags.Count));
    }

    [Fact]
    public void The_other_region_makes_the_table_under_the_same_global_id()
    {
        AddReplica(_us);
        Assert.Equal(_eu.Table?.Global.Id, _us.Table?.Global.Id);
    }

    [Fact]
    public void A_replica_refuses_requests_until_everything_is_copied()
    {
        _eu.AddReplica("us");
        RegionCatalog.Meet(_eu, _us);
        Assert.Equal(TableStatus.Creating, _us.Table?.Status);
    }

    [Fact]
    public void A_replica_that_waits_for_its_copy_gives_its_groups_nothing_to_do()
    {
        _eu.AddReplica("us");
        RegionCatalog.Meet(_eu, _us);
        Assert.Equal(0, _us.Settle());
    }

    [Fact]
    public void A_replica_is_used_when_everything_is_copied()
    {
        AddReplica(_us);
        Assert.Equal(TableStatus.Active, _us.Table?.Status);
    }

    [Fact]
    public void What_was_copied_under_an_earlier_membership_does_not_count()
    {
        _eu.AddReplica("us");
        IReadOnlyList<TableDefinition> early = _eu.News;
        _eu.Settle();
        _eu.DeleteReplica("us");
        RegionCatalog.Meet(_eu, _us);
        _eu.AddReplica("us");
        _eu.Hear(early, copied: "us");
        Assert.Equal(TableReplicaStatus.Creating, _eu.StatusOf("us"));
    }

    [Fact]
    public void A_membership_keeps_its_version_when_it_becomes_active()
    {
        _eu.AddReplica("us");
        ulong before = _eu.Table!.Global.Others().Single().Version; // it is there
        _eu.Hear(_eu.News, copied: "us");
        Assert.Equal(before, _eu.Table?.Global.Others().Single().Version);
    }

    [Fact]
    public void A_region_that_has_another_table_of_the_name_says_so()
    {
        _us.Create();
        _eu.AddReplica("us");
        RegionCatalog.Meet(_eu, _us);
        Assert.Contains("already exists", _eu.Table?.Global.Others().Single().Problem);
    }

    [Fact]
    public void A_table_of_the_same_name_is_left_alone()
    {
        _us.Create();
        _eu.AddReplica("us");
        RegionCatalog.Meet(_eu, _us);
        Assert.Null(_us.Table?.Global);
    }

    [Fact]
    public void A_replica_that_is_deleted_from_elsewhere_deletes_its_table()
    {
        AddReplica(_us);
        _eu.DeleteReplica("us");
        RegionCatalog.Meet(_eu, _us);
        Assert.Null(_us.Table);
    }

    [Fact]
    public void A_replica_is_removed_when_its_table_is_gone()
    {
        AddReplica(_us);
        _eu.DeleteReplica("us");
        RegionCatalog.Meet(_eu, _us);
        Assert.Equal(TableReplicaStatus.Removed, _eu.StatusOf("us"));
    }

    [Fact]
    public void A_protected_table_stays_as_one_of_its_region_alone()
    {
        AddReplica(_us);
        _us.Update(new UpdateTableChange { DeletionProtection = true });
        _eu.DeleteReplica("us");
        RegionCatalog.Meet(_eu, _us);
        Assert.Equal((TableStatus.Active, null), (_us.Table?.Status, _us.Table?.Global));
    }

    [Fact]
    public void Regions_that_had_each_others_tables_deleted_both_keep_their_own()
    {
        AddReplica(_us);
        _eu.Now = _us.Now += GroupSettings.DefaultSeedHold;
        _eu.DeleteReplica("us");
        _us.DeleteReplica("eu");
        RegionCatalog.Meet(_eu, _us);
        Assert.Equal((TableStatus.Active, TableStatus.Active), (_eu.Table?.Status, _us.Table?.Status));
    }

    [Fact]
    public void A_region_that_deletes_its_table_is_no_replica_for_the_others()
    {
        AddReplica(_us);
        _us.Delete();
        RegionCatalog.Meet(_eu, _us);
        Assert.Equal((null, TableReplicaStatus.Removed), (_us.Table, _eu.StatusOf("us")));
    }

    [Fact]
    public void Old_news_do_not_bring_a_deleted_table_back()
    {
        _eu.AddReplica("us");
        IReadOnlyList<TableDefinition> early = _eu.News;
        RegionCatalog.Meet(_eu, _us);
        _eu.Hear(_eu.News, copied: "us");
        RegionCatalog.Meet(_eu, _us);
        _us.Delete();
        _us.Settle();
        _us.Hear(early);
        Assert.Null(_us.Table);
    }

    [Fact]
    public void Old_news_do_not_bring_a_removed_replica_back()
    {
        AddReplica(_us);
        IReadOnlyList<TableDefinition> early = _us.News;
        _eu.DeleteReplica("us");
        _eu.Hear(early);
        Assert.Equal(TableReplicaStatus.Deleting, _eu.Table?.Global.Others().Single().ShownStatus());
    }

    [Fact]
    public void Regions_that_add_the_same_one_at_the_same_time_agree_on_who_copies()
    {
        AddReplica(_us);
        _eu.Now = _us.Now += TimeSpan.FromHours(1);
        _eu.AddReplica("ap");
        _us.AddReplica("ap");
        RegionCatalog.Meet(_eu, _us);
        Assert.Equal(SeedOf(_eu, "ap"), SeedOf(_us, "ap"));
    }

    [Fact]
    public void A_region_that_was_removed_can_become_a_replica_again()
    {
        AddReplica(_us);
        _eu.DeleteReplica("us");
        RegionCatalog.Meet(_eu, _us);
        AddReplica(_us);
        Assert.Equal(TableStatus.Active, _us.Table?.Status);
    }

    [Fact]
    public void A_replica_that_was_removed_and_added_while_its_region_was_away_begins_anew()
    {
        AddReplica(_us);
        uint before = _us.Table!.Id; // it is there
        _eu.DeleteReplica("us");
        _eu.EndDrain("us");
        _eu.Settle();
        _eu.Forget("us");
        _eu.Add(RegionCatalog.Definition("us"));
        AddReplica(_us);
        Assert.NotEqual(before, _us.Table?.Id);
    }

    [Fact]
    public void A_lost_region_is_forgotten_with_its_replicas_also_if_others_were_copied_from_it_today()
    {
        AddReplica(_us);
        Assert.NotNull(_us.Forget("eu").Error);
        Assert.Null(_us.Forget("eu", isLost: true).Error);
        _us.Settle();
        Assert.Equal((0, TableStatus.Active), (_us.Known.Count(region => region.Name == "eu"), _us.Table?.Status));
        Assert.Null(TableSchemas.From(_us.Table!).Replication); // it is there
    }

    [Fact]
    public void A_replica_whose_last_source_is_lost_becomes_usable_only_on_request()
    {
        _eu.AddReplica("us");
        RegionCatalog.Meet(_eu, _us);
        Assert.Contains("has them: tab.", _us.Forget("eu", isLost: true).Error?.Message);
        _us.Settle();
        Assert.Equal(TableStatus.Creating, _us.Table?.Status);
        Assert.Null(_us.Forget("eu", isLost: true, acceptsIncomplete: true).Error);
        _us.Settle();
        Assert.Equal(TableStatus.Active, _us.Table?.Status);
    }

    [Fact]
    public void A_region_from_which_others_were_copied_today_keeps_its_table()
    {
        AddReplica(_us);
        Assert.Contains("acted as a source region", _eu.Delete().Error?.Message);
    }

    [Fact]
    public void Nobody_else_removes_a_region_from_which_others_were_copied_today()
    {
        AddReplica(_us);
        Assert.Contains("acted as a source region", _us.DeleteReplica("eu").Error?.Message);
    }

    [Fact]
    public void A_new_replica_in_a_former_source_region_can_be_deleted_at_once()
    {
        AddReplica(_us);
        Assert.Null(_us.Forget("eu", isLost: true).Error);
        _us.Settle();
        _us.Add(RegionCatalog.Definition("eu"));
        Assert.Null(_us.AddReplica("eu").Error);
        _us.Settle();
        Assert.Null(_us.DeleteReplica("eu").Error);
    }

    [Fact]
    public void A_day_later_the_region_may_go()
    {
        AddReplica(_us);
        _eu.Now += GroupSettings.DefaultSeedHold;
        Assert.Null(_eu.Delete().Error);
    }

    [Fact]
    public void The_last_replica_may_go_at_once()
    {
        AddReplica(_us);
        _eu.DeleteReplica("us");
        _eu.Settle();
        Assert.Null(_eu.Delete().Error);
    }

    [Fact]
    public void A_table_without_other_replicas_keeps_no_change_log_for_them()
    {
        AddReplica(_us);
        _eu.DeleteReplica("us");
        RegionCatalog.Meet(_eu, _us);
        Assert.Null(TableSchemas.From(_eu.Table!).Replication); // it is there
    }

    [Fact]
    public void A_third_region_copies_what_it_wrote_itself()
    {
        AddReplica(_us);
        _eu.AddReplica("ap");
        RegionCatalog.Meet(_eu, _us, _ap);
        DestinationSchema ap = TableSchemas.From(_us.Table!).Replication!.Destinations // it is a replica
            .Single(destination => destination.Copied != CopiedItems.None);
        Assert.Equal(CopiedItems.WrittenHere, ap.Copied);
    }

    [Fact]
    public void An_index_reaches_the_other_region()
    {
        AddReplica(_us);
        _eu.AddIndex("a");
        RegionCatalog.Meet(_eu, _us);
        Assert.Equal(IndexStatus.Active, _us.Table?.GlobalIndexes.Single().Status);
    }

    [Fact]
    public void An_index_made_while_a_replica_is_copied_is_there_when_it_is_used()
    {
        _eu.AddReplica("us");
        RegionCatalog.Meet(_eu, _us);
        _eu.AddIndex("a");
        RegionCatalog.Meet(_eu, _us);
        Assert.Equal(
            (TableStatus.Creating, IndexStatus.Active),
            (_us.Table?.Status, _us.Table?.GlobalIndexes.Single().Status));
    }

    [Fact]
    public void Changes_of_different_settings_in_two_regions_are_both_kept()
    {
        AddReplica(_us);
        _eu.AddIndex("a");
        _us.Expire("t", enabled: true);
        RegionCatalog.Meet(_eu, _us);
        Assert.Equal(("a", "t"), (_us.Table?.GlobalIndexes.Single().Name, _eu.Table?.Ttl.Attribute));
    }

    [Fact]
    public void An_override_is_kept_until_the_setting_is_changed_for_all()
    {
        AddReplica(_us);
        _eu.Replica(ReplicaAction.Update, new TableReplica { Region = "us", MaxReadRequestUnits = 7 });
        _eu.Settle();
        long? before = _eu.Table?.Global.Others().Single().MaxReadRequestUnits;
        _eu.Update(new UpdateTableChange { MaxReadRequestUnits = 9 });
        Assert.Equal((7, false), (before, _eu.Table?.Global.Others().Single().HasMaxReadRequestUnits));
    }

    [Fact]
    public void Protection_against_deletion_is_each_regions_own()
    {
        AddReplica(_us);
        _eu.Update(new UpdateTableChange { DeletionProtection = true });
        RegionCatalog.Meet(_eu, _us);
        Assert.False(_us.Table?.DeletionProtection);
    }

    [Fact]
    public void Every_replica_has_a_stream()
    {
        AddReplica(_us);
        Assert.Equal(
            (StreamView.NewAndOldImages, StreamView.NewAndOldImages), (_eu.Table?.Stream.View, _us.Table?.Stream.View));
    }

    [Fact]
    public void A_stream_stays_as_it_is()
    {
        RegionCatalog[] regions = [new("eu"), new("us")];
        regions[0].Add(RegionCatalog.Definition("us"));
        regions[0].Create(stream: StreamView.KeysOnly);
        regions[0].Settle();
        regions[0].AddReplica("us");
        RegionCatalog.Meet(regions);
        Assert.Equal(StreamView.KeysOnly, regions[1].Table?.Stream.View);
    }

    [Fact]
    public void The_stream_of_a_replica_is_not_disabled()
    {
        AddReplica(_us);
        Assert.Contains(
            "Disabling Stream is not allowed",
            _eu.Update(new UpdateTableChange { Stream = new StreamChange() }).Error?.Message);
    }

    [Fact]
    public void A_region_that_is_not_known_gets_no_replica()
        => Assert.Contains("dyna region add mars", _eu.AddReplica("mars").Error?.Message);

    [Fact]
    public void The_region_itself_is_no_replica_to_add()
        => Assert.Contains("the local region", _eu.AddReplica("eu").Error?.Message);

    [Fact]
    public void A_replica_is_not_added_twice()
    {
        _eu.AddReplica("us");
        _eu.Settle();
        Assert.Contains("already existed as tables", _eu.AddReplica("us").Error?.Message);
    }

    [Fact]
    public void A_replica_that_is_not_there_is_not_deleted()
    {
        Assert.StartsWith("Replica specified in the Replica Update", _eu.DeleteReplica("us").Error?.Message);
        _eu.AddReplica("us");
        _eu.Settle();
        Assert.Contains("without these replicas: [ap]", _eu.DeleteReplica("ap").Error?.Message);
    }

    [Fact]
    public void A_provisioned_table_gets_no_replica()
    {
        RegionCatalog region = new("eu");
        region.Add(RegionCatalog.Definition("us"));
        region.Create(BillingMode.Provisioned);
        region.Settle();
        Assert.Contains("Pay-Per-Request or AutoScaled", region.AddReplica("us").Error?.Message);
    }

    [Fact]
    public void A_replica_that_is_known_to_be_protected_is_not_deleted()
    {
        AddReplica(_us);
        _us.Update(new UpdateTableChange { DeletionProtection = true });
        RegionCatalog.Meet(_eu, _us);
        Assert.Contains("has deletion protection enabled", _eu.DeleteReplica("us").Error?.Message);
    }

    [Fact]
    public void An_override_that_is_as_everywhere_else_is_none()
    {
        AddReplica(_us);
        _eu.Update(new UpdateTableChange { MaxReadRequestUnits = 9 });
        _eu.Settle();
        _eu.Replica(ReplicaAction.Update, new TableReplica { Region = "us", MaxReadRequestUnits = 9 });
        Assert.False(_eu.Table?.Global.Others().Single().HasMaxReadRequestUnits);
    }

    private static string? SeedOf(RegionCatalog region, string replica)
        => region.Table?.Global.Replicas.Single(one => one.Region == replica).Seed;

    private void AddReplica(RegionCatalog region)
    {
        Assert.Null(_eu.AddReplica(region.Name).Error);
        RegionCatalog.Meet(_eu, region);
        _eu.Hear(_eu.News, copied: region.Name);
        RegionCatalog.Meet(_eu, region);
    }
}
