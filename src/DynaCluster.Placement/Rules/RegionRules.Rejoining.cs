using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>Rules for a region that was rolled back. It cannot heal by merging, because the other regions have purged
/// the tombstones of the items that it would bring back.</summary>
public static partial class RegionRules
{
    /// <summary>Stops the region's global tables, or lets the region rejoin. Idempotent.</summary>
    /// <returns>Null on success.</returns>
    public static ApiError? ChangeStanding(CatalogEdit edit, RollbackChange change, DateTimeOffset now)
    {
        ClusterDefinition cluster = edit.FindCluster()!; // it has regions
        RegionStanding standing = cluster.RegionStanding ??= new RegionStanding();
        if (standing.Era != change.Era || (change.Witness + standing.Witness).Length == 0)
        {
            return null;
        }

        if (change.Witness.Length > 0)
        {
            standing.StoppedAtMs = standing.Witness.Length > 0 ? standing.StoppedAtMs : now.ToUnixTimeMilliseconds();
            standing.Witness = change.Witness;
            standing.WitnessedEra = Math.Max(standing.WitnessedEra, change.WitnessedEra);
            edit.Define(cluster);
            return null;
        }

        if (change.Sources.Select(source => FindOwn(edit, source)).OfType<TableDefinition>()
            .FirstOrDefault(table => !change.SavedTables.Contains(table.Id)) is { } unsaved)
        {
            return ApiErrors.RejoinLacksBackup(unsaved.Name);
        }

        foreach (TableDefinition source in change.Sources)
        {
            Rejoin(edit, source, standing, now);
        }

        (standing.Era, standing.Witness) = (Math.Max(standing.Era, standing.WitnessedEra) + 1, "");
        edit.Define(cluster);
        return null;
    }

    private static TableDefinition? FindOwn(CatalogEdit edit, TableDefinition theirs)
        => edit.FindTable(theirs.Name) is { Status: not TableStatus.Deleting } table
            && theirs.Global.Id.Equals(table.Global?.Id) ? table : null;

    /// <summary>Deletes the replica, and announces a new membership. The usual merge then creates the table again.
    /// </summary>
    private static void Rejoin(CatalogEdit edit, TableDefinition source, RegionStanding standing, DateTimeOffset now)
    {
        GlobalTable global = new(source.Global) { OwnRegion = RegionId.Of(edit.Region) };
        TableReplica own = global.Own()!; // only tables that list this region are copied
        (own.Version, own.Seed) = (GlobalTables.NextVersion(global, now), source.Global.Own()!.Region);
        NoteAbsence(edit, AbsentTable(source.Name, global), TableReplicaStatus.Creating, problem: "");
        if (FindOwn(edit, source) is not { } table)
        {
            return;
        }

        standing.Rejoining.Add(new RejoiningTable
        {
            GlobalId = global.Id,
            Tags = { table.Tags },
            DeletionProtection = table.DeletionProtection,
            RecoveryPeriodDays = table.RecoveryPeriodDays,
            BackupSchedule = table.BackupSchedule,
            Policy = edit.FindAccess(AccessKind.TablePolicy, AccessRecords.NameOf(table.Id)),
        });
        TableRules.EndStream(edit, table, now);
        (table.Status, table.Global) = (TableStatus.Deleting, null);
        edit.Store(table);
    }

    /// <summary>Gives a new replica the settings of the one that it replaces, if there was one.</summary>
    private static void RestoreOwnSettings(CatalogEdit edit, TableDefinition table, DateTimeOffset now, Random random)
    {
        if (edit.FindCluster() is not { RegionStanding: { } standing } cluster
            || standing.Rejoining.FirstOrDefault(one => one.GlobalId == table.Global.Id) is not { } kept)
        {
            return;
        }

        standing.Rejoining.Remove(kept);
        edit.Define(cluster);
        table.Tags.Add(kept.Tags);
        (table.RecoveryPeriodDays, table.BackupSchedule) = (kept.RecoveryPeriodDays, kept.BackupSchedule);
        table.DeletionProtection = kept.DeletionProtection;
        edit.Store(table);
        if (kept.Policy is { } policy
            && new AccessRules(edit, now, random).RestoreResourcePolicy(table, policy) is { } e)
        {
            edit.Notices.Add(new CatalogNotice.SettingDiscarded(table.Name, "resource policy", e.Message));
        }
    }
}
