using DynaCluster.Model.Changes;
using DynaCluster.Model.Time;
using DynaCluster.Node.Regions;
using DynaCluster.Protocol;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Node.Sequencing;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Regions;

/// <summary>What the leader of a group gives to a shipper, and what it remembers of the region.</summary>
public sealed class RegionShippingTests
{
    private const string Seeded = "a=1 b=2";

    [Fact]
    public void Changes_come_in_their_order_with_their_stamps() => RegionsBed.Run(2, async bed =>
    {
        await bed[1].PutAsync(NodeItems.Item("b", 1));
        await bed[1].PutAsync(NodeItems.Item("a", 2));
        ShipmentResponse puts = await bed.ShipAsync(1, 2);
        await bed[1].DeleteAsync(NodeItems.Key("a"));
        ShipmentResponse delete = await bed.ShipAsync(1, 2, puts.Next);
        Assert.Equal(("b=1 a=2", "a"), (TextOf(puts), TextOf(delete)));
        Assert.Equal($"a@{delete.Changes[0].Time}.1", bed.Tombstones(1));
    });

    [Fact]
    public void Of_several_changes_of_an_item_the_last_one_is_sent() => RegionsBed.Run(2, async bed =>
    {
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        await bed[1].PutAsync(NodeItems.Item("b", 1));
        await bed[1].PutAsync(NodeItems.Item("b", 2));
        await bed[1].DeleteAsync(NodeItems.Key("a"));
        ShipmentResponse shipment = await bed.ShipAsync(1, 2);
        Assert.Equal(("a b=2", 4UL), (TextOf(shipment), shipment.Next.PassedChanges));
        Assert.Equal($"a@{shipment.Changes[0].Time}.1", bed.Tombstones(1));
    });

    [Fact]
    public void A_put_that_changes_nothing_is_sent_for_its_stamp() => RegionsBed.Run(2, async bed =>
    {
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        ShipmentResponse first = await bed.ShipAsync(1, 2);
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        ShipmentResponse second = await bed.ShipAsync(1, 2, first.Next);
        Assert.Equal("a=1", TextOf(second));
        Assert.True(second.Changes[0].Time > first.Changes[0].Time);
    });

    [Fact]
    public void What_was_written_before_the_first_question_is_not_lost() => RegionsBed.Run(2, async bed =>
    {
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        await bed[1].PassAsync(TimeSpan.FromHours(1));
        Assert.Equal("a=1", TextOf(await bed.ShipAsync(1, 2)));
    });

    [Fact]
    public void What_is_not_confirmed_comes_again() => RegionsBed.Run(2, async bed =>
    {
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        await bed.ShipAsync(1, 2);
        ShipmentResponse again = await bed.ShipAsync(1, 2);
        await bed[1].PutAsync(NodeItems.Item("b", 2));
        Assert.Equal(("a=1", "b=2"), (TextOf(again), TextOf(await bed.ShipAsync(1, 2, again.Next))));
    });

    [Fact]
    public void A_shipment_is_as_large_as_was_asked() => RegionsBed.Run(2, async bed =>
    {
        await SeedAsync(bed);
        ShipmentResponse first = await bed.ShipAsync(1, 2, change: request => request.MaxBytes = 1);
        Assert.Equal(("a=1", "b=2"), (TextOf(first), TextOf(await bed.ShipAsync(1, 2, first.Next))));
    });

    [Fact]
    public void A_question_waits_for_a_change() => RegionsBed.Run(2, async bed =>
    {
        ShipmentResponse last = await bed.ShipAsync(1, 2);
        DateTimeOffset asked = bed.Time.GetUtcNow();
        Task<ShipmentResponse> waiting = bed.ShipAsync(1, 2, last.Next, request => request.WaitMs = 15_000);
        await bed[1].PassAsync(TimeSpan.FromSeconds(3));
        Assert.False(waiting.IsCompleted);
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        Assert.Equal("a=1", TextOf(await waiting));
        Assert.True(bed.Time.GetUtcNow() - asked < TimeSpan.FromSeconds(4));
    });

    [Fact]
    public void A_question_that_finds_nothing_ends_in_time() => RegionsBed.Run(2, async bed =>
    {
        ShipmentResponse last = await bed.ShipAsync(1, 2);
        DateTimeOffset asked = bed.Time.GetUtcNow();
        Assert.Empty((await bed.ShipAsync(1, 2, last.Next, request => request.WaitMs = 2_000)).Changes);
        Assert.InRange((bed.Time.GetUtcNow() - asked).TotalSeconds, 1.9, 3);
    });

    [Fact]
    public void A_question_ends_with_the_leadership() => RegionsBed.Run(2, async bed =>
    {
        var shipment = new ShipmentRequest { Table = bed[1].Definition.Id, Region = 2, Shipper = 1, WaitMs = 15_000 };
        Task<ReplicationResponse> waiting = bed.AskAsync(1, new ReplicationRequest { Shipment = shipment });
        await bed[1].IdleAsync();
        bed[1].Log.Depose();
        Assert.Equal(RequestFate.NotApplied, (await waiting).Error.Fate);
    });

    [Fact]
    public void One_shipper_at_a_time_is_served() => RegionsBed.Run(2, async bed =>
    {
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        await bed.ShipAsync(1, 2);
        ShipmentResponse refused = await bed.ShipAsync(1, 2, change: request => request.Shipper = 9);
        await bed[1].PassAsync(RegionLane.ShipperLease);
        ShipmentResponse served = await bed.ShipAsync(1, 2, change: request => request.Shipper = 9);
        Assert.Equal((1UL, "", "a=1"), (refused.ShippedBy, TextOf(refused), TextOf(served)));
    });

    [Fact]
    public void A_shipper_on_the_leaders_own_node_comes_before_another() => RegionsBed.Run(2, async bed =>
    {
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        await bed.ShipAsync(1, 2);
        ShipmentResponse served = await bed.ShipAsync(
            1, 2, change: static request => (request.Shipper, request.Near) = (9, true));
        Assert.Equal((0UL, "a=1"), (served.ShippedBy, TextOf(served)));
    });

    [Fact]
    public void A_region_that_does_not_have_the_table_gets_nothing() => RegionsBed.Run(2, async bed =>
    {
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        Assert.True((await bed.ShipAsync(1, 9)).Unwanted);
    });

    [Fact]
    public void A_region_that_left_gets_nothing_any_more() => RegionsBed.Run(3, async bed =>
    {
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        await bed.LeaveAsync(2);
        Assert.Equal((true, "a=1"), ((await bed.ShipAsync(1, 2)).Unwanted, TextOf(await bed.ShipAsync(1, 3))));
    });

    [Fact]
    public void Hazard10_What_a_lost_region_sent_to_one_of_the_others_comes_to_all_of_them() => RegionsBed.Run(
        3,
        async bed =>
        {
            await bed[2].PutAsync(NodeItems.Item("a", 1));
            await bed.DrainAsync(2, 1);
            await bed.LeaveAsync(2);
            Assert.True((await bed.ShipAsync(1, 3)).Detached, "the two that are left are not compared");
            await bed.DrainAsync(1, 3);
            Assert.Equal(bed.Items(1), bed.Items(3));
        });

    [Fact]
    public void HazardG20_a_mirror_that_leaves_does_not_reset_the_lanes_of_the_others() => RegionsBed.Run(
        3,
        async bed =>
        {
            await bed[1].PutAsync(NodeItems.Item("a", 1));
            await bed.LeaveAsync(2);
            ShipmentResponse shipment = await bed.ShipAsync(1, 3);
            Assert.Equal((false, "a=1"), (shipment.Detached, TextOf(shipment)));
        },
        static table => table.Global.Ownership = new() { Owner = 1, Epoch = 1 });

    [Fact]
    public void Another_leader_goes_on_from_what_is_stored() => RegionsBed.Run(2, async bed =>
    {
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        ShippingPlace confirmed = (await bed.ShipAsync(1, 2)).Next;
        await bed[1].PassAsync(RegionLane.ShippingStorePause);
        await bed.ShipAsync(1, 2, confirmed);
        await bed[1].PutAsync(NodeItems.Item("b", 2));
        bed[1].Log.Depose();
        await bed[1].LeadAsync();
        Assert.Equal("b=2", TextOf(await bed.ShipAsync(1, 2)));
    });

    [Fact]
    public void Hazard20_A_place_is_stored_once_a_second_at_most() => RegionsBed.Run(2, async bed =>
    {
        ShippingPlace confirmed = (await bed.ShipAsync(1, 2)).Next;
        int before = bed[1].Log.Entries.Count;
        for (int i = 0; i < 100; i++)
        {
            await bed[1].PutAsync(NodeItems.Item("a", i));
            confirmed = (await bed.ShipAsync(1, 2, confirmed)).Next;
        }

        Assert.InRange(bed[1].Log.Entries.Count - before - 100, 0, 1);
    });

    [Fact]
    public void A_new_replica_gets_what_was_there_from_its_seed() => RegionsBed.Run(2, async bed =>
    {
        await SeedAsync(bed);
        await bed.DeliverAsync(1, [RegionsBed.Version("c", 3, 7, 2), RegionsBed.Version("d", null, 7, 2)]);
        await bed.JoinAsync(3, seed: 1);
        ShipmentResponse shipment = await bed.ShipAsync(1, 3);
        Assert.Equal($"{Seeded} c=3 d", Sorted(shipment));
        Assert.Equal((true, 3UL), (shipment.Next.Copied, shipment.Next.CopiedItems));
    });

    [Fact]
    public void The_others_copy_what_they_wrote_and_what_time_to_live_deleted() => RegionsBed.Run(2, async bed =>
    {
        await SeedAsync(bed);
        await bed.DeliverAsync(1, [RegionsBed.Version("c", 3, 7, 2), RegionsBed.Version("d", null, 8, 0)]);
        await bed.JoinAsync(3, seed: 2);
        Assert.Equal($"{Seeded} d", Sorted(await bed.ShipAsync(1, 3)));
    });

    [Fact]
    public void Hazard10_What_a_region_wrote_that_has_left_is_copied_by_all() => RegionsBed.Run(3, async bed =>
    {
        await bed.DeliverAsync(1, [RegionsBed.Version("b", 2, 7, 2), RegionsBed.Version("c", 3, 7, 3)]);
        await bed.LeaveAsync(3);
        await bed.JoinAsync(4, seed: 2);
        Assert.Equal("c=3", Sorted(await bed.ShipAsync(1, 4)));
    });

    [Fact]
    public void Nothing_is_copied_before_all_regions_know_of_the_replica() => RegionsBed.Run(2, async bed =>
    {
        await SeedAsync(bed);
        await bed.JoinAsync(3, seed: 1);
        await bed[1].PutAsync(NodeItems.Item("e", 5));
        ShipmentResponse shipment = await bed.ShipAsync(1, 3, change: request => request.MayCopy = false);
        Assert.Equal(("e=5", false), (TextOf(shipment), shipment.Next.Copied));
    });

    [Fact]
    public void Copying_goes_on_where_it_was() => RegionsBed.Run(2, async bed =>
    {
        await SeedAsync(bed);
        await bed.JoinAsync(3, seed: 1);
        ShipmentResponse first = await bed.ShipAsync(1, 3, change: request => request.MaxBytes = 1);
        ShipmentResponse second = await bed.ShipAsync(1, 3, first.Next);
        Assert.Equal(Seeded, string.Join(' ', new[] { TextOf(first), TextOf(second) }.Order()));
    });

    [Fact]
    public void A_part_of_the_ring_can_be_copied_alone() => RegionsBed.Run(2, async bed =>
    {
        await SeedAsync(bed);
        await bed.JoinAsync(3, seed: 1);
        VersionedItem[] all = [.. (await bed.ShipAsync(1, 3)).Changes.OrderBy(HashOf)];
        ShipmentResponse low = await bed.ShipAsync(1, 3, change: request => request.CopyHighHash = HashOf(all[0]));
        ShipmentResponse none = await bed.ShipAsync(
            1, 3, low.Next, request => request.CopyHighHash = HashOf(all[1]) - 1);
        ShipmentResponse high = await bed.ShipAsync(1, 3, none.Next);
        Assert.Equal(
            (RegionsBed.Text(all[0]), "", RegionsBed.Text(all[1])), (TextOf(low), TextOf(none), TextOf(high)));
    });

    [Fact]
    public void Hazard10_A_floor_is_told_when_everything_in_front_of_it_is_there() => RegionsBed.Run(2, async bed =>
    {
        await bed[1].PassAsync(TimeSpan.FromSeconds(10));
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        ulong written = (await bed.ShipAsync(1, 2)).Changes[0].Time;
        await AskForAsync(bed, TimeSpan.FromMinutes(2), confirms: false);
        Assert.True(await FloorAsync(bed) < written);
        await AskForAsync(bed, TimeSpan.FromMinutes(2), confirms: true);
        Assert.True(await FloorAsync(bed) > written);
    });

    [Fact]
    public void Hazard10_What_is_written_later_lies_above_the_floor() => RegionsBed.Run(2, async bed =>
    {
        await AskForAsync(bed, TimeSpan.FromMinutes(2), confirms: true);
        ulong floor = await FloorAsync(bed);
        bed[1].Log.Depose();
        await bed[1].LeadAsync();
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        Assert.True((await bed.ShipAsync(1, 2)).Changes[0].Time > floor);
    });

    [Fact]
    public void A_floor_follows_the_time_though_nothing_is_written() => RegionsBed.Run(2, async bed =>
    {
        await AskForAsync(bed, TimeSpan.FromMinutes(5), confirms: true);
        TimeSpan behind = bed.Time.GetUtcNow()
            - DateTimeOffset.FromUnixTimeMilliseconds(HybridTime.Milliseconds(await FloorAsync(bed)));
        Assert.InRange(behind, TimeSpan.Zero, TimeSpan.FromMinutes(1.5));
    });

    [Fact]
    public void Hazard10_There_is_no_floor_while_a_region_is_copied_to() => RegionsBed.Run(2, async bed =>
    {
        await SeedAsync(bed);
        await bed.JoinAsync(3, seed: 1);
        for (int i = 0; i < 10; i++)
        {
            await bed.ShipAsync(1, 3, change: request => request.MayCopy = false);
            await bed[1].PassAsync(TimeSpan.FromMinutes(1));
        }

        Assert.Equal(0UL, (await StatesAsync(bed)).Single(state => state.Region == 3).Floor);
    });

    [Fact]
    public void Hazard10_A_region_that_is_too_far_behind_is_detached_and_gets_everything_anew() => RegionsBed.Run(
        2,
        async bed =>
        {
            await SeedAsync(bed);
            ShippingPlace old = (await bed.ShipAsync(1, 2)).Next;
            await FillAsync(bed, SequencerBed.BacklogBytesMax);
            await bed[1].Regions.KeepAsync(CancellationToken.None);
            ShipmentResponse told = await bed.ShipAsync(1, 2, old, request => request.MayCopy = false);
            Assert.Equal((true, false, ""), (told.Detached, told.Next.Copied, TextOf(told)));
            Assert.NotEqual(0, (await StatesAsync(bed)).Single().OldestAtMs);
            await bed.DrainAsync(1, 2);
            Assert.Equal(bed.Items(1), bed.Items(2));
            Assert.True((await StatesAsync(bed)).Single() is { Detached: false, OldestAtMs: 0 });
        });

    [Fact]
    public void A_region_that_is_a_little_behind_is_not_detached() => RegionsBed.Run(2, async bed =>
    {
        await FillAsync(bed, SequencerBed.BacklogBytesMax / 2);
        await bed[1].Regions.KeepAsync(CancellationToken.None);
        Assert.False((await bed.ShipAsync(1, 2)).Detached);
    });

    [Fact]
    public void The_change_log_is_kept_for_the_region_that_is_least_far() => RegionsBed.Run(3, async bed =>
    {
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        await bed.DrainAsync(1, 2);
        ChangeOffset? kept = ShippingPositions.Confirmed(bed[1].State, bed[1].Schemas.Find(bed[1].Definition.Id));
        Assert.Equal(ShippingPositions.LogOf((await StatesAsync(bed)).Single(state => state.Region == 3).Place), kept);
        Assert.Equal("a=1", TextOf(await bed.ShipAsync(1, 3)));
    });

    [Fact]
    public void Status_says_how_much_is_pending_and_since_when() => RegionsBed.Run(2, async bed =>
    {
        await bed[1].PassAsync(TimeSpan.FromSeconds(10));
        long written = bed.Time.GetUtcNow().ToUnixTimeMilliseconds();
        await SeedAsync(bed);
        ShippingState behind = (await StatesAsync(bed)).Single();
        await bed.DrainAsync(1, 2);
        await bed.DeliverAsync(1, [RegionsBed.Version("c", 3, 7, 2)]);
        ShippingState even = (await StatesAsync(bed)).Single();
        Assert.Equal(
            (2L, 0L, 0L, 0L), (behind.PendingRecords, even.PendingRecords, even.PendingBytes, even.OldestAtMs));
        Assert.True(behind.PendingBytes > 0);
        Assert.InRange(behind.OldestAtMs - written, 0, 1000);
    });

    [Fact]
    public void A_record_has_its_form() => Assert.Equal(
        "0A16" + "0803" + "120408091001" + "1801" + "2202AABB" + "2804" + "3005" + "3806" + "4007"
            + "1008" + "1809" + "2001",
        Convert.ToHexString(new ShippingRecord
        {
            Place = new ShippingPlace
            {
                Membership = 3,
                Log = new ChangePosition { Index = 9, Ordinal = 1 },
                Copied = true,
                CopiedTo = ByteString.CopyFrom(0xAA, 0xBB),
                CopiedItems = 4,
                Begun = 5,
                PassedChanges = 6,
                PassedBytes = 7,
            },
            Floor = 8,
            Mark = 9,
            Detached = true,
        }.ToByteArray()));

    private static async Task SeedAsync(RegionsBed bed)
    {
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        await bed[1].PutAsync(NodeItems.Item("b", 2));
    }

    private static async Task FillAsync(RegionsBed bed, long bytes)
    {
        for (int i = 0; i <= bytes / 10_000; i++)
        {
            await bed[1].PutAsync(NodeItems.Map(("pk", $"k{i}"), ("text", new string('x', 10_000))));
        }
    }

    /// <summary>Asks every few seconds.</summary>
    private static async Task AskForAsync(RegionsBed bed, TimeSpan time, bool confirms)
    {
        DateTimeOffset end = bed.Time.GetUtcNow() + time;
        ShippingPlace? confirmed = null;
        while (bed.Time.GetUtcNow() < end)
        {
            ShipmentResponse response = await bed.ShipAsync(1, 2, confirmed);
            confirmed = confirms ? response.Next : null;
            await bed[1].PassAsync(TimeSpan.FromSeconds(5));
        }
    }

    private static async Task<ulong> FloorAsync(RegionsBed bed) => (await StatesAsync(bed)).Single().Floor;

    private static async Task<IReadOnlyList<ShippingState>> StatesAsync(RegionsBed bed)
        => (await bed.AskAsync(1, new ReplicationRequest { Status = new ShippingStatusRequest() })).Status.States;

    private static ulong HashOf(VersionedItem change)
        => System.Buffers.Binary.BinaryPrimitives.ReadUInt64BigEndian(change.Key.Span);

    private static string TextOf(ShipmentResponse shipment)
        => string.Join(' ', shipment.Changes.Select(RegionsBed.Text));

    private static string Sorted(ShipmentResponse shipment)
        => string.Join(' ', shipment.Changes.Select(RegionsBed.Text).Order(StringComparer.Ordinal));
}
