using DynaCluster.Node.Regions;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Tests.Node.Sequencing;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Regions;

/// <summary>The stored confirmations of other regions, which decide how far a change log may be trimmed.</summary>
public sealed class ShippingPositionsTests
{
    [Theory]
    [InlineData(20, 30)]
    [InlineData(30, 20)]
    public void Changes_are_confirmed_only_as_far_as_the_slowest_region_has_them(long second, long third)
        => RegionsBed.Run(3, async bed =>
        {
            await ConfirmAsync(bed[1], 2, new(Stored(bed[1], 2).Place) { Log = new() { Index = second } });
            await ConfirmAsync(bed[1], 3, new(Stored(bed[1], 3).Place) { Log = new() { Index = third } });

            Assert.Equal(
                20, ShippingPositions.Confirmed(bed[1].State, bed[1].Schemas.Find(bed[1].Definition.Id))?.Index);
        });

    [Fact]
    public void A_late_confirmation_does_not_advance_a_position_that_was_abandoned() => RegionsBed.Run(2, async bed =>
    {
        ShippingPlace abandoned = Stored(bed[1], 2).Place;
        await DetachAsync(bed[1], abandoned);
        ShippingRecord detached = Stored(bed[1], 2);

        await ConfirmAsync(bed[1], 2, new(abandoned) { Log = new() { Index = 20 }, Copied = true });

        Assert.Equal(detached, Stored(bed[1], 2));
    });

    [Fact]
    public void Abandoning_a_position_twice_does_not_abandon_the_next_one() => RegionsBed.Run(2, async bed =>
    {
        ShippingPlace abandoned = Stored(bed[1], 2).Place;
        await DetachAsync(bed[1], abandoned);
        ShippingRecord detached = Stored(bed[1], 2);

        await DetachAsync(bed[1], abandoned);

        Assert.Equal(detached, Stored(bed[1], 2));
    });

    [Theory]
    [InlineData("a", "b")]
    [InlineData("b", "a")]
    public void Two_confirmations_of_a_copy_merge_to_the_later_key(string one, string other)
    {
        static ShippingPlace At(string key) => new() { CopiedTo = ByteString.CopyFromUtf8(key) };

        Assert.Equal(At("b"), ShippingPositions.Further(At(one), At(other)));
    }

    private static TableVersion VersionOf(SequencerBed bed) => new(bed.Definition.Id, bed.Definition.Version);

    private static ShippingRecord Stored(SequencerBed bed, uint region)
        => Assert.IsType<ShippingRecord>(ShippingPositions.Read(bed.State, bed.Definition.Id, region));

    private static async Task ConfirmAsync(SequencerBed bed, uint region, ShippingPlace place) => Assert.Null(
        (await bed.Sequencer.SubmitAsync(new ShippingWrite(VersionOf(bed), region, place, reached: 0))).Error);

    private static async Task DetachAsync(SequencerBed bed, ShippingPlace place)
        => Assert.Null((await bed.Sequencer.SubmitAsync(new DetachWrite(VersionOf(bed), 2, place.Begun))).Error);
}
