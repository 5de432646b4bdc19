using DynaCluster.Client.Admin;
using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>The option --incremental of dyna backup schedule and dyna backup defaults.</summary>
internal static class IncrementalSchedules
{
    public const string Description =
        "Let most backups store only what differs from an earlier full one. It needs point-in-time recovery.";

    /// <summary>Keeps a schedule from being called incremental if its backups would be full ones.</summary>
    /// <param name="days">The recovery period; 0 without point-in-time recovery.</param>
    /// <param name="isRequested">If false, the setting is only carried over, and a problem is a warning.</param>
    public static void Check(CliContext context, BackupSchedule? schedule, int days, bool isRequested)
    {
        if (schedule is not { IsIncremental: true } || FindProblem(schedule, days) is not { } problem)
        {
            return;
        }

        context.Errors.WriteLine(isRequested ? throw new CliException(problem) : $"Warning: {problem}");
    }

    public static BackupSchedule? Find(ArchiveStatusResponse status, string table)
        => status.Tables.FirstOrDefault(one => one.TableName == table)?.Schedule;

    /// <summary>Call it before a schedule of full backups is set.</summary>
    public static async Task WarnIfDroppedAsync(
        CliContext context, AdminClient admin, string table, CancellationToken token)
    {
        try
        {
            if (Find(await admin.ArchiveStatusAsync(token), table) is { IsIncremental: true })
            {
                context.Errors.WriteLine("Warning: the schedule was incremental. To keep that, add --incremental.");
            }
        }
        catch (AdminException)
        {
            // Setting a schedule needs no permission to read the status.
        }
    }

    private static string? FindProblem(BackupSchedule schedule, int days)
    {
        // A schedule that keeps several backups continues the one before the last.
        (int intervals, string span) = schedule.Keep > 1 ? (2, "two intervals") : (1, "the interval");
        TimeSpan reach = intervals * TimeSpan.FromMilliseconds(schedule.IntervalMs);
        return days == 0
            ? "Incremental backups need a table with point-in-time recovery. Run `dyna backup protect` first."
            : reach >= Limits.FullBackupAgeMax || reach >= TimeSpan.FromDays(days)
                ? $"Backups can be incremental only if the recovery period and {Limits.FullBackupAgeMax.TotalDays} "
                    + $"days are both longer than {span}. Choose a shorter interval or a longer period."
            : null;
    }
}
