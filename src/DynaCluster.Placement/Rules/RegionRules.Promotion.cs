using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>
/// Rules for making a mirror or a read-only table independent, although it may lack the owner's last writes. A region
/// stores a claim, revokes those of the other regions, and finishes only if its own still stands. Of two regions that
/// reach each other, one therefore finds its claim revoked or the other's promotion done (hazard G26).
/// </summary>
public static partial class RegionRules
{
    public static Outcome<TableDefinition> PromoteTable(CatalogEdit edit, PromoteTableChange change)
    {
        if (edit.FindTable(change.Table) is not { Status: not TableStatus.Deleting } table)
        {
            return ApiErrors.TableNotFound(change.Table);
        }

        uint region = RegionId.Of(edit.Region);
        if (change.Step == PromotionStep.Revoke)
        {
            if (table.Promotion is { IsDone: false } revoked && revoked.GlobalId == change.GlobalId)
            {
                table.Promotion = null;
                edit.Store(table);
            }

            return table;
        }

        if (table is { Global.Ownership: null } or { Global: null, IsReadOnly: false }
            && table.FinishedPromotion(region) is not null)
        {
            return table; // a repeated command
        }

        if (CheckPromotion(table, edit.ReadRegions()) is { } error)
        {
            return error;
        }

        Promotion draft = Promotions.Draft(table, region, edit.ReadAbsentTables());
        Promotion? standing = table.Promotion is { IsDone: false } own && own.GlobalId == draft.GlobalId ? own : null;
        if (change.Step == PromotionStep.Finish && standing?.Claim != change.Claim)
        {
            return ApiErrors.PromotionRevoked(table.Name);
        }

        table.Promotion = standing ?? new Promotion(draft) { Claim = change.Claim };
        if (change.Step != PromotionStep.Claim)
        {
            Promote(edit, table);
        }

        edit.Store(table);
        return table;
    }

    /// <returns>Null if the table can be promoted.</returns>
    public static ApiError? CheckPromotion(TableDefinition table, IReadOnlyList<RegionDefinition> regions)
    {
        if (table.Global is not { } global || !global.IsMirror()
            || global.Own() is not { Status: TableReplicaStatus.Active } own || global.IsHidden(own))
        {
            return table.IsReadOnly ? null : ApiErrors.NoMirror(table.Name);
        }

        // An owner that is only down would return, and keep serving the other regions.
        return global.IsOwnerless(regions)
            ? null
            : ApiErrors.OwnerNotRemoved(table.Name, global.Find(global.Ownership.Owner)!.Region); // a member
    }

    private static void Promote(CatalogEdit edit, TableDefinition table)
    {
        TableDefinition before = table.Clone();
        if (!table.IsReadOnly)
        {
            MakeIndependent(edit, before, table);
        }

        (table.IsReadOnly, table.Promotion.IsDone) = (false, true);
        table.FormerOwners.Clear();
        TableRules.TellGroups(before, table);
    }
}
