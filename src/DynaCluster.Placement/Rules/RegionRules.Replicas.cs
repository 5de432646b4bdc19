using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Placement.Rules;

/// <summary>
/// Rules for a table's replicas in other regions, as requested by UpdateTable. Other regions learn of the changes
/// through MergeTable; nothing here waits for them.
/// </summary>
public static partial class RegionRules
{
    internal static ApiError? CheckReplicas(
        CatalogEdit edit, TableDefinition table, UpdateTableChange change, DateTimeOffset now, TimeSpan seedHold)
    {
        if (change is { HasDisassociationProtection: true, DisassociationProtection: false } && !table.IsGlobal())
        {
            return ApiErrors.DisassociationWithoutReplicas(table.Name);
        }

        bool changesMembers = change.Replicas is [{ Action: ReplicaAction.Create or ReplicaAction.Delete }, ..];
        if (changesMembers && (table.IsReadOnly || change.Consistency == StrongTables.Strong))
        {
            return table.IsReadOnly ? ApiErrors.TableWithoutOwner(table.Name) : CheckConversion(edit, table, change);
        }

        if (changesMembers && table.Global?.Ownership is not null)
        {
            return CheckMembers(edit, table, change);
        }

        if (change.DeleteWitness.Length > 0)
        {
            return ApiErrors.WitnessNotFound(change.DeleteWitness);
        }

        foreach (ReplicaChange replica in change.Replicas)
        {
            bool isOwn = replica.Replica.Region == edit.Region;
            ApiError? error = replica.Action == ReplicaAction.Disassociate
                ? CheckDisassociation(table, replica.Replica.Region, isOwn, IsSeed(table, edit.Region, now, seedHold))
                : isOwn && replica.Action != ReplicaAction.Update ? ApiErrors.ReplicaIsLocal
                : replica.Action == ReplicaAction.Create ? CheckNewReplica(edit, table, replica.Replica)
                : CheckKnownReplica(table, replica, now, seedHold);
            if (error is not null)
            {
                return error;
            }
        }

        return null;
    }

    private static ApiError? CheckNewReplica(CatalogEdit edit, TableDefinition table, TableReplica asked)
    {
        List<RegionDefinition> regions = edit.ReadRegions().FindAll(static region => !region.IsStretch());
        return !regions.Exists(region => region.Name == asked.Region)
                ? ApiErrors.RegionNotSupported(asked.Region, string.Join(", ", regions.Select(region => region.Name)))
            : FindReplica(table, asked.Region) is not null ? ApiErrors.ReplicaExists(table.Name)
            : JobRules.CheckNoBulkPut(edit, table) ?? CheckWriteScaling(table) ?? CheckOverrides(table, asked);
    }

    /// <summary>Every replica consumes write units for the writes of all regions.</summary>
    private static ApiError? CheckWriteScaling(TableDefinition table) => CapacityResource.AllOf(table)
        .Where(static one => !one.IsOnDemand && one.Target(isWrite: true) is not { Policies.Count: > 0 })
        .Select(static one => one.Index is null ? ApiErrors.ReplicaOfProvisioned : ApiErrors.IndexOfReplicaNotScaled)
        .FirstOrDefault();

    private static ApiError? CheckKnownReplica(
        TableDefinition table, ReplicaChange change, DateTimeOffset now, TimeSpan seedHold)
    {
        string region = change.Replica.Region;
        return FindReplica(table, region) is null && !table.IsGlobal() ? ApiErrors.TableWithoutReplicas
            : FindReplica(table, region) is not { } replica ? ApiErrors.ReplicaNotFound(region)
            : replica.ShownStatus() == TableReplicaStatus.Deleting ? ApiErrors.ReplicaInUse
            : change.Action == ReplicaAction.Update ? CheckOverrides(table, change.Replica)
            : replica.DeletionProtection ? ApiErrors.ReplicaProtected(table.Name, region)
            : IsSeed(table, region, now, seedHold) ? ApiErrors.ReplicaSeeded
            : null;
    }

    private static ApiError? CheckOverrides(TableDefinition table, TableReplica asked)
        => table.BillingMode == BillingMode.PayPerRequest
                && (asked.HasReadCapacityUnits || asked.Indexes.Any(index => index.HasReadCapacityUnits))
                ? ApiErrors.ThroughputOnDemand()
            : table.BillingMode == BillingMode.Provisioned
                && (asked.HasMaxReadRequestUnits || asked.Indexes.Any(index => index.HasMaxReadRequestUnits))
                ? ApiErrors.CeilingProvisioned("MaxReadRequestUnits")
            : asked.Indexes.FirstOrDefault(index => CapacityResource.Find(table, index.Name) is null) is { } unknown
                ? ApiErrors.IndexMissing(table.Name, unknown.Name)
            : null;

    /// <summary>Null: the region has none, or none any more.</summary>
    private static TableReplica? FindReplica(TableDefinition table, string region) => table.Global?.Replicas
        .FirstOrDefault(replica => replica.Region == region && replica.Status != TableReplicaStatus.Removed
            && !table.Global.IsHidden(replica));

    /// <summary>Whether another replica was recently copied from the region's current one.</summary>
    internal static bool IsSeed(TableDefinition table, string region, DateTimeOffset now, TimeSpan seedHold)
        => table.Global is { Ownership: null } global && global.Replicas.Any(replica => replica.Seed == region
            && replica.Remains() && FindReplica(table, region)?.Version <= replica.Version
            && now.ToUnixTimeMilliseconds() - HybridTime.Milliseconds(replica.Version)
                < (long)seedHold.TotalMilliseconds);

    internal static bool ChangeReplicas(
        CatalogEdit edit, TableDefinition table, UpdateTableChange change, DateTimeOffset now, Random random)
    {
        if (change.Consistency == StrongTables.Strong)
        {
            Convert(edit, table, change, now, random);
            return true;
        }

        if (table.IsStrong() && change.Replicas is [{ Action: ReplicaAction.Delete }, ..]
            && !DeletesOnlyFailed(table, change))
        {
            Dissolve(edit, table, change);
            return true;
        }

        foreach (ReplicaChange replica in change.Replicas)
        {
            switch (replica.Action)
            {
                case ReplicaAction.Create:
                    CreateReplica(edit, table, replica.Replica, now, random);
                    break;
                case ReplicaAction.Update:
                    Override(table, FindReplica(table, replica.Replica.Region)!, replica.Replica); // it was checked
                    break;
                case ReplicaAction.Delete:
                    TableReplica deleted = FindReplica(table, replica.Replica.Region)!; // it was checked
                    if (!TryDrain(edit, table.Global, deleted))
                    {
                        deleted.Status = TableReplicaStatus.Deleting;
                    }

                    (deleted.RemovedBy, deleted.DeletedBy) = (table.Global.OwnRegion, replica.Requester);
                    break;
                case ReplicaAction.Disassociate:
                    table.DisassociatingSinceMs = now.ToUnixTimeMilliseconds();
                    break;
            }
        }

        return change.Replicas.Count > 0;
    }

    /// <summary>Every replica has a stream, unless the table has an owner.</summary>
    private static void EnsureStream(CatalogEdit edit, TableDefinition table, DateTimeOffset now)
    {
        if (table.Stream is null && table.Global?.Ownership is null)
        {
            CatalogCounters counters = edit.ReadCounters();
            TableRules.BeginStream(edit, table, StreamView.NewAndOldImages, counters, now);
            edit.Store(counters);
            table.Version++;
        }
    }

    private static void CreateReplica(
        CatalogEdit edit, TableDefinition table, TableReplica asked, DateTimeOffset now, Random random)
    {
        EnsureStream(edit, table, now);
        table.Global ??= NewGlobalTable(edit, random);
        ulong version = GlobalTables.NextVersion(table.Global, now);
        if (table.Global.Own() is null)
        {
            TableReplica first = AddReplica(table.Global, edit.Region, version);
            first.Status = TableReplicaStatus.Active;
            first.DeletionProtection = table.DeletionProtection;
            first.KmsKey = table.Encryption?.KmsKey ?? "";
        }

        TableReplica made = AddReplica(table.Global, asked.Region, version);
        made.Status = TableReplicaStatus.Creating;
        made.Seed = edit.Region;
        Override(table, made, asked);
        ReplicaScaling.Inherit(table, made.RegionId, now);
    }

    private static GlobalTable NewGlobalTable(CatalogEdit edit, Random random) => new()
    {
        Id = ByteString.CopyFrom(RandomIds.Guid(random).ToByteArray(bigEndian: true)),
        OwnRegion = RegionId.Of(edit.Region),
    };

    private static TableReplica AddReplica(GlobalTable global, string region, ulong version)
    {
        TableReplica added = new() { Region = region, RegionId = RegionId.Of(region), Version = version };
        if (global.Find(added.RegionId) is { } before)
        {
            global.Replicas.Remove(before);
            added.DeletedVersion = before.DeletedVersion;
        }

        GlobalTables.Add(global, added);
        return added;
    }

    /// <summary>What is not asked for stays overridden as it was; what is as in all other replicas is no
    /// override.</summary>
    internal static void Override(TableDefinition table, TableReplica replica, TableReplica asked)
    {
        TableReplica overrides = new();
        SharedSettings.CopyOverrides(asked, overrides);
        replica.MergeFrom(overrides);
        if (replica.ReadCapacityUnits == table.ReadCapacityUnits)
        {
            replica.ClearReadCapacityUnits();
        }

        if (replica.MaxReadRequestUnits == 0 || replica.MaxReadRequestUnits == table.MaxReadRequestUnits)
        {
            replica.ClearMaxReadRequestUnits();
        }

        ReplicaIndex[] indexes = [.. replica.Indexes.GroupBy(index => index.Name, MergeAll)
            .OrderBy(index => index.Name, StringComparer.Ordinal)];
        replica.Indexes.Clear();
        foreach (ReplicaIndex index in indexes)
        {
            GlobalIndexDefinition shared = SharedSettings.FindLive(table, index.Name) ?? new GlobalIndexDefinition();
            if (index.ReadCapacityUnits == shared.ReadCapacityUnits)
            {
                index.ClearReadCapacityUnits();
            }

            if (index.MaxReadRequestUnits == 0 || index.MaxReadRequestUnits == shared.MaxReadRequestUnits)
            {
                index.ClearMaxReadRequestUnits();
            }

            if (index.HasReadCapacityUnits || index.HasMaxReadRequestUnits)
            {
                replica.Indexes.Add(index);
            }
        }
    }

    private static ReplicaIndex MergeAll(string name, IEnumerable<ReplicaIndex> said)
    {
        ReplicaIndex merged = new();
        foreach (ReplicaIndex one in said)
        {
            merged.MergeFrom(one);
        }

        return merged;
    }

    /// <summary>Whoever changes a shared setting means all replicas.</summary>
    internal static void DropOverrides(TableDefinition table, UpdateTableChange change)
    {
        foreach (TableReplica replica in table.Global?.Replicas ?? [])
        {
            if (change.HasReadCapacityUnits || change.HasBillingMode)
            {
                replica.ClearReadCapacityUnits();
            }

            if (change.HasMaxReadRequestUnits || change.HasBillingMode)
            {
                replica.ClearMaxReadRequestUnits();
            }

            replica.TableClass = change.HasTableClass ? "" : replica.TableClass;
            foreach (ReplicaIndex index in replica.Indexes.ToArray())
            {
                DropOverrides(replica, index, change);
            }
        }
    }

    internal static void DropOverrides(TableReplica replica, ReplicaIndex index, UpdateTableChange change)
    {
        IndexThroughputChange? update = change.UpdateIndexes.FirstOrDefault(one => one.Name == index.Name);
        if (change.HasBillingMode || update is { HasReadCapacityUnits: true })
        {
            index.ClearReadCapacityUnits();
        }

        if (change.HasBillingMode || update is { HasMaxReadRequestUnits: true })
        {
            index.ClearMaxReadRequestUnits();
        }

        if (!index.HasReadCapacityUnits && !index.HasMaxReadRequestUnits)
        {
            replica.Indexes.Remove(index);
        }
    }
}
