using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Router.Requests;

/// <summary>One of the <see cref="SystemTables"/>, to which no policy applies. Thread-safe.</summary>
internal sealed class SystemTable(RouterContext context, TableDefinition draft)
{
    private TableSchema? Active
        => context.Catalog.Current.Tables.Find(draft.Name) is { Definition.Status: TableStatus.Active } table
            ? table.Schema
            : null;

    /// <returns>Null if no node has created it.</returns>
    /// <exception cref="ApiException">The catalog is unavailable.</exception>
    public async Task<TableSchema?> FindAsync(CancellationToken token)
        => Active ?? (await context.Partitions.ConfirmCatalogAsync(token)
            ? Active
            : throw new ApiException(ApiErrors.NotApplied));

    /// <exception cref="ApiException">The catalog is unavailable, or has too many tables.</exception>
    public async Task<TableSchema> FindOrCreateAsync(CancellationToken token)
    {
        CatalogRequest create = new() { CreateTable = new CreateTableChange { Draft = draft } };
        if (context.Catalog.Current.Tables.Find(draft.Name) is null
            && (await context.Partitions.ChangeTableAsync(draft.Name, create, token)).Error
                is { Type: not "ResourceInUseException" } error)
        {
            throw new ApiException(error.Status >= 500 ? ApiErrors.NotApplied : error);
        }

        while (true)
        {
            Task replaced = context.Catalog.Replaced;
            if (Active is { } table)
            {
                return table;
            }

            await replaced.WaitAsync(token);
        }
    }
}
