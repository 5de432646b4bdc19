using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>
/// Rules for the life cycle of a table. Like all rules, each evaluates one change as a pure function of the current
/// state, the time and a source of randomness, using DynamoDB's states and errors. Each returns the table as of that
/// change.
/// </summary>
public static partial class TableRules
{
    /// <summary>The table begins as CREATING with an id that was never used before.</summary>
    public static Outcome<TableDefinition> CreateTable(
        CatalogEdit edit, CreateTableChange change, DateTimeOffset now, Random random)
    {
        if (edit.FindTable(change.Draft.Name) is { } existing)
        {
            return existing is { Status: TableStatus.Creating, ImportJob: 0, Restore: null, Global: null }
                && change.Draft.Global is null
                ? ApiErrors.TableInUse(existing.Name, StatusWord(existing.Status))
                : ApiErrors.TableAlreadyExists(existing.Name);
        }

        if (change.Draft.Encryption is not null && EncryptionRules.Require(edit) is { } unencrypted)
        {
            return unencrypted;
        }

        CatalogCounters counters = edit.ReadCounters();
        if (counters.Tables >= Limits.TablesMax)
        {
            return ApiErrors.TooManyTables();
        }

        counters.LastTableId++;
        counters.Tables++;
        TableDefinition table = change.Draft.Clone();
        table.Id = counters.LastTableId;
        table.Version = 1;
        table.Account = edit.Account;
        table.TableUuid = RandomIds.Uuid(random);
        table.Status = TableStatus.Creating;
        table.CreatedAtMs = now.ToUnixTimeMilliseconds();
        if (table.BillingMode == BillingMode.PayPerRequest)
        {
            table.PayPerRequestSinceMs = table.CreatedAtMs;
        }

        uint index = 0;
        foreach (LocalIndexDefinition local in table.LocalIndexes)
        {
            local.Id = ++index;
        }

        foreach (GlobalIndexDefinition global in table.GlobalIndexes)
        {
            IndexRules.AssignId(global, counters);
            global.Status = IndexStatus.Creating;
        }

        (table.StreamRetention, table.IsChangingStreams) = (null, false); // a backup's definition may have them
        FollowRetentionTag(table, now);
        ConsistentIndexRules.Create(table);
        if (table.Stream is { } stream)
        {
            BeginStream(edit, table, stream.View, counters, now);
        }

        JobRules.ProtectNewTable(edit, table, now, random);
        edit.Store(table);
        edit.Store(counters);
        return change.ResourcePolicy.Length > 0
            && new AccessRules(edit, now, random).AddResourcePolicy(table, change.ResourcePolicy) is { } invalid
            ? invalid
            : table;
    }

    /// <summary>Rejects a change if its table was replaced or created since the request was authorized. The router
    /// then refreshes its catalog and authorizes the request again.</summary>
    public static ApiError? CheckGuard(CatalogEdit edit, TableGuard? guard)
        => guard is not null && edit.FindTable(guard.Name) is { } table && table.Id != guard.Id
            ? ApiErrors.TableNotFound(guard.Name)
            : null;

    /// <summary>The table becomes DELETING; asked again while it is, nothing changes and the answer is the
    /// same.</summary>
    /// <param name="seedHold">How long a replica that others were copied from may not be deleted.</param>
    public static Outcome<TableDefinition> DeleteTable(
        CatalogEdit edit, DeleteTableChange change, DateTimeOffset now, TimeSpan seedHold)
    {
        if (edit.FindTable(change.Name) is not { } table)
        {
            return ApiErrors.TableNotFound(change.Name);
        }

        switch (table.ShownStatus())
        {
            case TableStatus.Deleting:
                return table;
            case TableStatus.Creating when table.ImportJob != 0:
                return CancelImport(edit, table, now);
            case TableStatus.Creating when table.Global is { } global
                && (global.IsStranded() || global.IsOwnerless(edit.ReadRegions())):
                break; // it would never become ACTIVE
            case TableStatus.Updating when table.GlobalIndexes.Any(static one => one.Status != IndexStatus.Active):
                return ApiErrors.IndexesInUse;
            case TableStatus.Active when table.DisassociatingSinceMs != 0:
                return ApiErrors.TableInUse(change.Name, StatusWord(TableStatus.Updating));
            case TableStatus.Creating or TableStatus.Updating:
                return ApiErrors.TableInUse(change.Name, StatusWord(table.Status));
        }

        if ((table.DeletionProtection ? ApiErrors.TableProtected() : RegionRules.CheckOwnedDeletion(edit, table))
            is { } error)
        {
            return error;
        }

        if (table.GlobalIndexes.Any(index => index.Status != IndexStatus.Active))
        {
            return ApiErrors.IndexesInUse;
        }

        if (edit.ReadRecovery().OpenJobs.Where(static id => id.Kind == JobKind.Backup).Select(edit.FindJob)
            .Any(job => job is { IsActive: true } and not { Backup.IsScheduled: true, Delay.Length: > 0 }
                && job.Table.Id == table.Id))
        {
            // A scheduled backup that is stuck must not keep a user from freeing disk space.
            return ApiErrors.TableBeingBackedUp(table.Name);
        }

        if (RegionRules.IsSeed(table, edit.Region, now, seedHold))
        {
            return ApiErrors.ReplicaSeeded;
        }

        return table.Global?.Own() is { } own ? DeleteReplica(edit, table, own, now) : Drop(edit, table, now);
    }

    /// <summary>Lets the groups drop the table, after its system backup if it has point-in-time recovery.</summary>
    internal static void BeginDrop(CatalogEdit edit, TableDefinition table, DateTimeOffset now)
    {
        // A group that lacks the newest version must not take this definition for it, and write without the stream.
        table.Version += table.Stream is not null && TableFacts.IsSchemaUnfinished(table) ? 1u : 0u;
        EndStream(edit, table, now);
        table.Status = TableStatus.Deleting;
    }

    private static TableDefinition Drop(CatalogEdit edit, TableDefinition table, DateTimeOffset now)
    {
        BeginDrop(edit, table, now);
        edit.Store(table);
        return table;
    }

    private static Outcome<TableDefinition> DeleteReplica(
        CatalogEdit edit, TableDefinition table, TableReplica own, DateTimeOffset now)
    {
        TableReplica[] remaining = [.. table.Global.Others().Where(GlobalTables.Remains)];
        if (own.Status == TableReplicaStatus.Active && remaining is [var incomplete, ..]
            && !remaining.Any(static other => other.Status == TableReplicaStatus.Active))
        {
            return ApiErrors.OnlyCompleteReplica(table.Name, incomplete.Region);
        }

        TableDefinition before = table.Clone();
        if (own.Status != TableReplicaStatus.Active || !RegionRules.TryDrain(edit, table.Global, own))
        {
            own.Status = TableReplicaStatus.Deleting;
            return Drop(edit, table, now);
        }

        TellGroups(before, table);
        edit.Store(table);
        return table;
    }

    /// <summary>Ends CREATING or UPDATING, of the table and of its parts, when every group has applied this version of
    /// the table's schema. A replica that others still copy to stays CREATING. Idempotent.</summary>
    public static void Activate(CatalogEdit edit, TableDefinition asked)
    {
        if (edit.FindTable(asked.Name) is not { Status: not TableStatus.Deleting } table
            || table.Id != asked.Id || table.Version != asked.Version)
        {
            return;
        }

        bool settled = SettleTimeToLive(table) | KinesisRules.Settle(table) || table.Recording is { IsSettled: false }
            || table.IsChangingStreams || table.ConsistentIndexes is { AwaitsSchema: true };
        table.IsChangingStreams = false;
        table.Recording?.IsSettled = true;
        if (settled || table.Status != TableStatus.Active)
        {
            table.AppliedVersion = table.Version;
            table.Status = TableFacts.IsAwaitingCopy(table) ? TableStatus.Creating : TableStatus.Active;
            table.ImportJob = table.Status == TableStatus.Active ? 0 : table.ImportJob;
            table.Restore = table.Status == TableStatus.Active ? null : table.Restore;
            foreach (GlobalIndexDefinition index in table.GlobalIndexes)
            {
                IndexRules.Advance(index);
            }

            ConsistentIndexRules.Advance(table);
            ConsistentIndexRules.FollowTag(table); // the tag may have changed while the table was being created
            edit.Store(table);
            SettleStream(edit, table);
        }
    }

    /// <summary>Ends DELETING when every group has dropped the table. Idempotent.</summary>
    public static void Remove(CatalogEdit edit, TableDefinition asked)
    {
        if (edit.FindTable(asked.Name) is { Status: TableStatus.Deleting } table && table.Id == asked.Id)
        {
            CatalogCounters counters = edit.ReadCounters();
            counters.Tables--;
            edit.Remove(table);
            edit.Store(counters);
            AccessRules.RetainRules(edit, table);
            AccessRules.RemoveResourcePolicy(edit, AccessKind.TablePolicy, table.Id);
            foreach (GlobalIndexDefinition? index in table.GlobalIndexes.Prepend(null))
            {
                ScalingActivities.Remove(edit, new CapacityResource(table, index));
            }

            SettleStream(edit, table);
            RegionRules.NoteRemoval(edit, table);
        }
    }

    /// <summary>A change that groups must know is told to them by the lifecycle.</summary>
    internal static void TellGroups(TableDefinition before, TableDefinition table)
    {
        SettingConfirmations.Follow(before, table);
        if (!TableSchemas.HaveSameReplication(before, table))
        {
            table.Version++;
        }

        if (table.Version != before.Version && table.Status == TableStatus.Active)
        {
            table.Status = TableStatus.Updating;
        }
    }

    private static string StatusWord(TableStatus status) => status switch
    {
        TableStatus.Creating => "created",
        TableStatus.Updating => "updated",
        TableStatus.Deleting => "deleted",
        _ => throw new InvariantBrokenException("an active table is not in use by a change"),
    };
}
