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
    /// <summary>
    /// The table and the schema version that the request was validated against. Table 0 means that the write has no
    /// table.
    /// </summary>
    public abstract TableVersion Table { get; }

    /// <summary>The table in whose queue this write's disk reads wait.</summary>
    public virtual uint ReadTable => Table.Table;

    /// <summary>The additional tables and schema versions that the write is evaluated under.</summary>
    public virtual ReadOnlySpan<TableVersion> OtherTables => default;

    /// <summary>The epoch of the group's range that the request was routed with; 0 skips the check.</summary>
    public virtual ulong RangeEpoch => 0;

    /// <summary>The size of the request.</summary>
    public abstract int Bytes { get; }

    /// <summary>The size of the prefetched items that the write still holds.</summary>
    public virtual int PrefetchedBytes => 0;

    /// <summary>The bytes that the write counts against the queue's limits. Set when it is queued.</summary>
    public int QueuedBytes { get; set; }

    /// <summary>Timestamp of its arrival in the queue.</summary>
    public long ArrivedAt { get; set; }

    /// <summary>How often its evaluation was abandoned because a read missed the cache.</summary>
    public int Misses { get; set; }

    /// <summary>What the write holds of the node's budget until it ends; null if it is not charged.</summary>
    public MemoryShare? Memory { get; set; }

    /// <summary>Whether its last prefetch has found no memory.</summary>
    public bool LacksMemory { get; set; }

    /// <summary>Whether a client can make the node hold memory with it. Other writes are bounded by their senders.
    /// </summary>
    public virtual bool IsCharged => IsFromClient;

    /// <summary>Whether it decides or settles a transaction whose locks are held, so that no queue is too full for it.
    /// </summary>
    public virtual bool EndsTransaction => false;

    /// <summary>Null if the write is not traced.</summary>
    public WriteStages? Stages { get; set; }

    /// <summary>
    /// A table definition that the write carries, because the node's copy of the catalog may not have it yet or any
    /// more.
    /// </summary>
    public virtual TableDefinition? Definition => null;

    /// <summary>Whether the write may add to the table's GSI backlog.</summary>
    public virtual bool AddsChanges => false;

    /// <summary>Whether the write drops its table before it is evaluated.</summary>
    public virtual bool DropsTable => false;

    /// <summary>
    /// Whether the write must be the first in its entry, so that its evaluation knows which effects are in earlier
    /// entries.
    /// </summary>
    public virtual bool BeginsEntry => false;

    public virtual bool IsFromClient => false;

    /// <summary>Whether the write may complete before it is applied here. Its caller must then not expect it in the
    /// state, except through the read barrier.</summary>
    public virtual bool RespondsEarly => false;

    /// <summary>
    /// Whether the group owns the written items, regardless of the request's range epoch (hazard E42).
    /// </summary>
    public virtual bool IsOwnedBy(GroupMeta group) => true;

    /// <summary>Charges the items that have been prefetched so far, and their new images and log entry. A large request
    /// has already paid for items of its own size.</summary>
    /// <returns>False if there is no memory, which also sets <see cref="LacksMemory"/>.</returns>
    public bool TryHold(int prefetchedBytes)
    {
        if (Memory is not null && !LacksMemory)
        {
            int paid = Bytes > Limits.UncountedBytesMax ? Bytes : 0;
            long items = Math.Max(0, prefetchedBytes - paid);
            long bytes = (2L * (Bytes - paid)) + items + (2 * Math.Min(items, Limits.TransactionBytesMax));
            LacksMemory = bytes > Memory.Bytes
                && !Memory.TryTake(bytes - Memory.Bytes, EndsTransaction || bytes <= Limits.SmallShareBytesMax);
        }

        return !LacksMemory;
    }

    /// <summary>Charges effects that are larger than the request and its items let expect.</summary>
    public void HoldEffects(int stagedBytes)
    {
        if (Memory is not null
            && (2L * (stagedBytes - Bytes)) - Memory.Bytes is var more and > Limits.UncountedBytesMax)
        {
            Memory.Take(more, mayUseReserve: true);
        }
    }

    /// <summary>Reads the data that the evaluation will need. Runs outside the sequencer.</summary>
    public virtual void Prefetch(PartitionState state, GroupSchemas schemas)
    {
    }

    /// <summary>
    /// Decides the response and stages the effects, if there are any. If a part of the evaluation would delay the
    /// sequencer, sets <see cref="Evaluation.IsPostponed"/> instead.
    /// </summary>
    public abstract void Evaluate(Evaluation evaluation);

    /// <summary>Called when the staged mutations were added to an entry, so that later writes see them.</summary>
    public virtual void OnAddedToEntry(LeaderEpoch epoch)
    {
    }

    /// <summary>
    /// Runs the postponed part of the evaluation outside the sequencer. No other write to the table is evaluated
    /// meanwhile.
    /// </summary>
    public virtual void Prepare()
    {
    }

    /// <summary>Sets the response to a rejection with this error.</summary>
    public abstract void Refuse(ApiError error);

    /// <summary>Completes the write. Only the first completion takes effect.</summary>
    /// <param name="outcome">If Applied, the caller gets the decided response; otherwise it gets an error.</param>
    public abstract void End(WriteOutcome outcome);

    /// <summary>Completes the write as not applied, because a queue is full at the moment.</summary>
    public abstract void EndBusy();

    /// <summary>Completes the write as not applied, because the node has no memory for it. Its router retries.
    /// </summary>
    public virtual void EndWithoutMemory() => EndBusy();

    /// <summary>Completes the write as throttled, so that it is its client that retries.</summary>
    public void EndThrottled()
    {
        Refuse(ApiErrors.Throttled(new Throttle(ThrottleCause.Overload, Table.Table)));
        End(WriteOutcome.Applied);
    }

    /// <summary>Completes the write as not applied, because the group's schema is newer than the request's.</summary>
    public abstract void EndStale();

    /// <summary>Completes the write as not applied, because it was routed with another range of the group.</summary>
    /// <param name="epoch">The epoch of the range that the group owns.</param>
    public abstract void EndMisrouted(ulong epoch);
}

/// <typeparam name="TResponse">The type of the response.</typeparam>
internal abstract class GroupWrite<TResponse> : GroupWrite
    where TResponse : class
{
    private readonly TaskCompletionSource<TResponse> _completion =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private TResponse? _response;

    public Task<TResponse> Completion => _completion.Task.OnContext();

    /// <summary>The response that the evaluation decided, or null if there is none yet.</summary>
    public TResponse? Decision => _response;

    public override void Refuse(ApiError error) => Decide(Failure(RequestErrors.Refused(error)));

    public override void End(WriteOutcome outcome)
    {
        switch (outcome)
        {
            case WriteOutcome.Applied:
                Complete(
                    _response ?? throw new InvariantBrokenException("an applied write was evaluated"));
                break;
            case WriteOutcome.NotApplied:
                Complete(Failure(RequestErrors.NotApplied()));
                break;
            default:
                Complete(Failure(RequestErrors.Unknown()));
                break;
        }
    }

    public override void EndBusy() => Complete(Failure(RequestErrors.Busy()));

    public override void EndStale() => Complete(Failure(RequestErrors.StaleSchema()));

    public override void EndMisrouted(ulong epoch)
        => Complete(Failure(RequestErrors.StaleRange(epoch)));

    private void Complete(TResponse response)
    {
        Memory?.Clear();
        _completion.TrySetResult(response);
    }

    protected void Decide(TResponse response) => _response = response;

    protected abstract TResponse Failure(RequestError error);
}
