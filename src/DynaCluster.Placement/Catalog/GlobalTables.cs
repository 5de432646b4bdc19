using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>Helpers that query a region's definition of a global table and merge it with another region's.</summary>
public static class GlobalTables
{
    /// <summary>This region's own replica; null: it has never been one.</summary>
    public static TableReplica? Own(this GlobalTable global) => global.Find(global.OwnRegion);

    /// <summary>Null: the region has never had a replica.</summary>
    public static TableReplica? Find(this GlobalTable global, uint region)
        => global.Replicas.FirstOrDefault(replica => replica.RegionId == region);

    /// <summary>The replicas of other regions that are there, or are about to come or to go.</summary>
    public static IEnumerable<TableReplica> Others(this GlobalTable global) => global.Replicas.Where(
        replica => replica.RegionId != global.OwnRegion && replica.Status != TableReplicaStatus.Removed);

    /// <summary>Other regions have the table, too.</summary>
    public static bool IsGlobal(this TableDefinition table) => table.Global?.Others().Any() == true;

    /// <summary>The table with the settings that this region's replica has for itself.</summary>
    public static TableDefinition AsHere(this TableDefinition table)
        => table.Global?.Own() is { } own ? table.AsIn(own) : table;

    /// <inheritdoc cref="AsHere"/>
    public static TableDefinition AsIn(this TableDefinition table, TableReplica replica)
    {
        if (replica is { HasReadCapacityUnits: false, HasMaxReadRequestUnits: false, TableClass: "", Indexes: [] })
        {
            return table;
        }

        TableDefinition there = table.Clone();
        there.ReadCapacityUnits = replica.HasReadCapacityUnits ? replica.ReadCapacityUnits : table.ReadCapacityUnits;
        there.MaxReadRequestUnits =
            replica.HasMaxReadRequestUnits ? replica.MaxReadRequestUnits : table.MaxReadRequestUnits;
        there.TableClass = replica.TableClass.Length > 0 ? replica.TableClass : table.TableClass;
        foreach (ReplicaIndex own in replica.Indexes)
        {
            if (SharedSettings.FindLive(there, own.Name) is { } index)
            {
                index.ReadCapacityUnits = own.HasReadCapacityUnits ? own.ReadCapacityUnits : index.ReadCapacityUnits;
                index.MaxReadRequestUnits =
                    own.HasMaxReadRequestUnits ? own.MaxReadRequestUnits : index.MaxReadRequestUnits;
            }
        }

        return there;
    }

    /// <summary>It is sent changes.</summary>
    public static bool IsDestination(this TableReplica replica)
        => replica.Status is TableReplicaStatus.Creating or TableReplicaStatus.Active;

    /// <summary>It is sent changes, and no user has deleted it.</summary>
    public static bool Remains(this TableReplica replica) => replica.IsDestination() && !replica.IsDraining;

    /// <summary>The status that users see.</summary>
    public static TableReplicaStatus ShownStatus(this TableReplica replica)
        => replica.IsDestination() && replica.IsDraining ? TableReplicaStatus.Deleting : replica.Status;

    /// <inheritdoc cref="ShownStatus(TableReplica)"/>
    public static TableStatus ShownStatus(this TableDefinition table)
        => table.IsDraining() ? TableStatus.Deleting : table.Status;

    /// <summary>Whether this region's replica is deleted, and waits until the others have its writes.</summary>
    public static bool IsDraining(this TableDefinition table)
        => table.Global?.Own() is { IsDraining: true, Status: TableReplicaStatus.Active };

    /// <summary>Whether an operator removed the replica's region as permanently lost.</summary>
    public static bool IsLost(this TableReplica replica) => replica.RemovedBy == replica.RegionId;

    /// <summary>Whether this region's replica is incomplete, and no complete one is left to copy from.</summary>
    /// <param name="without">A region to disregard.</param>
    public static bool IsStranded(this GlobalTable global, uint without = 0)
        => global.Ownership is null && global.Own() is { Status: TableReplicaStatus.Creating }
            && !global.Others().Any(other => other.Status == TableReplicaStatus.Active && other.RegionId != without);

    /// <summary>Whether the sender of a definition was declared lost, or has an outdated membership. It must not
    /// change the table, because its operator may consider the table to be that region's own.</summary>
    internal static bool IsFromFormerMember(GlobalTable mine, GlobalTable theirs)
        => theirs.Own() is { } sender && mine.Find(sender.RegionId) is { } known
            && (sender.Version < known.Version || (sender.Version == known.Version && known.IsLost()));

    /// <summary>A time for a change of this region that is later than all that it knows of.</summary>
    internal static ulong NextVersion(GlobalTable global, DateTimeOffset now)
    {
        ulong known = global.Replicas.Select(replica => replica.Version)
            .Concat(global.Settings.Select(setting => setting.Time))
            .Concat(global.Scaling.Select(entry => entry.Time)).Append(0UL).Max();
        return Math.Max(HybridTime.Of(now), known + 1);
    }

    internal static void Add(GlobalTable global, TableReplica added)
    {
        int at = global.Replicas.Count(replica => string.CompareOrdinal(replica.Region, added.Region) < 0);
        global.Replicas.Insert(at, added);
    }

    /// <summary>Adopts what another region knows better about the members and the owner.</summary>
    internal static void MergeReplicas(GlobalTable mine, GlobalTable theirs)
    {
        if (theirs.Ownership?.Epoch > (mine.Ownership?.Epoch ?? 0))
        {
            mine.Ownership = theirs.Ownership.Clone();
        }

        foreach (TableReplica said in theirs.Replicas)
        {
            if (mine.Find(said.RegionId) is not { } known)
            {
                Add(mine, said.Clone());
            }
            else if (IsLater(said, known))
            {
                TableReplica merged = said.Clone();
                SharedSettings.CopyOverrides(known, merged); // its settings have versions of their own
                merged.DeletionProtection = known.DeletionProtection;
                mine.Replicas[mine.Replicas.IndexOf(known)] = merged;
            }
            else if (!IsLater(known, said))
            {
                Merge(known, said);
            }
        }
    }

    // Two regions may have given a third one a replica at the same time.
    private static bool IsLater(TableReplica one, TableReplica other)
        => one.Version > other.Version
            || (one.Version == other.Version && string.CompareOrdinal(one.Seed, other.Seed) > 0);

    /// <summary>Of one membership.</summary>
    private static void Merge(TableReplica mine, TableReplica theirs)
    {
        if (mine.IsDestination() && theirs.IsDestination())
        {
            // One region may complete a replica while another one deletes it.
            mine.Status = (TableReplicaStatus)Math.Max((int)mine.Status, (int)theirs.Status);
            if ((theirs.IsDraining, theirs.RemovedBy).CompareTo((mine.IsDraining, mine.RemovedBy)) > 0)
            {
                (mine.IsDraining, mine.RemovedBy) = (theirs.IsDraining, theirs.RemovedBy);
                mine.DeletedBy = theirs.DeletedBy?.Clone();
            }

            return;
        }

        mine.IsDraining = false;
        if ((theirs.Status, theirs.IsLost(), theirs.RemovedBy, theirs.DeletedVersion)
            .CompareTo((mine.Status, mine.IsLost(), mine.RemovedBy, mine.DeletedVersion)) > 0)
        {
            mine.Status = theirs.Status;
            mine.Problem = theirs.Problem;
            mine.RemovedBy = theirs.RemovedBy;
            mine.DeletedBy = theirs.DeletedBy?.Clone();
            mine.DeletedVersion = theirs.DeletedVersion;
        }
    }
}
