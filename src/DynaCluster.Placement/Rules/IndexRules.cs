using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>
/// Rules for GSIs and vector indexes. An index added by UpdateTable is CREATING while the groups receive the new
/// schema (the table is UPDATING), then backfills, then becomes ACTIVE. A deleted index is DELETING until its entries
/// are gone. Only one index is created or deleted at a time.
/// </summary>
public static class IndexRules
{
    /// <summary>Ends the backfill of an index: it is ACTIVE. Idempotent.</summary>
    /// <param name="asked">The table as it was known.</param>
    public static void SettleIndex(CatalogEdit edit, TableDefinition asked, uint index)
    {
        if (FindIndex(edit, asked, index) is ({ } table, { Status: IndexStatus.Creating, Backfilling: true } settled))
        {
            settled.Status = IndexStatus.Active;
            settled.Backfilling = false;
            edit.Store(table);
        }
    }

    /// <summary>Notes how many items the groups have looked at for an index that is being filled.</summary>
    public static void NoteBackfill(CatalogEdit edit, TableDefinition asked, uint index, long items)
    {
        if (FindIndex(edit, asked, index) is ({ } table, { Backfilling: true } filled)
            && items > filled.BackfilledItems)
        {
            filled.BackfilledItems = items;
            edit.Store(table);
        }
    }

    /// <summary>Takes an index out of its table's definition when its entries are gone. Groups have no schema with it
    /// since it is DELETING, so the version stays. Idempotent.</summary>
    /// <param name="asked">The table as it was known.</param>
    public static void RemoveIndex(CatalogEdit edit, TableDefinition asked, uint index)
    {
        if (FindIndex(edit, asked, index) is ({ } table, { Status: IndexStatus.Deleting } removed))
        {
            table.GlobalIndexes.Remove(removed);
            ScalingActivities.Remove(edit, new CapacityResource(table, removed));
            edit.Store(table);
        }
    }

    // Others of the request count for nothing: attributes that are defined keep their type.
    internal static ApiError? CheckAttributeDefinitions(TableDefinition table, UpdateTableChange change)
    {
        if (change.CreateIndex is not { } index)
        {
            return null;
        }

        string[] used = [.. index.DefinedAttributes.Select(key => key.Name)];
        foreach (KeyAttribute asked in change.AttributeDefinitions)
        {
            if (used.Contains(asked.Name) && FindKey(table, asked.Name) is { } key && key.Type != asked.Type)
            {
                return ApiErrors.AttributeDefinitionDiffers(asked.Name);
            }
        }

        return null;
    }

    private static KeyAttribute? FindKey(TableDefinition table, string name)
        => table.PartitionKey.Name == name ? table.PartitionKey
            : table.SortKey?.Name == name ? table.SortKey
            : table.LocalIndexes.Select(index => index.SortKey)
                .Concat(table.GlobalIndexes.SelectMany(index => index.DefinedAttributes))
                .FirstOrDefault(key => key.Name == name);

    private static (TableDefinition Table, GlobalIndexDefinition Index)? FindIndex(
        CatalogEdit edit, TableDefinition asked, uint index)
        => edit.FindTable(asked.Name) is { } table && table.Id == asked.Id
            && table.GlobalIndexes.FirstOrDefault(one => one.Id == index) is { } found
                ? (table, found)
                : null;

    private static GlobalIndexDefinition? FindIndex(TableDefinition table, string name)
        => table.GlobalIndexes.FirstOrDefault(index => index.Name == name);

    /// <summary>An action on one kind of index does not find the other kind.</summary>
    private static GlobalIndexDefinition? FindIndex(TableDefinition table, string name, bool isVector)
        => FindIndex(table, name) is { } index && index.Vector is not null == isVector ? index : null;

    private static bool HasLocalIndex(TableDefinition table, string name)
        => table.LocalIndexes.Any(index => index.Name == name);

    internal static void AssignId(GlobalIndexDefinition index, CatalogCounters counters)
    {
        index.Id = checked(GlobalIndexSchema.FirstId + ++counters.LastGlobalIndex);
    }

    internal static void Advance(GlobalIndexDefinition index)
    {
        if (index is { Status: IndexStatus.Creating, Backfill: true })
        {
            index.Backfilling = true;
        }
        else if (index.Status != IndexStatus.Deleting)
        {
            index.Status = IndexStatus.Active;
        }
    }

    /// <summary>The errors of a table that is UPDATING because an index is being added.</summary>
    internal static ApiError? CheckAllocation(TableDefinition table, UpdateTableChange change)
        => change.HasDeleteIndex && FindIndex(table, change.DeleteIndex, change.DeletesVectorIndex)
            is { Status: IndexStatus.Creating, Backfilling: false }
            ? ApiErrors.IndexInAllocation(table.Name, change.DeleteIndex)
            : change.CreateIndex is { } added && table.Status == TableStatus.Updating
                && table.GlobalIndexes.Any(busy => IsOnline(busy) && (busy.Vector ?? added.Vector) is not null)
            ? ApiErrors.OneIndexAtOnce
            : null;

    internal static ApiError? CheckGlobalIndexes(TableDefinition table, UpdateTableChange change)
        => VectorIndexRules.CheckBilling(table, change) ?? CheckCreatedIndex(table, change)
            ?? CheckDeletedIndex(table, change)
            ?? CheckUpdatedIndexes(table, change) ?? CheckBillingOfIndexes(table, change);

    private static ApiError? CheckCreatedIndex(TableDefinition table, UpdateTableChange change)
    {
        if (change.CreateIndex is not { } index)
        {
            return null;
        }

        if (FindIndex(table, index.Name) is not null || HasLocalIndex(table, index.Name))
        {
            return ApiErrors.IndexAlreadyExists;
        }

        if (change.HasDeleteIndex || table.GlobalIndexes.Any(IsOnline))
        {
            return ApiErrors.OneIndexAtOnce;
        }

        if (index.Vector is null && table.Gsis.Count() >= Limits.GlobalIndexesMax)
        {
            return ApiErrors.GlobalIndexLimit;
        }

        TableDefinition billed = new(table) { BillingMode = ModeOf(table, change) };
        if (VectorIndexRules.CheckAdded(billed, index, table.GlobalIndexes) is { } conflict)
        {
            return conflict;
        }

        int projected = index.NonKeyAttributes.Count + table.LocalIndexes.Sum(own => own.NonKeyAttributes.Count)
            + table.GlobalIndexes.Sum(own => own.NonKeyAttributes.Count);
        if (projected > Limits.ProjectedAttributesMax)
        {
            return ApiErrors.TooManyProjectedAttributes;
        }

        return CheckKeyTypes(change) ?? CheckCreatedThroughput(table, change);
    }

    /// <summary>The request has to define all of them, also those that the table knows.</summary>
    private static ApiError? CheckKeyTypes(UpdateTableChange change)
    {
        List<KeyAttribute> keys = [.. change.CreateIndex.PartitionKey.Concat(change.CreateIndex.SortKey)];
        if (keys.TrueForAll(key => change.AttributeDefinitions.Any(defined => defined.Name == key.Name)))
        {
            return null;
        }

        return ApiErrors.KeysNotDefined(
            keys.Select(static key => key.Name), change.AttributeDefinitions.Select(static key => key.Name));
    }

    private static ApiError? CheckCreatedThroughput(TableDefinition table, UpdateTableChange change)
    {
        GlobalIndexDefinition index = change.CreateIndex;
        if (ModeOf(table, change) == BillingMode.PayPerRequest)
        {
            return index.ReadCapacityUnits + index.WriteCapacityUnits > 0
                ? ApiErrors.IndexUnitsOnDemand(index.Name)
                : null;
        }

        if (index.ReadCapacityUnits == 0)
        {
            return ApiErrors.IndexThroughputMissing(index.Name);
        }

        return index.MaxReadRequestUnits + index.MaxWriteRequestUnits > 0
            ? ApiErrors.IndexCeilingProvisioned(
                index.MaxReadRequestUnits > 0 ? "MaxReadRequestUnits" : "MaxWriteRequestUnits", index.Name)
            : null;
    }

    private static ApiError? CheckDeletedIndex(TableDefinition table, UpdateTableChange change)
    {
        if (!change.HasDeleteIndex)
        {
            return null;
        }

        string name = change.DeleteIndex;
        return FindIndex(table, name, change.DeletesVectorIndex) switch
        {
            null when HasLocalIndex(table, name) && !change.DeletesVectorIndex
                => ApiErrors.IndexNotGlobal("delete", name),
            null => ApiErrors.IndexMissing(table.Name, name),
            { Status: IndexStatus.Creating, Backfilling: false } => ApiErrors.IndexInAllocation(table.Name, name),
            { Status: IndexStatus.Deleting or IndexStatus.Updating } busy
                => ApiErrors.IndexInUse(table.Name, name, StatusWord(busy.Status)),
            { } own => table.GlobalIndexes.Any(index => index.Id != own.Id && IsOnline(index))
                ? ApiErrors.OneIndexAtOnce
                : null,
        };
    }

    private static ApiError? CheckUpdatedIndexes(TableDefinition table, UpdateTableChange change)
    {
        foreach (IndexThroughputChange update in change.UpdateIndexes)
        {
            ApiError? error = FindIndex(table, update.Name, isVector: false) switch
            {
                null when HasLocalIndex(table, update.Name) => ApiErrors.IndexNotGlobal("update", update.Name),
                null => ApiErrors.IndexMissing(table.Name, update.Name),
                { Status: IndexStatus.Active } index => CheckUpdatedIndex(table, change, index, update),
                { } busy => ApiErrors.IndexInUse(table.Name, update.Name, StatusWord(busy.Status)),
            };
            if (error is not null)
            {
                return error;
            }
        }

        return null;
    }

    private static ApiError? CheckUpdatedIndex(
        TableDefinition table, UpdateTableChange change, GlobalIndexDefinition index, IndexThroughputChange update)
    {
        bool anyUnits = update.HasReadCapacityUnits || update.HasWriteCapacityUnits;
        if (ModeOf(table, change) == BillingMode.PayPerRequest)
        {
            return anyUnits ? ApiErrors.IndexUnitsOnDemand(update.Name) : null;
        }

        if (update.HasMaxReadRequestUnits || update.HasMaxWriteRequestUnits)
        {
            return ApiErrors.IndexCeilingProvisioned(
                update.HasMaxReadRequestUnits ? "MaxReadRequestUnits" : "MaxWriteRequestUnits", update.Name);
        }

        bool same = anyUnits && update.ReadCapacityUnits == index.ReadCapacityUnits
            && update.WriteCapacityUnits == index.WriteCapacityUnits;
        return same
            ? ApiErrors.IndexThroughputUnchanged(index.Name, index.ReadCapacityUnits, index.WriteCapacityUnits)
            : null;
    }

    // A change of the billing mode concerns all indexes: none may be on its way, and each needs its units.
    private static ApiError? CheckBillingOfIndexes(TableDefinition table, UpdateTableChange change)
    {
        if (ModeOf(table, change) == table.BillingMode)
        {
            return null;
        }

        if (table.GlobalIndexes.FirstOrDefault(IsOnline) is { } busy)
        {
            return ApiErrors.ThroughputBlocked(table.Name, StatusWord(busy.Status), busy.Name);
        }

        if (change.BillingMode == BillingMode.PayPerRequest)
        {
            return null;
        }

        string missing = string.Join(",", table.GlobalIndexes
            .Where(index => !change.UpdateIndexes.Any(update => update.Name == index.Name
                && update is { HasReadCapacityUnits: true, HasWriteCapacityUnits: true }))
            .Select(index => index.Name));
        return missing.Length == 0 ? null : ApiErrors.IndexThroughputMissing(missing);
    }

    internal static bool ChangeGlobalIndexes(
        CatalogEdit edit, TableDefinition table, UpdateTableChange change, DateTimeOffset now)
    {
        foreach (IndexThroughputChange update in change.UpdateIndexes)
        {
            UpdateIndex(table, table.GlobalIndexes.First(index => index.Name == update.Name), update, now);
        }

        if (change.HasDeleteIndex)
        {
            GlobalIndexDefinition deleted = table.GlobalIndexes.First(index => index.Name == change.DeleteIndex);
            deleted.Status = IndexStatus.Deleting;
            deleted.Backfilling = false;
            table.Version++;
        }

        if (change.CreateIndex is not null)
        {
            GlobalIndexDefinition index = change.CreateIndex.Clone();
            foreach (KeyAttribute key in index.PartitionKey.Concat(index.SortKey))
            {
                key.Type = change.AttributeDefinitions.First(own => own.Name == key.Name).Type; // it has all: checked
            }

            if (index.Vector is not null)
            {
                index.AddedAtMs = now.ToUnixTimeMilliseconds();
                index.PartitionKey.Add(index.Vector.HasHashPosition ? [] : [table.PartitionKey.Clone()]);
            }

            AddIndex(edit, table, index);
        }

        return change.HasDeleteIndex || change.CreateIndex is not null || change.UpdateIndexes.Count > 0;
    }

    /// <summary>Gives a table that is there already one more index.</summary>
    internal static void AddIndex(CatalogEdit edit, TableDefinition table, GlobalIndexDefinition index)
    {
        CatalogCounters counters = edit.ReadCounters();
        AssignId(index, counters);
        index.Status = IndexStatus.Creating;
        index.Backfill = true;
        index.SinceVersion = ++table.Version;
        table.GlobalIndexes.Add(index);
        edit.Store(counters);
    }

    private static void UpdateIndex(
        TableDefinition table, GlobalIndexDefinition index, IndexThroughputChange update, DateTimeOffset now)
    {
        index.Status = IndexStatus.Updating;
        index.MaxReadRequestUnits =
            update.HasMaxReadRequestUnits ? update.MaxReadRequestUnits : index.MaxReadRequestUnits;
        index.MaxWriteRequestUnits =
            update.HasMaxWriteRequestUnits ? update.MaxWriteRequestUnits : index.MaxWriteRequestUnits;
        index.WarmReadUnits = update.HasWarmReadUnits ? update.WarmReadUnits : index.WarmReadUnits;
        index.WarmWriteUnits = update.HasWarmWriteUnits ? update.WarmWriteUnits : index.WarmWriteUnits;
        long read = update.HasReadCapacityUnits ? update.ReadCapacityUnits : index.ReadCapacityUnits;
        long write = update.HasWriteCapacityUnits ? update.WriteCapacityUnits : index.WriteCapacityUnits;
        UnitChanges.Set(new CapacityResource(table, index), read, write, now);
    }

    // What belongs to the other mode goes.
    internal static void ChangeIndexBilling(TableDefinition table, BillingMode mode)
    {
        if (mode == table.BillingMode)
        {
            return;
        }

        foreach (GlobalIndexDefinition index in table.GlobalIndexes)
        {
            index.ReadCapacityUnits = 0;
            index.WriteCapacityUnits = 0;
            index.MaxReadRequestUnits = 0;
            index.MaxWriteRequestUnits = 0;
        }
    }

    private static BillingMode ModeOf(TableDefinition table, UpdateTableChange change)
        => change.HasBillingMode ? change.BillingMode : table.BillingMode;

    /// <summary>It is being made or deleted while the table is used.</summary>
    private static bool IsOnline(GlobalIndexDefinition index)
        => index.Status is IndexStatus.Creating or IndexStatus.Deleting;

    private static string StatusWord(IndexStatus status) => status switch
    {
        IndexStatus.Creating => "created",
        IndexStatus.Updating => "updated",
        IndexStatus.Deleting => "deleted",
        _ => throw new InvariantBrokenException("an active index is not in use by a change"),
    };
}
