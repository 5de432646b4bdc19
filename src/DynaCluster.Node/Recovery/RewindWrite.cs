using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Node.Items;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Recovery;

/// <summary>
/// Gives items their earlier images back, with the effects of any other write. An item is restored only if it still is
/// what the window left, and neither it nor its tombstone was written since. The write stops at a locked item, or when
/// the log entry is full; the caller sends the rest again.
/// </summary>
internal sealed class RewindWrite(RewindRequest request) : GroupWrite<RewindResponse>
{
    private readonly List<PrefetchedVersion> _current = [];

    public override TableVersion Table => new(request.Target.Table, request.Target.SchemaVersion);

    public override ulong RangeEpoch => request.Target.RangeEpoch;

    public override int Bytes { get; } = request.CalculateSize();

    public override bool AddsChanges => true;

    public override void Prefetch(PartitionState state, GroupSchemas schemas)
    {
        ReleasePrefetched();
        for (int read = 0; _current.Count < request.Items.Count && read < Limits.ReplicatedReadBytesMax;)
        {
            _current.Add(PrefetchedVersion.Read(state, schemas, request.Items[_current.Count].Key.Span));
            read += _current[^1].Item.Value?.Length ?? 0;
        }
    }

    public override void Evaluate(Evaluation evaluation)
    {
        // The table may have changed since the job began.
        ApiError? error = evaluation.Schema switch
        {
            { OwnerEpoch: not 0 } or { IsClosed: true } => ApiErrors.RewindOfStrongTable,
            { Replication: not null } when !request.AllowsGlobal => ApiErrors.RewindOfGlobalTable,
            { Rewind: var running } when running != request.Rewind => ApiErrors.RewindEnded,
            _ => null,
        };
        if (error is not null)
        {
            Refuse(error);
            return;
        }

        RewindResponse response = new();
        foreach ((RewindItem item, PrefetchedVersion prefetched) in request.Items.Zip(_current))
        {
            byte[] key = item.Key.ToByteArray();
            if (evaluation.StagedBytes >= Limits.ReplicatedStagedBytesMax || evaluation.Locks.BlocksWrite(key))
            {
                break;
            }

            response.Restored += TryRestore(evaluation, key, item, evaluation.ReadVersion(key, prefetched)) ? 1u : 0u;
            response.Done++;
        }

        ReleasePrefetched();
        Decide(response);
    }

    public override void Refuse(ApiError error)
    {
        ReleasePrefetched();
        base.Refuse(error);
    }

    protected override RewindResponse Failure(RequestError error) => new() { Error = error };

    private bool TryRestore(Evaluation evaluation, byte[] key, RewindItem item, in ItemVersion current)
    {
        // A change in the window can have a version timestamp after it, such as a transaction's part that was settled
        // later. A put that repeated the item within the window is not in the journal (hazard X17).
        bool isOfWindow = current.Stamp.Time == item.Stamp || current.Stamp.Time < request.WindowEnd;
        if (!isOfWindow || !current.Item.Span.SequenceEqual(item.Expected.Span))
        {
            return false;
        }

        ItemImages images = new(key, item.Expected.Memory, item.Restored.Memory);
        WriteResponse sizes = new() { SizeBefore = (uint)current.Size, SizeAfter = ItemEffects.SizeOf(images.After) };

        // A limit error is ignored, because the table has contained this item before.
        _ = ItemEffects.Stage(evaluation, current, images, collectionMetrics: false, sizes);
        return true;
    }

    private void ReleasePrefetched()
    {
        _current.ForEach(static version => version.Dispose()); // no staged mutation refers to its buffers
        _current.Clear();
    }
}
