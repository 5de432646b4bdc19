using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>
/// Rules for deleting a replica that accepts writes. It rejects further writes, but stays a full member until the
/// replicas that remain have the earlier ones. It waits for no replica that is deleted too, so replicas that are
/// deleted together do not wait for each other.
/// </summary>
public static partial class RegionRules
{
    public static Outcome<TableDefinition> EndDrain(CatalogEdit edit, EndDrainChange change, DateTimeOffset now)
    {
        if (edit.FindTable(change.Table) is not { } table
            || (change.TableId != 0 && (table.Id, table.Version) != (change.TableId, change.Version)))
        {
            return ApiErrors.TableNotFound(change.Table);
        }

        if (FindReplica(table, change.Region) is not { } replica
            || replica.ShownStatus() != TableReplicaStatus.Deleting)
        {
            return ApiErrors.ReplicaNotDeleted(table.Name, change.Region);
        }

        if (replica.Status == TableReplicaStatus.Deleting)
        {
            return table;
        }

        TableDefinition before = table.Clone();
        (replica.Status, replica.IsDraining) = (TableReplicaStatus.Deleting, false);
        if (replica.RegionId == table.Global.OwnRegion)
        {
            TableRules.BeginDrop(edit, table, now);
        }
        else
        {
            TableRules.TellGroups(before, table);
        }

        edit.Store(table);
        return table;
    }

    /// <summary>Marks a replica as deleted.</summary>
    /// <returns>False if it has no writes to deliver, or a node of a replica cannot wait for them.</returns>
    internal static bool TryDrain(CatalogEdit edit, GlobalTable global, TableReplica deleted)
    {
        IEnumerable<RegionDefinition> members =
            edit.ReadRegions().Where(region => global.Find(region.Id)?.IsDestination() == true);
        return deleted.IsDraining = global.Ownership is null && deleted.IsDestination()
            && global.Replicas.Any(other => other != deleted && other.Remains())
            && members.Require(FeatureLevels.Safeguards) is null
            && edit.EndRollbackBelow(FeatureLevels.Safeguards) is null;
    }

    /// <summary>Decides about this region's replica when it hears that a user has deleted it.</summary>
    /// <returns>Whether it stays a member for now.</returns>
    private static bool BeginDrain(
        CatalogEdit edit, TableDefinition before, TableDefinition table, bool isDenied, DateTimeOffset now)
    {
        TableReplica own = table.Global.Own()!; // it was found to be draining
        string? reason = ReasonToKeep(before, table.Global, isDenied);
        if (reason is null && before.Global.Own() is { Status: TableReplicaStatus.Active })
        {
            if (edit.EndRollbackBelow(FeatureLevels.Safeguards) is null)
            {
                return true;
            }

            reason = "a node of this region cannot wait until the other regions have its writes";
        }

        (own.Status, own.IsDraining) = (TableReplicaStatus.Deleting, false);
        Leave(edit, before, table, reason, now);
        return false;
    }
}
