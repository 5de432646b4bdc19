using DynaCluster.Model.Errors;
using DynaCluster.Node.Items;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Tests.Node.Sequencing;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Items;

public sealed class BulkReceiptTests
{
    private const uint BulkPut = 1;

    private static readonly byte[] s_key = NodeItems.Key("a");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_repeated_record_leaves_a_newer_item_or_its_deletion_alone(bool isDeleted) => Run(async bed =>
    {
        await PutAsync(bed, record: 5, value: 1);
        await (isDeleted ? bed.DeleteAsync(s_key) : bed.PutAsync(NodeItems.Item("a", 2)));

        Assert.Null((await PutAsync(bed, record: 5, value: 1)).Error);
        Assert.Equal(isDeleted ? null : NodeItems.Item("a", 2), bed.Stored(s_key));
    });

    [Fact]
    public void A_record_that_was_not_written_yet_replaces_any_item() => Run(async bed =>
    {
        await bed.PutAsync(NodeItems.Item("a", 2));

        await PutAsync(bed, record: 0, value: 1);

        Assert.Equal(NodeItems.Item("a", 1), bed.Stored(s_key));
    });

    [Fact]
    public void The_last_record_of_a_key_wins_in_any_order_of_arrival() => Run(async bed =>
    {
        foreach (uint record in new[] { 1u, 3u, 2u })
        {
            Assert.Null((await PutAsync(bed, record, value: record)).Error);
        }

        Assert.Equal(NodeItems.Item("a", 3), bed.Stored(s_key));
    });

    [Fact]
    public void The_end_of_the_job_deletes_the_receipts_and_rejects_late_records() => Run(async bed =>
    {
        await PutAsync(bed, record: 5, value: 1);
        byte[] receipt = BulkReceipts.KeyOf(NodeItems.StorageKey(bed.Definition, s_key));
        Assert.NotNull(bed.State.Get(ColumnFamily.LocalIndex, receipt));
        bed.Definition = new(bed.Definition) { BulkPut = 0, Version = bed.Definition.Version + 1 };

        Assert.Equal(ApiErrors.BulkPutEnded.Message, (await PutAsync(bed, record: 6, value: 2)).Error?.Message);
        Assert.Null(bed.State.Get(ColumnFamily.LocalIndex, receipt));
    });

    private static void Run(Func<SequencerBed, Task> scenario) => SequencerBed.RunLeading(
        bed =>
        {
            bed.Log.CommitsAtOnce = true;
            return scenario(bed);
        },
        new(SequencerBed.Table()) { BulkPut = BulkPut });

    private static Task<WriteResponse> PutAsync(SequencerBed bed, ulong record, long value)
        => bed.Sequencer.SubmitAsync(ItemWrite.Of(new WriteRequest
        {
            Target = NodeItems.Target(bed.Definition, 1),
            Kind = WriteKind.Put,
            Key = ByteString.CopyFrom(NodeItems.StorageKey(bed.Definition, s_key)),
            Item = ByteString.CopyFrom(NodeItems.Item("a", value)),
            BulkPosition = new() { BulkPut = BulkPut, Record = record },
        }));
}
