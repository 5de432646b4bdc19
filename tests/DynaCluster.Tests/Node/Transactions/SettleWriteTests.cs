using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Keys;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Transactions;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Node.Sequencing;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Transactions;

/// <summary>A stream is enabled between the prepare and the commit of a transaction that deletes 60 items of 390 KB.
/// Their old images fit into no single log entry.</summary>
public sealed class SettleWriteTests
{
    private const int Items = 60;

    private static readonly ByteString s_try = ByteString.CopyFromUtf8("attempt");
    private static readonly SettleRequest s_commit = new() { TryId = s_try, Committed = true };
    private static readonly byte[][] s_keys = [.. Enumerable.Range(0, Items).Select(static i => NodeItems.Key($"{i}"))];

    [Fact]
    public void HazardR28_The_commit_takes_several_entries_and_is_answered_after_the_last() => SequencerBed.RunLeading(
        async bed =>
        {
            await PrepareAsync(bed);
            int before = bed.Log.Entries.Count;
            bed.Log.CommitsAtOnce = true;
            Assert.Null((await SettleWrite.SubmitAsync(bed.Core, s_commit)).Error);
            AssertAppliedOnce(bed);
            Assert.Equal(3, bed.Log.Entries.Count - before);
            Assert.InRange(bed.Log.Entries.Max(static entry => entry.Payload.Length), 0, Limits.LogEntryBytesMax);
        });

    [Fact]
    public void A_commit_for_a_dropped_table_succeeds_and_releases_its_locks() => SequencerBed.RunLeading(async bed =>
    {
        bed.Log.CommitsAtOnce = true;
        await bed.PutAsync(NodeItems.Item("a", 1));
        await bed.PrepareDeletesAsync(s_try, [NodeItems.Key("a")]);
        await bed.Sequencer.SubmitAsync(new DropTableWrite(bed.Definition));

        Assert.Null((await SettleWrite.SubmitAsync(bed.Core, s_commit)).Error);
        Assert.Equal(0, bed.Sequencer.Locks?.Tries.Count);
    });

    [Fact]
    public void HazardR28_A_new_leader_continues_with_the_items_that_are_still_locked() => SequencerBed.RunLeading(
        async bed =>
        {
            await PrepareAsync(bed);
            Task<SettleResponse> interrupted = SettleWrite.SubmitAsync(bed.Core, s_commit);
            await bed.IdleAsync();
            bed.Log.RefusesAppends = true;
            bed.Log.Commit();
            await bed.IdleAsync();
            bed.Log.Depose();
            Assert.NotNull((await interrupted).Error);
            bed.Log.RefusesAppends = false;
            await bed.IdleAsync();
            await bed.LeadAsync();

            int left = s_keys.Count(key => bed.Stored(key) is not null);
            Assert.InRange(left, 1, Items - 1);
            Assert.Equal(left, bed.Sequencer.Locks?.Find(s_try)?.Record.Items.Count);
            bed.Log.CommitsAtOnce = true;
            SettleResponse[] both = await Task.WhenAll( // the router and the group itself may both settle it
                SettleWrite.SubmitAsync(bed.Core, s_commit), SettleWrite.SubmitAsync(bed.Core, s_commit));
            Assert.All(both, static response => Assert.Null(response.Error));
            AssertAppliedOnce(bed);
        });

    [Fact]
    public void A_write_whose_effects_fit_no_entry_fails_alone() => SequencerBed.RunLeading(async bed =>
    {
        bed.Log.CommitsAtOnce = true;
        int before = bed.Log.Entries.Count;

        Assert.NotNull((await bed.Sequencer.SubmitAsync(new OversizedWrite())).Error);

        Assert.Equal(before, bed.Log.Entries.Count);
        Assert.Null((await bed.PutAsync(NodeItems.Map(("pk", "next")))).Error);
    });

    private static async Task PrepareAsync(SequencerBed bed)
    {
        bed.Log.CommitsAtOnce = true;
        for (int i = 0; i < Items; i++)
        {
            Assert.Null((await bed.PutAsync(NodeItems.Map(("pk", $"{i}"), ("v", new string('x', 390_000))))).Error);
        }

        Assert.Equal(TransactVerdict.Done, (await bed.PrepareDeletesAsync(s_try, s_keys)).Verdict);
        bed.Definition = new TableDefinition(bed.Definition)
        {
            Version = bed.Definition.Version + 1,
            Stream = new TableStream { Id = 1, Label = "now", View = StreamView.NewAndOldImages },
        };
        bed.Log.CommitsAtOnce = false;
        await bed.LearnTableAsync();
    }

    private static void AssertAppliedOnce(SequencerBed bed)
    {
        Assert.All(s_keys, key => Assert.Null(bed.Stored(key)));
        Assert.Equal(0, bed.Sequencer.Locks?.Tries.Count);
        uint table = bed.Definition.Id;
        using IStorageCursor records = bed.State.OpenCursor(
            ColumnFamily.Changes, default(ChangeOffset).Key(table), KeyCodec.TableEnd(table), reverse: false);
        int count = 0;
        while (records.MoveNext())
        {
            count++;
        }

        Assert.Equal(Items, count);
    }

    private sealed class OversizedWrite : GroupWrite<SettleResponse>
    {
        public override TableVersion Table => default;

        public override int Bytes => 1;

        public override void Evaluate(Evaluation evaluation)
        {
            evaluation.Put(RecordKind.PreparedTransaction, LockTable.KeyOf(0), new byte[Limits.LogEntryBytesMax]);
            Decide(new SettleResponse());
        }

        protected override SettleResponse Failure(RequestError error) => new() { Error = error };
    }
}
