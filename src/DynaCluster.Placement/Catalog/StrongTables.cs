using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>Queries about global tables that have an owner.</summary>
public static class StrongTables
{
    /// <summary>The value of MultiRegionConsistency.</summary>
    public const string Strong = "STRONG";

    /// <summary>Whether the stretch cluster owns the table, or is about to.</summary>
    public static bool IsStrong(this TableDefinition table) => table.Global?.Ownership is { } ownership
        && (ownership.Owner == ownership.Stretch || ownership.Successor == ownership.Stretch);

    public static bool IsOwner(this GlobalTable global) => global.Ownership?.Owner == global.OwnRegion;

    public static bool IsMirror(this GlobalTable global) => global.Ownership is not null && !global.IsOwner();

    /// <summary>Whether the member is the stretch cluster, which clients do not see.</summary>
    public static bool IsHidden(this GlobalTable global, TableReplica member)
        => member.RegionId == global.Ownership?.Stretch;

    /// <summary>Like <see cref="GlobalTables.Others"/>, without the stretch cluster.</summary>
    public static IEnumerable<TableReplica> VisibleOthers(this GlobalTable global)
        => global.Others().Where(member => !global.IsHidden(member));

    /// <summary>The replicas that clients see, including this region's.</summary>
    public static IEnumerable<TableReplica> Visible(this GlobalTable global)
        => global.Replicas.Where(member => member.Status != TableReplicaStatus.Removed && !global.IsHidden(member));

    /// <summary>Whether the member will be deleted when the handover in progress ends.</summary>
    public static bool IsDeparting(this GlobalTable global, TableReplica member)
        => global.Ownership is { Successor: not 0 } ownership && ownership.Successor != ownership.Stretch
            && member.RegionId != ownership.Successor;

    /// <summary>
    /// Whether this is a mirror whose owner has left the table, or has been removed from this region. An owner that
    /// another member has deleted has handed the table over to it, although this mirror has not heard that yet.
    /// </summary>
    public static bool IsOwnerless(this GlobalTable global, IEnumerable<RegionDefinition> connected)
        => global.IsMirror() && (global.Find(global.Ownership.Owner) is not { } owner
            || !(owner.IsDestination() || global.Find(owner.RemovedBy)?.IsDestination() == true)
            || connected.All(region => region.Id != owner.RegionId));

    /// <summary>Whether a change of a mirror must be made in its owner's catalog (hazard G9).</summary>
    public static bool IsForOwner(this UpdateTableChange change)
        => change.Replicas.Any(static one => one.Action is ReplicaAction.Create or ReplicaAction.Delete)
            || change.HasBillingMode || change.HasReadCapacityUnits || change.HasWriteCapacityUnits
            || change.HasMaxReadRequestUnits || change.HasMaxWriteRequestUnits || change.HasTableClass
            || change.CreateIndex is not null || change.HasDeleteIndex || change.UpdateIndexes.Any(static index
                => index.HasReadCapacityUnits || index.HasWriteCapacityUnits || index.HasMaxReadRequestUnits
                    || index.HasMaxWriteRequestUnits);

    /// <summary>Whether a change has a part that only the catalog of the requesting region can apply.</summary>
    public static bool IsForRegion(this UpdateTableChange change)
        => change.HasDeletionProtection || change.HasDisassociationProtection || change.Stream is not null
            || change.HasEncrypted || change.HasWarmReadUnits || change.HasWarmWriteUnits
            || change.UpdateIndexes.Any(static index => index.HasWarmReadUnits || index.HasWarmWriteUnits);
}
