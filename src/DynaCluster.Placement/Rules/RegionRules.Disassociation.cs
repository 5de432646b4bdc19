using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>
/// Rules for disassociating this region's replica. It stays a full member until the replicator reports that the other
/// regions have its earlier writes. They learn of nothing but its removal, so a failure has nothing to undo there.
/// </summary>
public static partial class RegionRules
{
    public static CatalogResponse EndDisassociation(CatalogEdit edit, EndDisassociationChange change)
    {
        if (edit.FindTable(change.Table) is not { DisassociatingSinceMs: not 0 } table
            || (table.Id, table.Version, table.DisassociatingSinceMs)
                != (change.TableId, change.Version, change.SinceMs))
        {
            return new CatalogResponse();
        }

        if (change.UnreachableRegion.Length > 0)
        {
            table.DisassociatingSinceMs = 0;
            edit.Notices.Add(new CatalogNotice.DisassociationFailed(table.Name, change.UnreachableRegion));
        }
        else
        {
            TableDefinition before = table.Clone();
            MakeIndependent(edit, before, table);
            TableRules.TellGroups(before, table);
        }

        edit.Store(table);
        return new CatalogResponse { Table = table };
    }

    private static ApiError? CheckDisassociation(TableDefinition table, string region, bool isOwn, bool isSeed)
        => !table.IsGlobal() ? ApiErrors.DisassociationWithoutReplicas(table.Name)
            : table.Global.Ownership is not null ? ApiErrors.StrongDisassociation
            : !isOwn ? ApiErrors.DisassociationOfOtherRegion(region)
            : !table.AllowsDisassociation ? ApiErrors.DisassociationProtected(table.Name)
            : table.Global.Others().FirstOrDefault(static one => one.ShownStatus() != TableReplicaStatus.Active)
                is { } busy
                ? ApiErrors.DisassociationBlocked(busy.Region)
            : isSeed ? ApiErrors.DisassociationOfSeed
            : null;
}
