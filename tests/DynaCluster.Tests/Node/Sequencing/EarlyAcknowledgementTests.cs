using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Node.Items;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Transactions;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Tests.Node.Items;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Sequencing;

/// <summary>A leader whose followers commit entries while its own disk stalls.</summary>
public sealed class EarlyAcknowledgementTests
{
    private static readonly byte[] s_key = NodeItems.Key("a");

    [Fact]
    public void Writes_continue_and_see_each_other() => SequencerBed.RunLeading(
        async bed =>
        {
            for (int count = 1; count <= 3 * ClusterTiming.Local.EntriesInFlightMax; count++)
            {
                Task<WriteResponse> update = bed.UpdateAsync(s_key, "ADD n :one", ReturnedImage.AllNew, (":one", 1L));
                Assert.True(await ReplicateAsync(bed, update));
                Assert.Equal(count, SequencerBed.NumberOf((await update).Attributes, "n"));
            }

            Assert.Null(bed.Stored(s_key));
            Assert.Equal(new LogPosition(bed.Log.Entries.Count, bed.Log.Term), bed.Sequencer.Acknowledged);
            bed.Log.Commit();
            Assert.NotNull(bed.Stored(s_key));
        },
        gathered: 100);

    [Fact]
    public void Transactions_and_failed_conditions_respond_too() => SequencerBed.RunLeading(async bed =>
    {
        Assert.True(await ReplicateAsync(bed, bed.TransactAsync("token", null, s_key)));
        Task<WriteResponse> rejected = bed.PutAsync(s_key, "attribute_not_exists(pk)");
        Assert.True(await ReplicateAsync(bed, rejected));
        Assert.Equal(RequestFate.Refused, (await rejected).Error.Fate);
    });

    [Fact]
    public void A_transactional_read_reports_only_the_changes_since_its_previous_round()
        => SequencerBed.RunLeading(async bed =>
        {
            async Task<TransactReadResponse> ReadAsync(long seen)
            {
                Target target = NodeItems.Target(bed.Definition, 1);
                ByteString key = ByteString.CopyFrom(NodeItems.StorageKey(bed.Definition, s_key));
                Task<TransactReadResponse> read = bed.Sequencer.SubmitAsync(
                    new TransactRead(new() { Seen = seen, Items = { new GetRequest { Target = target, Key = key } } }));
                Assert.True(await ReplicateAsync(bed, read));
                return await read;
            }

            Assert.True(await ReplicateAsync(bed, bed.PutAsync(s_key)));
            long seen = (await ReadAsync(seen: 0)).Seen;
            Assert.False((await ReadAsync(seen)).Changed);
            Assert.True(await ReplicateAsync(bed, bed.DeleteAsync(s_key)));
            Assert.True((await ReadAsync(seen)).Changed);
        });

    [Fact]
    public void HazardL13_A_schema_responds_only_after_it_is_applied() => SequencerBed.RunLeading(async bed =>
    {
        Task changed = bed.Sequencer.SubmitAsync(new SchemaWrite(new TableDefinition(bed.Definition) { Id = 6 }));
        Assert.False(await ReplicateAsync(bed, changed));
        Task later = bed.PutAsync(s_key);
        Assert.False(await ReplicateAsync(bed, later));
        bed.Log.Commit(1);
        Assert.True(await ReplicateAsync(bed, later));
    });

    [Fact]
    public void HazardL13_An_entry_that_will_be_skipped_is_not_acknowledged() => SequencerBed.RunLeading(async bed =>
    {
        using EntryWriter barrier = new();
        barrier.BeginBarrier();
        bed.Log.AddEarlier(barrier.Finish(default));
        bed.Log.Commit();
        Task<WriteResponse> put = bed.PutAsync(s_key);
        Assert.False(await ReplicateAsync(bed, put));
        bed.Log.Commit();
        Assert.Equal(RequestFate.NotApplied, (await put).Error.Fate);
    });

    [Fact]
    public void HazardL13_A_quorum_of_a_later_term_acknowledges_nothing() => SequencerBed.RunLeading(async bed =>
    {
        Task put = bed.PutAsync(s_key);
        await bed.IdleAsync();
        bed.InFlight.Replicated(new LogPosition(bed.Log.Entries.Count, bed.Log.Term + 1));
        await bed.IdleAsync();
        Assert.False(put.IsCompleted);
    });

    [Theory]
    [InlineData(390_000, (GroupSequencer.BytesInFlightMax / 390_000) + 1)]
    [InlineData(1, GroupSequencer.UnappliedEntriesMax)]
    public void HazardL14_The_distance_is_bounded(int bytes, int expected) => SequencerBed.RunLeading(async bed =>
    {
        byte[] item = NodeItems.Map(("pk", "a"), ("v", new string('x', bytes)));
        int count = 0;
        while (count <= expected && await ReplicateAsync(bed, bed.PutAsync(item)))
        {
            count++;
        }

        Assert.Equal(expected, count);
    });

    [Theory]
    [InlineData("a", true)]
    [InlineData("b", false)]
    public void A_strong_read_needs_the_disk_only_for_a_changed_key(string name, bool needsDisk)
        => SequencerBed.RunLeading(async bed =>
        {
            Assert.True(await ReplicateAsync(bed, bed.PutAsync(s_key)));
            Target target = NodeItems.Target(bed.Definition, 1);
            ByteString key = ByteString.CopyFrom(NodeItems.StorageKey(bed.Definition, NodeItems.Key(name)));
            IGroupRequest[] reads =
            [
                new GetRequest { Target = target, Consistent = true, Key = key },
                new RangeRequest { Target = target, Consistent = true, Low = key, High = After(key) },
            ];
            foreach (IGroupRequest read in reads)
            {
                Assert.Equal(needsDisk, (await bed.CreateReplica(1).AnswerAsync(read, default)).Error is not null);
            }
        });

    [Fact]
    public void A_read_of_an_LSI_waits_for_the_items_that_it_may_fetch() => SequencerBed.RunLeading(async bed =>
    {
        await ReplicateAsync(bed, bed.PutAsync(s_key));
        RangeRequest read = new() { Target = NodeItems.Target(bed.Definition, 1), Index = 1 };
        Assert.True(read.IsAffectedBy(bed.Log.Entries[^1].Payload));
    });

    private static ByteString After(ByteString key) => ByteString.CopyFrom((byte[])[.. key.Span, 0]);

    /// <returns>Whether the write has completed.</returns>
    private static async Task<bool> ReplicateAsync(SequencerBed bed, Task write)
    {
        await bed.IdleAsync();
        bed.Log.Replicate();
        await bed.IdleAsync();
        return write.IsCompleted;
    }
}
