using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Items;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Recovery;

/// <summary>
/// Gives items their earlier images back, with the effects of any other write. An item is restored only if it still is
/// what the window left, and neither it nor its tombstone was written since. A rewind of some attributes applies that
/// rule to them alone. The write stops at a locked item, or when the log entry is full; the caller sends the rest
/// again.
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
            if (schemas.Find(Table.Table) is { RewoundAttributes: not null }) // load the mark into the cache
            {
                byte[] mark = RewindMarks.KeyOf(request.Items[_current.Count - 1].Key.Span);
                state.Read(ColumnFamily.LocalIndex, mark)?.Dispose();
            }

            read += _current[^1].Item.Value?.Length ?? 0;
        }
    }

    public override void Evaluate(Evaluation evaluation)
    {
        // The table may have changed since the job began.
        ApiError? error = evaluation.Schema switch
        {
            { OwnerEpoch: not 0 } or { IsClosed: true } => ApiErrors.RewindOfStrongTable,
            { IsDraining: true } => ApiErrors.ResourceMissing(),
            { Replication: not null } when !request.AllowsGlobal => ApiErrors.RewindOfGlobalTable,
            { Rewind: var running } when running != request.Rewind => ApiErrors.RewindEnded,
            _ => null,
        };
        if (error is not null)
        {
            Refuse(error);
            return;
        }

        HashSet<uint> tooLarge = [];
        RewindResponse? response;
        while ((response = TryStage(evaluation, tooLarge)) is null) // each repetition omits one more item
        {
            evaluation.Discard();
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

    /// <param name="tooLarge">The positions of the items to omit.</param>
    /// <returns>Null if an item has been added to those, after its effects were staged.</returns>
    private RewindResponse? TryStage(Evaluation evaluation, HashSet<uint> tooLarge)
    {
        RewindResponse response = new();
        foreach ((RewindItem item, PrefetchedVersion prefetched) in request.Items.Zip(_current))
        {
            byte[] key = item.Key.ToByteArray();
            if (evaluation.StagedBytes >= evaluation.Sizes.VersionBytes || evaluation.Locks.BlocksWrite(key))
            {
                break;
            }

            ItemVersion current = evaluation.ReadVersion(key, prefetched);
            bool isWhole = evaluation.Schema.RewoundAttributes is null;
            if (!tooLarge.Contains(response.Done)
                && (isWhole ? WholeImage(item, current) : MergedImage(evaluation, item, current)) is { } after)
            {
                // A limit does not apply to a whole item, because the table has contained it before.
                WriteResponse sizes = new() { SizeBefore = (uint)current.Size, SizeAfter = ItemEffects.SizeOf(after) };
                if (ItemEffects.Stage(evaluation, current, new(key, current.Item, after), false, sizes) is not null
                    && !isWhole)
                {
                    tooLarge.Add(response.Done);
                    return null;
                }

                response.Restored++;
            }

            response.Done++;
        }

        return response;
    }

    /// <returns>Null if the item is left alone.</returns>
    private ReadOnlyMemory<byte>? WholeImage(RewindItem item, in ItemVersion current)
    {
        // A change in the window can have a version timestamp after it, such as a transaction's part that was settled
        // later. A put that repeated the item within the window is not in the journal (hazard X17).
        bool isOfWindow = current.Stamp.Time == item.Stamp || current.Stamp.Time < request.WindowEnd;
        return isOfWindow && current.Item.Span.SequenceEqual(item.Expected.Span)
            ? item.Restored.Memory
            : default(ReadOnlyMemory<byte>?);
    }

    /// <inheritdoc cref="WholeImage"/>
    private ReadOnlyMemory<byte>? MergedImage(Evaluation evaluation, RewindItem item, in ItemVersion current)
    {
        RewoundAttributes attributes = evaluation.Schema.RewoundAttributes!; // the caller has checked
        if (current.Item.IsEmpty || attributes.Differ(current.Item.Span, item.Expected.Span)
            || RewindMarks.IsAlteredSince(evaluation, item.Key.Span, request.WindowEnd))
        {
            return null;
        }

        ReadOnlyMemory<byte> after = attributes.Replace(current.Item.Span, item.Restored.Span);
        return ItemEffects.SizeOf(after) <= Limits.ItemBytesMax
            && KeyRules.CheckUpdated(evaluation.Schema, new(current.Item.Span), new(after.Span)) is null
            ? after
            : default(ReadOnlyMemory<byte>?);
    }

    private void ReleasePrefetched()
    {
        _current.ForEach(static version => version.Dispose()); // no staged mutation refers to its buffers
        _current.Clear();
    }
}
