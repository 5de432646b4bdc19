using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Telemetry.Traces;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// An operation that passes through a group's sequencer. Prefetch runs outside the sequencer. Evaluate runs on the
/// sequencer's task, decides the response and stages effects. Completed once, when its outcome is known.
/// <para>Both methods run again if one of their reads misses the cache, so each must start from the beginning, and
/// Evaluate must finish its reads before it changes the epoch.</para>
/// </summary>
internal abstract class GroupWrite
{
    /// <summary>The table and the schema version that the request was checked under; table 0: of no table.</summary>
    public abstract TableVersion Table { get; }

    /// <summary>The table whose turn its reads from the disk wait for.</summary>
    public virtual uint ReadTable => Table.Table;

    /// <summary>Further tables, and other schema versions, that it is evaluated under.</summary>
    public virtual ReadOnlySpan<TableVersion> OtherTables => default;

    /// <summary>The epoch of the group's range that the request was made for; 0: not to be compared.</summary>
    public virtual ulong RangeEpoch => 0;

    /// <summary>The size of the request.</summary>
    public abstract int Bytes { get; }

    /// <summary>The size of the items that it has prefetched and still holds.</summary>
    public virtual int PrefetchedBytes => 0;

    /// <summary>What it takes of the queue's bounds. Set when it is queued.</summary>
    public int QueuedBytes { get; set; }

    /// <summary>Timestamp of its arrival in the queue.</summary>
    public long ArrivedAt { get; set; }

    /// <summary>How often its evaluation was abandoned because a read missed the cache.</summary>
    public int Misses { get; set; }

    /// <summary>Null: it is in no trace.</summary>
    public WriteStages? Stages { get; set; }

    /// <summary>A definition that it brings along, where the catalog's copy may not have it (any more).</summary>
    public virtual TableDefinition? Definition => null;

    /// <summary>It may add to what the table's indexes have to get.</summary>
    public virtual bool AddsChanges => false;

    /// <summary>It ends its table instead of being evaluated.</summary>
    public virtual bool DropsTable => false;

    /// <summary>It stands first in its entry, so that its evaluation knows what is in earlier ones.</summary>
    public virtual bool BeginsEntry => false;

    public virtual bool IsOfClient => false;

    /// <summary>Whether the group owns the items that it writes, whatever epoch it names (hazard E42).</summary>
    public virtual bool LiesIn(GroupMeta group) => true;

    /// <summary>Reads what evaluation will need, beside the sequencer.</summary>
    public virtual void Prefetch(PartitionState state, GroupSchemas schemas)
    {
    }

    /// <summary>Decides the answer; stages the effects, if there are any. Or sets <see cref="Evaluation.IsPostponed"/>:
    /// a part of it would hold up the sequencer.</summary>
    public abstract void Evaluate(Evaluation evaluation);

    /// <summary>What was staged is in an entry: the next evaluation sees it.</summary>
    public virtual void Taken(LeaderEpoch epoch)
    {
    }

    /// <summary>Does that part beside the sequencer; no other write of the table is evaluated meanwhile.</summary>
    public virtual void Prepare()
    {
    }

    /// <summary>Decides a refusal.</summary>
    public abstract void Refuse(ApiError error);

    /// <summary>Gives the answer; the first end counts.</summary>
    /// <param name="fate">Applied: the decided answer is given.</param>
    public abstract void End(WriteOutcome fate);

    /// <summary>Ends it as not applied because there is no room for it at the moment.</summary>
    public abstract void EndBusy();

    /// <summary>Ends it as not applied because the group's schema is newer than the request's.</summary>
    public abstract void EndStale();

    /// <summary>Ends it as not applied because it was made for another range of the group.</summary>
    /// <param name="epoch">Of the range that the group owns.</param>
    public abstract void EndMisrouted(ulong epoch);
}

/// <typeparam name="TResponse">What the caller awaits.</typeparam>
internal abstract class GroupWrite<TResponse> : GroupWrite
    where TResponse : class
{
    private readonly TaskCompletionSource<TResponse> _completion =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private TResponse? _answer;

    public Task<TResponse> Completion => _completion.Task.OnContext();

    /// <summary>What evaluation has decided; null: nothing yet.</summary>
    public TResponse? Decision => _answer;

    public override void Refuse(ApiError error) => Decide(Failure(RequestErrors.Refused(error)));

    public override void End(WriteOutcome fate)
    {
        switch (fate)
        {
            case WriteOutcome.Applied:
                _completion.TrySetResult(
                    _answer ?? throw new InvariantBrokenException("an applied write was evaluated"));
                break;
            case WriteOutcome.NotApplied:
                _completion.TrySetResult(Failure(RequestErrors.NotApplied()));
                break;
            default:
                _completion.TrySetResult(Failure(RequestErrors.Unknown()));
                break;
        }
    }

    public override void EndBusy() => _completion.TrySetResult(Failure(RequestErrors.Busy()));

    public override void EndStale() => _completion.TrySetResult(Failure(RequestErrors.StaleSchema()));

    public override void EndMisrouted(ulong epoch)
        => _completion.TrySetResult(Failure(RequestErrors.StaleRange(epoch)));

    protected void Decide(TResponse answer) => _answer = answer;

    protected abstract TResponse Failure(RequestError error);
}
