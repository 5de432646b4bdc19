using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>The tables that the cluster keeps for itself. No request can name them, and no list shows them. Their
/// names sort before those of all other tables.</summary>
public static class SystemTables
{
    public const string AttributeLists = "#dax-attribute-lists";

    /// <summary>The definitions of the tables that users have created.</summary>
    public static IEnumerable<TableDefinition> UserTables(this CatalogSnapshot catalog)
        => catalog.Tables.Select(static table => table.Definition).Where(static table => table.Name != AttributeLists);
}
