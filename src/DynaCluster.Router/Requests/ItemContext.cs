using System.Text;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Router.Owners;
using Microsoft.Extensions.ObjectPool;

namespace DynaCluster.Router.Requests;

/// <summary>State shared by the item operations, in addition to the router's context.</summary>
internal sealed class ItemContext(RouterContext router)
{
    public RouterContext Router { get; } = router;

    public TableOwners Items { get; } = router.Items;

    /// <summary>Writers for the encoded maps of a request; a request holds one while it is read and checked.</summary>
    public ObjectPool<ItemWriter> Scratch { get; } =
        new DefaultObjectPool<ItemWriter>(new ScratchPolicy(), Model.Limits.KeptExchangesMax);

    /// <summary>Item operations must look up tables only through this method. If the caller may not use the table, the
    /// denial is returned in place of the missing-table error.</summary>
    /// <param name="name">A name or an ARN, in UTF-8. Null if absent, which the caller must report.</param>
    /// <param name="all">Report all of the name's constraint violations, not only the first.</param>
    public TableLookup FindTable(
        RequestAccess access, PolicyAction action, ReadOnlyMemory<byte>? name, string? index = null, bool all = false)
    {
        access.NamedTable = name ?? default;
        CatalogSnapshot catalog = Router.Catalog.Current;
        TableLookup found = TableLookup.Find(catalog, Router.Options, name, all);
        if (!access.ExaminesTables || name is not { } given || found.NameError is not null)
        {
            return found;
        }

        ApiError? denial = found.Missing is null && (index is null || HasIndex(found.Schema, index))
            ? access.AuthorizeTable(catalog, found.Entry, action, index)
            : access.AuthorizeByName(
                catalog, Encoding.UTF8.GetString(given.Span) + (index is null ? "" : $"/index/{index}"), action);
        return denial is null ? found : TableLookup.Denied(denial);
    }

    private static bool HasIndex(TableSchema table, string name)
        => table.LocalIndexes.Any(index => index.Name == name) || table.GlobalIndexes.Any(index => index.Name == name);

    private sealed class ScratchPolicy : PooledObjectPolicy<ItemWriter>
    {
        private const int InitialBytes = 4096;

        public override ItemWriter Create() => new(InitialBytes);

        public override bool Return(ItemWriter obj)
        {
            if (obj.Length > Model.Limits.KeptBufferBytesMax)
            {
                obj.Dispose();
                return false;
            }

            obj.Reset();
            return true;
        }
    }
}
