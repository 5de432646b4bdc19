using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Replication.Sync;

namespace DynaCluster.Tests.Replication.Sync;

/// <summary>What follows when the regions a, b and c say how far they are with one table.</summary>
public sealed class TableMergeTests
{
    private static readonly string[] s_regions = ["a", "b", "c"];

    private readonly GlobalTable _own = Members(TableReplicaStatus.Active);
    private readonly Dictionary<uint, GlobalTableNews> _said;

    public TableMergeTests() => _said = s_regions.ToDictionary(
        RegionId.Of,
        source => News(source, Members(TableReplicaStatus.Active)));

    private TableMerge Accord => new(_own, _said);

    [Fact]
    public void The_purge_horizon_is_the_lowest_floor_of_all_pairs()
    {
        Destination("b", "c").Floor = 30;
        Assert.Equal(30UL, Accord.PurgeHorizon());
    }

    [Fact]
    public void HazardG22_no_tombstone_is_purged_during_a_handover()
    {
        _own.Ownership = new Ownership { Owner = RegionId.Of("a") };
        Assert.NotEqual(0UL, Accord.PurgeHorizon());
        _own.Ownership.Successor = RegionId.Of("b");
        Assert.Equal(0UL, Accord.PurgeHorizon());
    }

    [Fact]
    public void It_is_not_known_while_a_region_says_nothing()
    {
        _said.Remove(RegionId.Of("b"));
        Assert.Equal(0UL, Accord.PurgeHorizon());
    }

    [Fact]
    public void It_is_not_known_while_a_replica_is_made()
    {
        SetStatus(_own, TableReplicaStatus.Creating);
        Assert.Equal(0UL, Accord.PurgeHorizon());
    }

    [Fact]
    public void It_is_not_known_while_another_region_knows_of_a_replica_that_is_made()
    {
        SetStatus(_said[RegionId.Of("b")].Definition.Global, TableReplicaStatus.Creating);
        Assert.Equal(0UL, Accord.PurgeHorizon());
    }

    [Fact]
    public void It_is_not_known_while_regions_are_compared_and_copied()
    {
        Destination("b", "c").Copied = false;
        Assert.Equal(0UL, Accord.PurgeHorizon());
    }

    [Fact]
    public void Copying_begins_when_all_other_regions_send_their_changes_to_the_new_replica()
        => Assert.True(Accord.MayCopyTo(RegionId.Of("c")));

    [Fact]
    public void Copying_waits_for_a_region_that_does_not_know_of_the_new_replica()
    {
        _said[RegionId.Of("b")].Destinations.Remove(Destination("b", "c"));
        Assert.False(Accord.MayCopyTo(RegionId.Of("c")));
    }

    [Fact]
    public void Copying_waits_for_a_region_that_knows_only_of_an_earlier_membership()
    {
        Destination("b", "c").Membership--;
        Assert.False(Accord.MayCopyTo(RegionId.Of("c")));
    }

    [Fact]
    public void A_new_replica_is_complete_when_all_others_have_copied()
    {
        SetStatus(_own, TableReplicaStatus.Creating);
        Assert.Equal(RegionId.Of("c"), Assert.Single(Accord.Copied()).Region);
    }

    [Fact]
    public void A_new_replica_is_not_complete_while_one_region_still_copies()
    {
        SetStatus(_own, TableReplicaStatus.Creating);
        Destination("b", "c").Copied = false;
        Assert.Empty(Accord.Copied());
    }

    [Fact]
    public void A_new_replica_is_not_complete_before_the_other_sources_know_that_one_was_lost()
    {
        SetStatus(_own, TableReplicaStatus.Creating);
        _own.Replicas[0].Status = TableReplicaStatus.Removed;
        Assert.Empty(Accord.Copied());
    }

    [Fact]
    public void A_new_replica_without_a_source_is_not_complete()
    {
        SetStatus(_own, TableReplicaStatus.Creating);
        _own.Replicas[0].Status = _own.Replicas[1].Status = TableReplicaStatus.Removed;
        Assert.Empty(Accord.Copied());
    }

    [Theory]
    [InlineData("has both", "ttl encryption")]
    [InlineData("is unreachable", "")]
    [InlineData("has another version", "encryption")]
    [InlineData("is applying TTL", "encryption")]
    [InlineData("has deletes to send", "encryption")]
    [InlineData("is converting", "ttl")]
    public void A_setting_is_confirmed_when_it_holds_in_every_replica(string region, string confirmed)
    {
        GlobalTableNews news = _said[RegionId.Of("b")];
        _ = region == "is unreachable" && _said.Remove(RegionId.Of("b"));
        news.Definition.Global.Settings.Add(region == "has another version" ? [new() { Name = "ttl", Time = 1 }] : []);
        news.Definition.Ttl = new() { Status = region == "is applying TTL" ? TtlStatus.Disabling : TtlStatus.Disabled };
        (news.MaySendExpiries, news.HasPlaintext) = (region == "has deletes to send", region == "is converting");
        Assert.Equal(confirmed, string.Join(' ', Accord.Confirmed(["ttl", "encryption"]).Select(one => one.Name)));
    }

    [Fact]
    public void Expiries_have_drained_when_the_earlier_changes_have_arrived_although_later_ones_are_pending()
    {
        LaneDrain drain = new();
        bool IsDoneAt(ulong passed)
        {
            drain.Note([(1, new ShippingState { Place = new() { PassedChanges = passed }, PendingRecords = 5 })]);
            return drain.IsDone;
        }

        Assert.Equal((false, false, true), (IsDoneAt(10), IsDoneAt(14), IsDoneAt(15)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Expiries_have_drained_to_a_detached_region_only_when_its_copy_is_complete(bool isCopied)
    {
        LaneDrain drain = new();
        drain.Note([(1, new ShippingState { Place = new() { Copied = isCopied }, Detached = true })]);
        Assert.Equal(isCopied, drain.IsDone);
    }

    private static void SetStatus(GlobalTable table, TableReplicaStatus status) => table.Replicas[2].Status = status;

    private static GlobalTable Members(TableReplicaStatus status)
    {
        GlobalTable table = new() { Id = ReplicationBed.GlobalId, OwnRegion = RegionId.Of("a") };
        table.Replicas.Add(s_regions.Select(region => ReplicationBed.Replica(region, status)));
        return table;
    }

    private static GlobalTableNews News(string source, GlobalTable members)
    {
        GlobalTableNews news = new() { Definition = new TableDefinition { Global = members } };
        news.Destinations.Add(s_regions.Where(region => region != source).Select(region => new DestinationNews
        {
            Region = RegionId.Of(region),
            Membership = ReplicationBed.Membership,
            Copied = true,
            Floor = 50,
        }));
        return news;
    }

    private DestinationNews Destination(string source, string destination)
        => _said[RegionId.Of(source)].Destinations.Single(one => one.Region == RegionId.Of(destination));
}
