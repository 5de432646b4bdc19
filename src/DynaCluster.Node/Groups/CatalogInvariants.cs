using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Telemetry;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Groups;

/// <summary>Compares the records before and after a catalog change, whichever rule has made it.</summary>
/// <param name="stored">The catalog without the change.</param>
internal sealed class CatalogInvariants(CatalogEdit stored, ILogger events)
{
    public bool Allows(CatalogEdit edit) => edit.Mutations.All(one => (CatalogRecord)one.Key[0] switch
    {
        CatalogRecord.Table when stored.Find(one.Key, TableDefinition.Parser) is { } table
            => AllowsTable(table, edit.Find(one.Key, TableDefinition.Parser)),
        CatalogRecord.Placement when stored.Find(one.Key, GroupPlacement.Parser) is { } placement
            => AllowsPlacement(placement, edit.Find(one.Key, GroupPlacement.Parser) ?? new()),
        _ => true,
    });

    /// <summary>An owner that was rolled back may adopt any later owner, whose seal and commit it has lost.</summary>
    private static bool IsHandoverValid(GlobalTable before, GlobalTable? after)
        => before.Ownership is not { } old || after?.Ownership is not { } next || after.Id != before.Id
            || (next.Owner == old.Owner ? next.Epoch >= old.Epoch : next.Epoch > old.Epoch);

    private bool AllowsTable(TableDefinition before, TableDefinition? after)
    {
        if (after is null || after.Id != before.Id)
        {
            return events.Allows(
                before.Status == TableStatus.Deleting, $"remove table {before.Name}", "only a deleted one is removed");
        }

        // A rejoining region has a backup of the table, and a stretch cluster has handed it over.
        bool losesProtected = before is { DeletionProtection: true, Status: TableStatus.Active or TableStatus.Updating }
            && after.Status == TableStatus.Deleting
            && stored.FindCluster() is { StretchZones.Count: 0, RegionStanding: null or { Witness: "" } };
        return events.Allows(!losesProtected, $"delete table {before.Name}", "a protected table is never deleted")
            && events.Allows(
                before.Global is null || IsHandoverValid(before.Global, after.Global),
                $"change the ownership of table {before.Name}", "epochs only rise, and a new owner has a new one");
    }

    private bool AllowsPlacement(GroupPlacement before, GroupPlacement after) => events.Allows(
        after.Epoch > before.Epoch
            && before.Replicas.All(old => old.Leaving || after.Replicas.Any(one => one.Replica == old.Replica)),
        $"change the placement of group {before.Group}", "epochs only rise, and only leaving replicas are removed");
}
