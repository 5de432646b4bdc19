using DynaCluster.Capacity.Metering;
using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Items;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Regions;

/// <summary>
/// Applies item versions from another region by last-writer-wins: each only if its timestamp is later than that of the
/// local item or tombstone. They have the same effects as any write, but are not rejected, because the other region has
/// already accepted them. Processes as many as fit in one log entry; the caller submits the rest.
/// </summary>
/// <param name="versions">The versions of one key must be in ascending order.</param>
/// <param name="from">Index of the first version to process.</param>
internal sealed class ReplicatedBatchWrite(Target target, IReadOnlyList<ForeignVersion> versions, int from)
    : GroupWrite<ReplicatedBatchAnswer>
{
    private const int OverheadBytes = 128;

    private readonly List<PrefetchedVersion> _replaced = [];
    private readonly Dictionary<uint, long> _units = [];
    private long _vectorBytes;
    private int _bytes = OverheadBytes;
    private int _applied;
    private int _timestampsAhead;

    /// <summary>
    /// Whether the versions are rows of a bulk import, whose timestamps are their positions in their files.
    /// </summary>
    public bool IsLoad { get; init; }

    public override TableVersion Table => new(target.Table, target.SchemaVersion);

    public override ulong RangeEpoch => target.RangeEpoch;

    public override int Bytes => _bytes;

    public override bool AddsChanges => true;

    public override void Prefetch(PartitionState state, GroupSchemas schemas)
    {
        ReleasePrefetched();
        _units.Clear();
        _vectorBytes = 0;
        (_bytes, _applied, _timestampsAhead) = (OverheadBytes, 0, 0);
        int read = 0;
        for (int at = from; at < versions.Count && _replaced.Count < Limits.ReplicatedVersionsMax
            && read < Limits.ReplicatedReadBytesMax && _bytes < Limits.EntryBytesMax; at++)
        {
            PrefetchedVersion replaced = PrefetchedVersion.Read(state, schemas, versions[at].Key);
            _replaced.Add(replaced);
            read += replaced.Item.Value?.Memory.Length ?? 0;
            _bytes += versions[at].Bytes;
        }
    }

    public override void Evaluate(Evaluation evaluation)
    {
        if (IsLoad ? !evaluation.Schema.IsLoading : evaluation.Schema.Replication is null)
        {
            Refuse(ApiErrors.ResourceMissing()); // the import has ended, or one of the regions has left
            return;
        }

        int done = 0;
        while (done < _replaced.Count && evaluation.StagedBytes < evaluation.Sizes.VersionBytes)
        {
            Stage(evaluation, versions[from + done], _replaced[done]);
            done++;
        }

        ReleasePrefetched();
        Decide(new ReplicatedBatchAnswer(null, done, _applied, _timestampsAhead)
        {
            WriteUnits = _units,
            VectorBytes = _vectorBytes,
        });
    }

    public override void Refuse(ApiError error)
    {
        ReleasePrefetched();
        base.Refuse(error);
    }

    protected override ReplicatedBatchAnswer Failure(RequestError error) => new(error, 0, 0, 0);

    private void ReleasePrefetched()
    {
        foreach (PrefetchedVersion replaced in _replaced)
        {
            replaced.Dispose(); // no staged mutation refers to its buffers
        }

        _replaced.Clear();
    }

    private void Stage(Evaluation evaluation, in ForeignVersion version, in PrefetchedVersion prefetched)
    {
        ItemVersion replaced = evaluation.ReadVersion(version.Key, prefetched);
        if (version.Stamp <= replaced.Stamp)
        {
            return;
        }

        _applied++;
        _timestampsAhead += evaluation.Observe(version.Stamp) ? 0 : 1;
        var images = new ItemImages(version.Key, replaced.Item, version.Item.Memory);
        if (!images.Before.IsEmpty || !images.After.IsEmpty)
        {
            StageItem(evaluation, images, version);
        }
        else if (!version.IsExpiry)
        {
            ChangeStaging.StageAbsentDelete(evaluation, version.Key, version.Stamp, ChangeFlags.Replicated);
        }

        Tombstones.Stage(evaluation, images, replaced.Stamp, version.Stamp);
    }

    private void StageItem(Evaluation evaluation, in ItemImages images, in ForeignVersion version)
    {
        var sizes = new WriteResponse { SizeBefore = SizeOf(images.Before), SizeAfter = SizeOf(images.After) };

        // Ignore a limit error, because the other region has already checked the limits.
        _ = SecondaryState.Stage(evaluation, images, collectionMetrics: false, sizes);
        int size = (int)sizes.SizeAfter;
        ItemEffects.Bill(evaluation.Schema, images.Before, images.After, sizes);
        AddUnits(0, CapacityUnits.OfWrite(sizes.SizeBefore, sizes.SizeAfter));
        foreach (IndexUnits index in sizes.IndexUnits)
        {
            AddUnits(index.Index >= GlobalIndexSchema.FirstId ? index.Index : 0, index.Units);
            _vectorBytes += index.VectorBytes;
        }

        if (images.After.IsEmpty)
        {
            evaluation.Delete(RecordKind.Item, version.Key);
        }
        else
        {
            evaluation.PutItem(version.Key, new ItemHeader(version.Stamp, size), images.After);
        }

        ChangeFlags cause = version.IsExpiry ? ChangeFlags.Expired : ChangeFlags.None;
        ChangeStaging.Stage(evaluation, images, version.Stamp, ChangeFlags.Replicated | cause);
    }

    private void AddUnits(uint index, double units) => _units[index] = _units.GetValueOrDefault(index) + (long)units;

    private static uint SizeOf(ReadOnlyMemory<byte> item)
        => item.IsEmpty ? 0 : (uint)ItemSize.OfItem(new MapView(item.Span));
}

/// <param name="Error">Null on success.</param>
/// <param name="Done">Number of versions processed.</param>
/// <param name="Taken">How many of them were applied, even if they have been overwritten since.</param>
/// <param name="Ahead">How many of those have timestamps too far ahead of this node's clock.</param>
internal sealed record ReplicatedBatchAnswer(RequestError? Error, int Done, int Taken, int Ahead)
{
    /// <summary>The write units that the applied versions consumed, by GSI id; 0 is the table with its LSIs.</summary>
    public Dictionary<uint, long> WriteUnits { get; init; } = [];

    public long VectorBytes { get; init; }
}
