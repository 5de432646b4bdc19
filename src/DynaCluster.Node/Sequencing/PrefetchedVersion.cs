using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Sequencing;

/// <summary>An item read ahead of the sequencer or, if the item did not exist, its tombstone.</summary>
internal readonly record struct PrefetchedVersion(Prefetched Item, Prefetched Tombstone)
{
    /// <param name="key">Storage key of the item.</param>
    public static PrefetchedVersion Read(PartitionState state, GroupSchemas schemas, ReadOnlySpan<byte> key)
    {
        long tag = state.AppliedIndex;
        var item = new Prefetched(tag, state.Rows.Read(key, fills: false)); // a bulk load would displace read rows
        TableSchema? schema = schemas.Find(TombstoneKeys.TableOf(key));
        if (schema is { LocalIndexes.Count: > 0 })
        {
            // The evaluation will read the size of the item collection, and should find it in the cache.
            ReadOnlySpan<byte> partition = KeyCodec.PartitionOf(key);
            state.Read(ColumnFamily.Meta, MetaKeys.Of(RecordKind.ItemCollection, schema.Id, partition))?.Dispose();
        }

        return item.Value is null && schema is { KeepsTombstones: true }
            ? new PrefetchedVersion(
                item, new Prefetched(tag, state.Read(ColumnFamily.LocalIndex, TombstoneKeys.Of(key))))
            : new PrefetchedVersion(item, default);
    }

    /// <summary>Returns the values' memory to the pool.</summary>
    public void Dispose()
    {
        Item.Value?.Dispose();
        Tombstone.Value?.Dispose();
    }
}
