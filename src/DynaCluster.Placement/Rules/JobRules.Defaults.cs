using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>The rules of default protection.</summary>
public sealed partial class JobRules
{
    /// <summary>Gives a table that is about to be stored for the first time the cluster's default protection. If the
    /// table is loaded or copied first, or the archive cannot be used, its recovery window starts later.</summary>
    internal static void ProtectNewTable(CatalogEdit edit, TableDefinition table, DateTimeOffset now, Random random)
    {
        if (edit.FindCluster()?.DefaultProtection is not { } defaults || table.Name == SystemTables.AttributeLists)
        {
            return;
        }

        // The base copy protects the table until then, and a table cannot be deleted during a backup.
        long firstAtMs = table.CreatedAtMs + defaults.Schedule.IntervalMs;
        table.BackupSchedule = new BackupSchedule(defaults.Schedule) { FirstAtMs = firstAtMs };
        table.RecoveryPeriodDays = defaults.RecoveryPeriodDays;
        if (table is { Loading: false, Global: null } && new JobRules(edit, now, random).TryBindArchive())
        {
            table.RecoveryWindow = new RecoveryWindow();
            table.Recording = new TableRecording { Generation = 1, IsActive = true };
        }
    }

    private bool TryBindArchive()
    {
        bool isUsable = UseArchive() is null;
        Save();
        return isUsable;
    }

    private Outcome<JobResponse> SetDefaultProtection(DefaultProtection wanted)
    {
        ClusterDefinition cluster = new(edit.FindCluster()) { DefaultProtection = null };
        if (wanted is not { RecoveryPeriodDays: 0, Schedule: null })
        {
            ApiError? error = cluster.IsStretch() ? ApiErrors.DefaultProtectionOfStretch
                : wanted.RecoveryPeriodDays is < 1 or > Limits.RecoveryPeriodDaysMax ? ApiErrors.RecoveryPeriodInvalid
                : wanted.Schedule?.IntervalMs > Limits.BackupIntervalMax.TotalMilliseconds ? ApiErrors.ScheduleInvalid
                : CheckSchedule(wanted.Schedule) ?? UseArchive();
            if (error is not null)
            {
                return error;
            }

            cluster.DefaultProtection = new(wanted) { Schedule = new(wanted.Schedule) { LastAtMs = 0, FirstAtMs = 0 } };
        }

        edit.Define(cluster);
        return new JobResponse();
    }
}
