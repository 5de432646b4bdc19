using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Partitions;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Node.Sequencing;

public sealed class EntriesInFlightTests
{
    [Fact]
    public void A_write_whose_entry_was_replaced_by_a_snapshot_has_an_unknown_outcome()
        => SequencerBed.RunLeading(async bed =>
        {
            Task<WriteResponse> write = bed.PutAsync(NodeItems.Item("a", 1));
            await bed.IdleAsync();

            bed.InFlight.Applied(
                [new AppliedEntry(bed.Log.Entries[^1].Index + 1, bed.Log.Term + 1, ApplyVerdict.Accepted, 0)]);

            Assert.Equal(RequestFate.Unknown, (await write).Error?.Fate);
        });
}
