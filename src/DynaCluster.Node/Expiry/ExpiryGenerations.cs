using DynaCluster.Node.Sequencing;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Expiry;

/// <summary>Generations of expiry entries: a new one begins each time TTL is enabled on a table.</summary>
internal static class ExpiryGenerations
{
    /// <summary>
    /// Deletes a generation's entries when it ends. The entries of a dropped table are deleted with the table.
    /// </summary>
    public static void Change(EntryWriter writer, SchemaChange change)
    {
        if (change is { Before.Ttl.Generation: var ending, After: { } after } && after.Ttl?.Generation != ending)
        {
            writer.DeleteRange(
                ColumnFamily.LocalIndex,
                ExpiryKeys.GenerationEdge(after.Id, ending),
                ExpiryKeys.GenerationEdge(after.Id, ending + 1));
        }
    }
}
