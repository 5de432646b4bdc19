using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Time;
using DynaCluster.Node.Items;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Expiry;

/// <summary>
/// Deletes the item of an expiry entry if its TTL attribute still matches the entry's time, and that time has passed by
/// at most <see cref="Limits.TtlAgeMaxSeconds"/>. If the entry no longer matches its item, only the entry is deleted.
/// </summary>
/// <param name="table">The schema version under which the entry was found.</param>
/// <param name="entry">Key of the entry.</param>
internal sealed class ExpireWrite(TableVersion table, byte[] entry) : GroupWrite<ExpireAnswer>
{
    /// <summary>The bytes that this write counts for in the queue, in addition to its entry key.</summary>
    private const int OverheadBytes = 128;

    private readonly byte[] _key = ExpiryKeys.ItemOf(entry).ToArray();
    private Prefetched _item;

    public override TableVersion Table => table;

    public override int Bytes => OverheadBytes + entry.Length;

    public override bool AddsChanges => true;

    public override void Prefetch(PartitionState state, GroupSchemas schemas)
    {
        long tag = state.AppliedIndex;
        _item = new Prefetched(tag, state.Read(ColumnFamily.Items, _key));
    }

    public override void Evaluate(Evaluation evaluation)
    {
        Decide(new ExpireAnswer(null, Evaluate(evaluation, evaluation.ReadItem(_key, _item))));
        _item.Value?.Dispose(); // no staged mutation refers to this buffer
        _item = default;
    }

    protected override ExpireAnswer Failure(RequestError error) => new(error, ExpiryVerdict.Pending);

    private ExpiryVerdict Evaluate(Evaluation evaluation, ItemVersion item)
    {
        // A transaction that holds the lock has priority, and a mirror may lack a later time (hazard G8).
        if (evaluation.Locks.IsLocked(_key) || evaluation.Schema.IsClosed)
        {
            return ExpiryVerdict.Pending;
        }

        TableSchema schema = evaluation.Schema;
        if (schema.Ttl?.Generation != ExpiryKeys.GenerationOf(entry))
        {
            return ExpiryVerdict.Gone;
        }

        byte[]? expectedEntry = item.Item.IsEmpty ? null : ExpiryKeys.KeyOf(schema, new MapView(item.Item.Span), _key);
        if (!entry.AsSpan().SequenceEqual(expectedEntry))
        {
            // The write that changed the item has deleted this entry. This delete is a no-op or removes a stray entry.
            evaluation.Delete(RecordKind.ExpiryEntry, entry);
            return ExpiryVerdict.Gone;
        }

        long age = evaluation.ExpiryTime?.ToUnixTimeSeconds() - ExpiryKeys.SecondsOf(entry) ?? -1;
        long oldest = evaluation.Now.ToUnixTimeSeconds() - Limits.TtlAgeMaxSeconds; // the expiry time may lag
        if (age is < 0 or > Limits.TtlAgeMaxSeconds || ExpiryKeys.SecondsOf(entry) < oldest)
        {
            return age < 0 ? ExpiryVerdict.Pending : ExpiryVerdict.Gone;
        }

        var sizes = new WriteResponse { SizeBefore = (uint)ItemSize.OfItem(new MapView(item.Item.Span)) };
        var images = new ItemImages(_key, item.Item, default);
        Invariant.That(SecondaryState.Stage(evaluation, images, collectionMetrics: false, sizes) is null);
        evaluation.Delete(RecordKind.Item, _key);

        // Every region that expires this version derives the same timestamp, so the deletes are identical and any real
        // write from another region wins over them.
        var stamp = new VersionStamp(item.Stamp.Time + 1, RegionId.None);
        ChangeStaging.Stage(evaluation, images, stamp, ChangeFlags.Expired);
        Tombstones.Stage(evaluation, images, item.Stamp, stamp);
        return ExpiryVerdict.Deleted;
    }
}

/// <param name="Error">Null on success.</param>
internal sealed record ExpireAnswer(RequestError? Error, ExpiryVerdict Verdict);

internal enum ExpiryVerdict
{
    /// <summary>The entry must be checked again later.</summary>
    Pending,
    Deleted,

    /// <summary>There is nothing to delete, and the entry need not be checked again.</summary>
    Gone,
}
