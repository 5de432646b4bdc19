using DynaCluster.Node.Sequencing;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Streams;

/// <summary>Opens and closes shards when a table's stream begins or ends, and keeps their retention.</summary>
internal static class StreamShards
{
    /// <summary>
    /// The shard boundary is the schema change's entry. No write to the table can lie between the newest entry and that
    /// one, because the table's queue waits.
    /// </summary>
    public static void Change(EntryWriter writer, SchemaChange change)
    {
        ShardRegistry registry = new(change.State, key => change.Epoch.Newest(RecordKind.Shard, key));
        foreach ((byte[] key, byte[] value) in registry.Change(change))
        {
            writer.Put(ColumnFamily.Meta, key, value);
        }
    }
}
