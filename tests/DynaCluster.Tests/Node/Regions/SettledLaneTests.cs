using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Node.Regions;

/// <summary>A lane whose region has everything costs nothing, and still has a floor that follows the time.</summary>
public sealed class SettledLaneTests
{
    [Fact]
    public void A_partial_report_has_a_table_only_while_it_is_open_or_asked_for() => RegionsBed.Run(2, async bed =>
    {
        await SettleAsync(bed);
        Assert.Empty(await ReportAsync(bed, isPartial: true));
        Assert.True(Assert.Single(await ReportAsync(bed, isPartial: true, bed[1].Definition.Id)).IsSettled);
        await bed[1].PutAsync(NodeItems.Item("b", 1));
        Assert.True(Assert.Single(await ReportAsync(bed, isPartial: true)) is { IsSettled: false, PendingRecords: 1 });
    });

    [Theory]
    [InlineData("change")]
    [InlineData("detach")]
    [InlineData("leave")]
    public void A_parked_lane_waits_until_there_is_work(string work) => RegionsBed.Run(3, async bed =>
    {
        await SettleAsync(bed);
        Task parked = bed.ShipAsync(1, 2, change: request => (request.WaitMs, request.ParkMs) = (10_000, 600_000));
        await PassAsync(bed, minutes: 5);
        Assert.False(parked.IsCompleted);
        DetachRequest detach = new() { Table = bed[1].Definition.Id, Region = 2 };
        await (work == "change" ? bed[1].PutAsync(NodeItems.Item("b", 1))
            : work == "detach" ? bed.AskAsync(1, new() { Detach = detach })
            : bed.LeaveAsync(3));
        Assert.Contains(await ReportAsync(bed, isPartial: true), state => state is { Region: 2, IsSettled: false });
        await bed[1].PassAsync(TimeSpan.FromMilliseconds(10));
        Assert.True(parked.IsCompletedSuccessfully);
    });

    [Fact]
    public void The_floors_of_all_settled_lanes_follow_the_time() => RegionsBed.Run(3, async bed =>
    {
        await SettleAsync(bed);
        await PassAsync(bed, minutes: 10);
        ulong recent = HybridTime.Of(bed.Time.GetUtcNow().AddMinutes(-1).ToUnixTimeMilliseconds());
        ShippingState[] states = await ReportAsync(bed, isPartial: false);
        Assert.Equal([true, true], states.Select(state => state.Floor > recent));

        bed[1].Log.Depose();
        await bed[1].LeadAsync();
        await bed[1].PutAsync(NodeItems.Item("b", 1));
        Assert.True(Assert.Single((await bed.ShipAsync(1, 3)).Changes).Time > states[1].Floor);
    });

    [Fact]
    public void Hazard10_A_floor_stays_below_a_change_that_a_new_leader_would_send_again()
        => RegionsBed.Run(3, async bed =>
        {
            await SettleAsync(bed);
            await bed[1].PutAsync(NodeItems.Item("b", 1));
            await bed.ShipAsync(1, 3, (await bed.ShipAsync(1, 3)).Next);
            await bed[1].PutAsync(NodeItems.Item("c", 1));
            ShipmentResponse shipment = await bed.ShipAsync(1, 3);
            await bed.ShipAsync(1, 3, shipment.Next); // too soon to be stored
            await bed.ShipAsync(1, 2, (await bed.ShipAsync(1, 2)).Next);
            await PassAsync(bed, minutes: 10);
            Assert.Equal(
                [(0, true), (0, false)],
                (await ReportAsync(bed, isPartial: false))
                    .Select(state => ((int)state.PendingRecords, state.Floor > shipment.Changes[0].Time)));
        });

    private static async Task SettleAsync(RegionsBed bed)
    {
        await bed[1].PutAsync(NodeItems.Item("a", 1));
        foreach (uint region in bed.Regions.Skip(1))
        {
            ShippingPlace next = (await bed.ShipAsync(1, region)).Next;
            await bed[1].PassAsync(TimeSpan.FromSeconds(2));
            await bed.ShipAsync(1, region, next);
        }

        await bed[1].PassAsync(TimeSpan.FromSeconds(2));
        Assert.All(await ReportAsync(bed, isPartial: false), state => Assert.True(state.IsSettled));
    }

    private static async Task PassAsync(RegionsBed bed, int minutes)
    {
        for (int round = 0; round < 4 * minutes; round++)
        {
            await bed[1].PassAsync(TimeSpan.FromSeconds(15));
            await bed[1].Regions.KeepAsync(CancellationToken.None);
        }
    }

    private static async Task<ShippingState[]> ReportAsync(RegionsBed bed, bool isPartial, params uint[] tables)
        => [.. (await bed.AskAsync(1, new() { Status = new() { IsPartial = isPartial, Tables = { tables } } }))
            .Status.States];
}
