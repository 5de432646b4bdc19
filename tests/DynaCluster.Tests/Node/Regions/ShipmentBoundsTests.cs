using DynaCluster.Node.Regions;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Node.Regions;

/// <summary>The work of one shipment is bounded, even if it has nothing to send.</summary>
public sealed class ShipmentBoundsTests
{
    private const int KeyBytes = 2000;

    [Fact]
    public void A_copy_skips_a_bounded_number_of_tombstones_in_one_read() => RegionsBed.Run(2, async bed =>
    {
        IEnumerable<VersionedItem> tombstones = Enumerable
            .Range(0, (ShipmentRead.ShipmentLookedBytesMax / KeyBytes) + 10)
            .Select(static number => RegionsBed.Version($"{number}".PadLeft(KeyBytes, 'k'), null, 50, region: 2));
        foreach (VersionedItem[] batch in tombstones.Chunk(256))
        {
            Assert.Null((await bed.DeliverAsync(1, batch)).Error);
        }

        await bed.JoinAsync(3, seed: 2); // region 2 copies its own versions, so region 1 skips them
        ShipmentResponse first = await bed.ShipAsync(1, 3);
        Assert.Equal((0, false), (first.Changes.Count, first.Next.Copied));
        ShipmentResponse second = await bed.ShipAsync(1, 3, first.Next);
        Assert.Equal((0, true), (second.Changes.Count, second.Next.Copied));
    });
}
