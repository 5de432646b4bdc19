using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Salvage;

/// <summary>Finds the tables in a catalog and in the groups' schemas, either of which may be behind the other.
/// </summary>
internal static class SalvagedTables
{
    /// <param name="lastTableId">The catalog knew all tables up to this id, so it has deleted those that it lacks.
    /// </param>
    /// <param name="notes">Receives a sentence for each table that is left out or in doubt.</param>
    /// <returns>The users' tables, ascending by name.</returns>
    public static TableDefinition[] Merge(
        CatalogSnapshot catalog, uint lastTableId, IReadOnlyList<PartitionState> groups, ICollection<string> notes)
    {
        IEnumerable<TableDefinition> schemas = groups.SelectMany(static state => state.Tables.Known.Values)
            .GroupBy(static table => table.Id, static (_, all) => all.MaxBy(static table => table.Version)!)
            .Where(table => table.Id > lastTableId || catalog.Find(table.Id) is not null)
            .Select(static table => TableDefinition.Parser.ParseFrom(table.Schema.Span))
            .Where(static table => table.Name != SystemTables.AttributeLists);
        List<TableDefinition> tables = [];
        foreach (TableDefinition table in catalog.UserTables().Concat(schemas)
            .OrderByDescending(static one => (one.Id, one.Version)).DistinctBy(static one => one.Name))
        {
            if (table.Status == TableStatus.Deleting || groups.Any(state => state.IsDropped(table.Id)))
            {
                notes.Add($"The table {table.Name} is left out, because it was being deleted.");
                continue;
            }

            tables.Add(table);
            if (table.Loading)
            {
                notes.Add($"The table {table.Name} was still being imported or restored, so it may lack items.");
            }

            if (catalog.Find(table.Id) is null)
            {
                notes.Add($"The table {table.Name} is not in the salvaged catalog, so its tags, policy and other "
                    + "settings may be missing, and it may have been deleted.");
            }
        }

        return [.. tables.OrderBy(static table => table.Name, StringComparer.Ordinal)];
    }
}
