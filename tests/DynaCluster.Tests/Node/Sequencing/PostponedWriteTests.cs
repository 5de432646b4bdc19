using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Node.Sequencing;

/// <summary>What would hold up a sequencer is done beside it, and is as exact.</summary>
public sealed class PostponedWriteTests
{
    private static readonly byte[] s_wide = NodeItems.Map(("pk", "a"), ("v", new string('x', 350_000)));

    [Fact]
    public void A_costly_condition_is_decided_upon_what_is_in_flight_and_in_its_turn()
        => SequencerBed.RunLeading(async bed =>
    {
        _ = bed.PutAsync(s_wide);
        await bed.IdleAsync();
        Task<WriteResponse> delete = bed.DeleteAsync(
            NodeItems.Key("a"), "attribute_exists(v) AND attribute_not_exists(w)");
        Task<WriteResponse> put = bed.PutAsync(NodeItems.Item("a", 1), "attribute_not_exists(pk)");
        await bed.IdleAsync();
        bed.Log.Commit();
        Assert.Null((await delete).Error);
        Assert.Null((await put).Error);
    });

    [Fact]
    public void A_costly_condition_that_was_judged_too_early_is_judged_again() => SequencerBed.RunLeading(async bed =>
    {
        bed.Log.CommitsAtOnce = true;
        await bed.PutAsync(s_wide);
        Task<WriteResponse> removal = bed.UpdateAsync(NodeItems.Key("a"), "REMOVE v SET w = v", ReturnedImage.None);
        Task<WriteResponse> delete = bed.DeleteAsync(
            NodeItems.Key("a"), "attribute_exists(v) AND attribute_not_exists(w)");
        Assert.Null((await removal).Error);
        Assert.Equal("ConditionalCheckFailedException", (await delete).Error.Type);
    });

    [Fact]
    public void Other_tables_do_not_wait_for_it() => SequencerBed.RunLeading(async bed =>
    {
        int inFront = -1;
        Task<ChangeAnswer> postponed = bed.Sequencer.SubmitAsync(
            new PostponedWrite(() => inFront = bed.CountOf(EntryKind.Effects)));
        Task<WriteResponse> put = bed.PutAsync(NodeItems.Item("a", 1));
        await bed.IdleAsync();
        bed.Log.CommitsAtOnce = true;
        bed.Log.Commit();
        Assert.Null((await put).Error);
        Assert.Null((await postponed).Error);
        Assert.Equal(1, inFront);
    });

    [Fact]
    public void One_that_fails_there_fails_alone() => SequencerBed.RunLeading(async bed =>
    {
        bed.Log.CommitsAtOnce = true;
        Task<ChangeAnswer> broken = bed.Sequencer.SubmitAsync(
            new PostponedWrite(static () => throw new InvalidOperationException("A fault.")));
        Task<ChangeAnswer> next = bed.Sequencer.SubmitAsync(new PostponedWrite(static () => { }));
        Assert.Equal("InternalServerError", (await broken).Error?.Type);
        Assert.Null((await next).Error);
    });

    [Fact]
    public void One_whose_leadership_ends_meanwhile_is_not_applied() => SequencerBed.RunLeading(async bed =>
    {
        Task<ChangeAnswer> postponed = bed.Sequencer.SubmitAsync(new PostponedWrite(bed.Log.Depose));
        Assert.Equal(RequestFate.NotApplied, (await postponed).Error?.Fate);
    });

    private sealed class PostponedWrite(Action prepare) : GroupWrite<ChangeAnswer>
    {
        private bool _prepared;

        public override TableVersion Table => default;

        public override int Bytes => 1;

        public override void Prepare()
        {
            prepare();
            _prepared = true;
        }

        public override void Evaluate(Evaluation evaluation)
        {
            evaluation.IsPostponed = !_prepared;
            if (_prepared)
            {
                evaluation.Put(RecordKind.TrimMark, MetaKeys.Of(RecordKind.TrimMark, 99), "x"u8.ToArray());
                Decide(new ChangeAnswer(null));
            }
        }

        protected override ChangeAnswer Failure(RequestError error) => new(error);
    }
}
