using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;

namespace DynaCluster.Tests.Node.Sequencing;

/// <summary>A table stays blocked for as long as one of its writes is postponed.</summary>
public sealed class BlockedTableTests
{
    [Fact]
    public void A_table_is_not_dropped_while_a_write_is_postponed_for_the_second_time()
        => SequencerBed.RunLeading(async bed =>
    {
        bed.Log.CommitsAtOnce = true;
        List<Task> submitted = [];
        int dropsBeforeWrite = -1;

        // This write has no table, so it runs during the second postponement and submits the drop at that moment.
        ScriptedWrite dropper = new(default, 0, _ => submitted.Add(
            bed.Sequencer.SubmitAsync(new DropTableWrite(bed.Definition))));
        ScriptedWrite write = new(new TableVersion(bed.Definition.Id, bed.Definition.Version), 2, attempt =>
        {
            dropsBeforeWrite = bed.CountOf(EntryKind.DropTable);
            if (attempt == 1)
            {
                submitted.Add(bed.Sequencer.SubmitAsync(dropper));
            }
        });
        await bed.Sequencer.SubmitAsync(write);
        await Task.WhenAll(submitted);
        Assert.Equal((0, 1), (dropsBeforeWrite, bed.CountOf(EntryKind.DropTable)));
    });

    [Fact]
    public void Blocking_a_table_without_a_queue_holds_back_later_writes()
    {
        TableQueues queues = new();
        queues.Block(5);
        Assert.True(queues.TryAdd(new SchemaWrite(new TableVersion(5, 1))));
        Assert.False(queues.TryPeek(out _));
        queues.Unblock(5);
        Assert.True(queues.TryPeek(out _));
    }

    private sealed class ScriptedWrite : GroupWrite<ChangeAnswer>
    {
        private readonly int _postponements;
        private readonly Action<int> _evaluating;
        private int _attempt;

        /// <param name="evaluating">Called in each evaluation with its number, which starts at 0.</param>
        public ScriptedWrite(TableVersion table, int postponements, Action<int> evaluating)
        {
            (Table, _postponements, _evaluating) = (table, postponements, evaluating);
            Misses = GroupSequencer.EvaluationMissesMax; // evaluates outside a cached scope, so it can submit writes
        }

        public override TableVersion Table { get; }

        public override int Bytes => 1;

        public override void Evaluate(Evaluation evaluation)
        {
            _evaluating(_attempt);
            evaluation.IsPostponed = _attempt++ < _postponements;
            Decide(new ChangeAnswer(null));
        }

        protected override ChangeAnswer Failure(RequestError error) => new(error);
    }
}
