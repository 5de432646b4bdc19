using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>
/// Checks whether another region's table definition contains anything to merge, without calling the catalog's leader.
/// Regions exchange definitions continuously, and most contain nothing new.
/// </summary>
public static class RegionNews
{
    /// <summary>Whether another region knows something better of a global table than this node's copy of the
    /// catalog.</summary>
    public static bool IsNews(CatalogSnapshot catalog, TableDefinition theirs)
    {
        if (catalog.GlobalTables.GetValueOrDefault(theirs.Global.Id) is { Definition.Global: { } own } table)
        {
            GlobalTable merged = own.Clone();
            GlobalTables.MergeReplicas(merged, theirs.Global);
            if (table.Definition.Status != TableStatus.Deleting)
            {
                ReplicaScaling.Merge(merged, theirs.Global);
                SharedSettings.TakeLater(merged, theirs.Global);
            }

            return !merged.Equals(own) && !GlobalTables.IsFromFormerMember(own, theirs.Global);
        }

        GlobalTable known = theirs.Global.Clone();
        if (catalog.AbsentTables.FirstOrDefault(absent => absent.Global.Id.Equals(known.Id)) is { Global: { } absent })
        {
            GlobalTables.MergeReplicas(known, absent);
        }

        return known.Find(RegionId.Of(catalog.Cluster.Region))
            is { Status: not (TableReplicaStatus.Removed or TableReplicaStatus.CreationFailed) };
    }

    /// <summary>Whether any table is getting a replica or a new owner, which waits for the regions' exchanges.
    /// </summary>
    public static bool IsAnyCreating(IEnumerable<TableEntry> tables) => tables.Any(static table
        => table.Definition.Global.Ownership is { Successor: not 0 }
            || table.Definition.Global.Replicas.Any(static replica => replica.Status == TableReplicaStatus.Creating));
}
