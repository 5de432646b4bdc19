using DynaCluster.Model.Time;
using DynaCluster.Node.Regions;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Transactions;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Records;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Node.Sequencing;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Regions;

/// <summary>What deletes leave in a table that other regions have, and when it goes.</summary>
public sealed class TombstoneTests
{
    private static readonly TimeSpan s_hold = SequencerBed.TombstoneHold;

    [Fact]
    public void A_delete_leaves_its_stamp_beside_the_items() => RegionsBed.Run(2, async bed =>
    {
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        await bed[1].DeleteAsync(NodeItems.Key("a"));
        Assert.Equal("", bed.Items(1));
        Assert.Matches("^a@[0-9]+\\.1$", bed.Tombstones(1));
    });

    [Theory]
    [InlineData("DeleteItem")]
    [InlineData("one group")]
    [InlineData("two phases")]
    public void The_delete_of_an_item_that_has_not_arrived_yet_wins_in_all_regions(string route)
        => RegionsBed.Run(2, async bed =>
        {
            await bed[2].PutAsync(NodeItems.Item("a", 1));
            await bed[2].IdleAsync();
            SettleRequest commit = new() { TryId = ByteString.CopyFrom(new byte[16]), Committed = true };
            await (route == "DeleteItem" ? (Task)bed[1].DeleteAsync(NodeItems.Key("a"))
                : route == "one group" ? bed[1].TransactAsync("token", WriteKind.Delete, null, [NodeItems.Key("a")])
                : bed[1].PrepareDeletesAsync(commit.TryId, [NodeItems.Key("a")]));
            await SettleWrite.SubmitAsync(bed[1].Core, commit);
            await bed.DrainAllAsync();
            Assert.Equal(("", ""), (bed.Items(1), bed.Items(2)));
        });

    [Fact]
    public void A_table_of_one_region_keeps_no_tombstones() => RegionsBed.Run(
        1,
        async bed =>
        {
            await bed[1].PutAsync(NodeItems.Item("a", 1));
            await bed[1].DeleteAsync(NodeItems.Key("a"));
            Assert.Equal(0, CountOf(bed, ColumnFamily.LocalIndex));
        },
        table => table.Global = null);

    [Fact]
    public void Hazard09_A_new_item_lies_above_the_tombstone_in_its_place() => RegionsBed.Run(2, async bed =>
    {
        ulong future = HybridTime.Of(bed.Time.GetUtcNow() + TimeSpan.FromDays(1));
        await bed.DeliverAsync(1, [RegionsBed.Version("a", null, future, 2)]);
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        Assert.Equal(($"a=1@{future + 1}.1", ""), (bed.Items(1), bed.Tombstones(1)));
    });

    [Fact]
    public void Hazard09_A_new_item_lies_above_a_tombstone_that_is_in_flight() => RegionsBed.Run(2, async bed =>
    {
        ulong future = HybridTime.Of(bed.Time.GetUtcNow() + TimeSpan.FromDays(1));
        bed[1].Log.CommitsAtOnce = false;
        Task delete = bed.DeliverAsync(1, [RegionsBed.Version("a", null, future, 2)]);
        Task put = bed[1].PutAsync(NodeItems.Item("a", 1));
        await bed[1].IdleAsync();
        bed[1].Log.Commit();
        await Task.WhenAll(delete, put);
        Assert.Equal($"a=1@{future + 1}.1", bed.Items(1));
    });

    [Fact]
    public void Hazard09_A_delete_by_time_to_live_loses_to_any_real_write() => RegionsBed.Run(2, async bed =>
    {
        await bed[1].PutAsync(NodeItems.Map(("pk", "a"), ("expires", bed.Expired)));
        ulong time = ulong.Parse(bed.Items(1).Split('@', '.')[1], provider: null);
        await bed.ExpireAsync(1);
        Assert.Equal($"a@{time + 1}.0", bed.Tombstones(1));
        await bed.DeliverAsync(1, [RegionsBed.Version("a", 2, time + 1, 2)]);
        Assert.Equal($"a=2@{time + 1}.2", bed.Items(1));
    });

    [Fact]
    public void Tombstones_go_when_no_region_needs_them() => RegionsBed.Run(2, async bed =>
    {
        await DeleteAsync(bed, "a");
        await PurgeAsync(bed, bed.Time.GetUtcNow() + s_hold + TimeSpan.FromSeconds(1));
        Assert.Equal(0, CountOf(bed, ColumnFamily.LocalIndex));
    });

    [Fact]
    public void A_horizon_from_a_clock_that_is_ahead_purges_nothing_early() => RegionsBed.Run(2, async bed =>
    {
        await DeleteAsync(bed, "a");
        await PurgeAsync(bed, bed.Time.GetUtcNow() + TimeSpan.FromDays(2), waits: false);
        Assert.StartsWith("a@", bed.Tombstones(1), StringComparison.Ordinal);
    });

    [Fact]
    public void Hazard10_Tombstones_stay_while_some_region_may_need_them() => RegionsBed.Run(2, async bed =>
    {
        DateTimeOffset before = bed.Time.GetUtcNow();
        await bed[1].PassAsync(TimeSpan.FromSeconds(1));
        await DeleteAsync(bed, "a");
        await PurgeAsync(bed, before + s_hold);
        Assert.StartsWith("a@", bed.Tombstones(1), StringComparison.Ordinal);
    });

    [Fact]
    public void Hazard10_A_delete_by_time_to_live_stays_as_long_as_any_other() => RegionsBed.Run(2, async bed =>
    {
        await bed[1].PutAsync(NodeItems.Map(("pk", "a"), ("expires", bed.Expired)));
        await bed[1].PassAsync(TimeSpan.FromHours(1));
        DateTimeOffset before = bed.Time.GetUtcNow();
        await bed[1].PassAsync(TimeSpan.FromSeconds(1));
        await bed.ExpireAsync(1);
        await PurgeAsync(bed, before + s_hold);
        Assert.StartsWith("a@", bed.Tombstones(1), StringComparison.Ordinal);
    });

    [Fact]
    public void A_purge_leaves_a_later_tombstone_of_the_same_key() => RegionsBed.Run(2, async bed =>
    {
        await DeleteAsync(bed, "a");
        DateTimeOffset between = bed.Time.GetUtcNow();
        await bed[1].PassAsync(TimeSpan.FromSeconds(1));
        await DeleteAsync(bed, "a");
        await PurgeAsync(bed, between + s_hold);
        Assert.StartsWith("a@", bed.Tombstones(1), StringComparison.Ordinal);
        await PurgeAsync(bed, bed.Time.GetUtcNow() + s_hold + TimeSpan.FromSeconds(1));
        Assert.Equal(0, CountOf(bed, ColumnFamily.LocalIndex));
    });

    [Fact]
    public void A_purge_of_many_takes_several_entries() => RegionsBed.Run(2, async bed =>
    {
        await bed.DeliverAsync(1, Enumerable.Range(0, 1200).Select(at => RegionsBed.Version($"k{at}", null, 5, 2)));
        await bed[1].PassAsync(s_hold + TimeSpan.FromSeconds(1));
        await bed.ShipAsync(1, 2); // stores the place
        await bed[1].Regions.KeepAsync(CancellationToken.None); // stores the mark of settled lanes
        int before = bed[1].Log.Entries.Count;
        await PurgeAsync(bed, bed.Time.GetUtcNow());
        Assert.Equal((0, 3), (CountOf(bed, ColumnFamily.LocalIndex), bed[1].Log.Entries.Count - before));
    });

    [Fact]
    public void Tombstones_go_with_their_table() => RegionsBed.Run(2, async bed =>
    {
        await DeleteAsync(bed, "a");
        await bed[1].Sequencer.SubmitAsync(new DropTableWrite(bed[1].Definition));
        Assert.Equal(0, CountOf(bed, ColumnFamily.LocalIndex));
    });

    [Fact]
    public void Tombstones_go_when_the_last_other_region_leaves() => RegionsBed.Run(2, async bed =>
    {
        await DeleteAsync(bed, "a");
        TableDefinition alone = bed.DefinitionOf(1, version: 2);
        alone.Global = null;
        bed[1].Definition = alone;
        await bed[1].LearnTableAsync();
        Assert.Equal(0, CountOf(bed, ColumnFamily.LocalIndex));
    });

    [Fact]
    public void Keys_have_their_form()
    {
        byte[] item = Convert.FromHexString("00000005" + "1122334455667788" + "610001");
        Assert.Equal(
            ("00000005FE" + "1122334455667788610001", "00000005FF" + "0000000000000102" + "1122334455667788610001"),
            (Convert.ToHexString(TombstoneKeys.Of(item)), Convert.ToHexString(TombstoneKeys.TurnOf(0x102, item))));
        Assert.Equal(TombstoneKeys.Of(item), TombstoneKeys.OfTurn(TombstoneKeys.TurnOf(0x102, item)));
    }

    [Fact]
    public void A_purge_that_fails_is_repeated_for_the_same_horizon() => RegionsBed.Run(2, async bed =>
    {
        await DeleteAsync(bed, "a");
        await bed[1].PassAsync(s_hold * 2);
        TombstonePurger purger = new(bed[1].Core, new RegionBounds { TombstoneHold = s_hold });
        purger.Raise(bed[1].Definition.Id, HybridTime.Of(bed.Time.GetUtcNow()));
        bed[1].Log.Depose();
        await purger.PurgeAsync(CancellationToken.None);
        Assert.NotEmpty(bed.Tombstones(1));

        await bed[1].LeadAsync();
        await purger.PurgeAsync(CancellationToken.None);

        Assert.Empty(bed.Tombstones(1));
    });

    private static async Task DeleteAsync(RegionsBed bed, string key)
    {
        await bed[1].PutAsync(NodeItems.Item(key, 1));
        await bed[1].DeleteAsync(NodeItems.Key(key));
    }

    /// <param name="horizon">No region misses a write up to this time.</param>
    /// <param name="waits">Whether the local clock first reaches the horizon.</param>
    private static async Task PurgeAsync(RegionsBed bed, DateTimeOffset horizon, bool waits = true)
    {
        if (waits && horizon > bed.Time.GetUtcNow())
        {
            await bed[1].PassAsync(horizon - bed.Time.GetUtcNow());
        }

        ShipmentResponse last = await bed.ShipAsync(1, 2);
        await bed.ShipAsync(1, 2, last.Next, request => request.PurgeHorizon = HybridTime.Of(horizon));
        await bed[1].Regions.KeepAsync(CancellationToken.None);
    }

    private static int CountOf(RegionsBed bed, ColumnFamily family)
    {
        int count = 0;
        using IStorageCursor cursor = bed[1].State.OpenCursor(family, [], [], reverse: false);
        while (cursor.MoveNext())
        {
            count++;
        }

        return count;
    }
}
