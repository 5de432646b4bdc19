using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

public static partial class TableRules
{
    /// <summary>
    /// Billing mode, throughput, deletion protection, table class, global indexes, stream, replicas. All but the
    /// protection and the on-demand ceilings make the table UPDATING until the lifecycle ends it. The answer shows the
    /// throughput from before the change, as DynamoDB does while it is updating. Only strict mode limits decreases.
    /// </summary>
    /// <param name="seedHold">How long a replica that others were copied from may not be deleted.</param>
    public static Outcome<TableDefinition> UpdateTable(
        CatalogEdit edit, UpdateTableChange change, DateTimeOffset now, Random random, TimeSpan seedHold)
    {
        if (edit.FindTable(change.Name) is not { } table)
        {
            return ApiErrors.TableNotFound(change.Name);
        }

        TableStatus status = table.ShownStatus();
        if (status != TableStatus.Active || table.DisassociatingSinceMs != 0)
        {
            return IndexRules.CheckAllocation(table, change) ?? ApiErrors.TableInUse(
                change.Name, StatusWord(status == TableStatus.Active ? TableStatus.Updating : status));
        }

        ApiError? error = RegionRules.CheckOwner(table, change)
            ?? IndexRules.CheckAttributeDefinitions(table, change) ?? CheckThroughput(table.AsHere(), change)
            ?? IndexRules.CheckGlobalIndexes(table, change) ?? CheckStream(table, change)
            ?? RegionRules.CheckReplicas(edit, table, change, now, seedHold)
            ?? VectorIndexRules.CheckRegions(edit.ReadRegions(), table, change)
            ?? EncryptionRules.CheckTable(edit, table, change)
            ?? (edit.ModeOf(table) == ThroughputMode.Strict ? UnitChanges.Check(table, change, now) : null);
        if (error is not null)
        {
            return error;
        }

        TableDefinition before = table.Clone();
        RegionRules.DropOverrides(table, change);
        EncryptionRules.ChangeTable(table, change);
        bool updating = ChangeBilling(table, change, now) | ChangeThroughput(table, change, now)
            | ChangeClassAndCeilings(table, change) | IndexRules.ChangeGlobalIndexes(edit, table, change, now)
            | ChangeStream(edit, table, change, now) | RegionRules.ChangeReplicas(edit, table, change, now, random);
        if (change.HasDeletionProtection)
        {
            table.DeletionProtection = change.DeletionProtection;
            if (table.Global?.Own() is { } own)
            {
                own.DeletionProtection = change.DeletionProtection;
            }
        }

        if (change.HasDisassociationProtection)
        {
            table.AllowsDisassociation = !change.DisassociationProtection;
        }

        if (updating)
        {
            table.Status = TableStatus.Updating;
        }

        UnitChanges.KeepWarm(before, table);
        SharedSettings.Stamp(before, table, now);
        ReplicaScaling.Publish(table, now);
        RegionRules.FollowOwnership(edit, before, table);
        TellGroups(before, table);
        edit.Store(table);
        return WithUnitsOf(before, table.Clone());
    }

    private static TableDefinition WithUnitsOf(TableDefinition before, TableDefinition answer)
    {
        answer.ReadCapacityUnits = before.ReadCapacityUnits;
        answer.WriteCapacityUnits = before.WriteCapacityUnits;
        foreach (GlobalIndexDefinition index in before.GlobalIndexes)
        {
            GlobalIndexDefinition answered = answer.GlobalIndexes.First(other => other.Id == index.Id);
            answered.ReadCapacityUnits = index.ReadCapacityUnits;
            answered.WriteCapacityUnits = index.WriteCapacityUnits;
        }

        return answer;
    }

    private static ApiError? CheckThroughput(TableDefinition table, UpdateTableChange change)
    {
        BillingMode mode = change.HasBillingMode ? change.BillingMode : table.BillingMode;
        bool anyUnits = change.HasReadCapacityUnits || change.HasWriteCapacityUnits;
        if (mode == BillingMode.PayPerRequest)
        {
            return anyUnits ? ApiErrors.ThroughputOnDemand() : null;
        }

        if (change.MaxReadRequestUnits + change.MaxWriteRequestUnits > 0)
        {
            return ApiErrors.CeilingProvisioned(
                change.MaxReadRequestUnits > 0 ? "MaxReadRequestUnits" : "MaxWriteRequestUnits");
        }

        if (table.BillingMode == BillingMode.PayPerRequest && !anyUnits)
        {
            return ApiErrors.ThroughputMissing();
        }

        bool same = table.BillingMode == mode && anyUnits
            && change.ReadCapacityUnits == table.ReadCapacityUnits
            && change.WriteCapacityUnits == table.WriteCapacityUnits;
        return same ? ApiErrors.ThroughputUnchanged(table.ReadCapacityUnits, table.WriteCapacityUnits) : null;
    }

    private static bool ChangeBilling(TableDefinition table, UpdateTableChange change, DateTimeOffset now)
    {
        if (!change.HasBillingMode)
        {
            return false;
        }

        if (change.BillingMode == BillingMode.PayPerRequest && table.BillingMode != BillingMode.PayPerRequest)
        {
            table.ReadCapacityUnits = 0;
            table.WriteCapacityUnits = 0;
            table.PayPerRequestSinceMs = now.ToUnixTimeMilliseconds();
            UnitChanges.CountSwitchToOnDemand(table, now);
        }
        else if (change.BillingMode == BillingMode.Provisioned)
        {
            table.MaxReadRequestUnits = 0;
            table.MaxWriteRequestUnits = 0;
        }

        IndexRules.ChangeIndexBilling(table, change.BillingMode);
        table.BillingMode = change.BillingMode;
        return true;
    }

    private static bool ChangeThroughput(TableDefinition table, UpdateTableChange change, DateTimeOffset now)
    {
        if (!change.HasReadCapacityUnits && !change.HasWriteCapacityUnits)
        {
            return false;
        }

        long read = change.HasReadCapacityUnits ? change.ReadCapacityUnits : table.ReadCapacityUnits;
        long write = change.HasWriteCapacityUnits ? change.WriteCapacityUnits : table.WriteCapacityUnits;
        UnitChanges.Set(new CapacityResource(table), read, write, now);
        return true;
    }

    private static bool ChangeClassAndCeilings(TableDefinition table, UpdateTableChange change)
    {
        if (change.HasTableClass)
        {
            table.TableClass = change.TableClass;
        }

        if (change.HasMaxReadRequestUnits)
        {
            table.MaxReadRequestUnits = change.MaxReadRequestUnits;
        }

        if (change.HasMaxWriteRequestUnits)
        {
            table.MaxWriteRequestUnits = change.MaxWriteRequestUnits;
        }

        if (change.HasWarmReadUnits)
        {
            table.WarmReadUnits = change.WarmReadUnits;
        }

        if (change.HasWarmWriteUnits)
        {
            table.WarmWriteUnits = change.WarmWriteUnits;
        }

        return change.HasTableClass || change.HasWarmReadUnits || change.HasWarmWriteUnits;
    }
}
