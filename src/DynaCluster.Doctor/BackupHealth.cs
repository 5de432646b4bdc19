using DynaCluster.Protocol;

namespace DynaCluster.Doctor;

/// <summary>The verdict of dyna backup status --check.</summary>
public static class BackupHealth
{
    public const int Unhealthy = 3;

    /// <param name="jobs">The jobs of each kind, oldest first.</param>
    public static List<string> Problems(ArchiveStatusResponse status, IEnumerable<Job> jobs)
        => [.. ReportedProblems(status, jobs), .. status.MissingFiles];

    /// <summary>The problems that are known without looking for the archive's files.</summary>
    public static List<string> ReportedProblems(ArchiveStatusResponse status, IEnumerable<Job> jobs)
    {
        ILookup<string, Job> backups = jobs.Where(static job => job is { Backup: not null, IsActive: false })
            .ToLookup(static job => job.Table.Name);
        return
        [
            .. status.Problem.Length > 0 ? [status.Problem] : Array.Empty<string>(),
            .. status.Nodes.Where(static node => node.Problem.Length > 0)
                .Select(static node => $"Node {node.Node} cannot use the archive."),
            .. status.OpenJobs.Where(static job => job is { IsActive: true, Delay.Length: > 0, BulkPut: null })
                .Select(static job => $"The {Names.TitleOf(job)} is delayed."),
            .. status.Tables.Select(table => ProblemOf(table, [.. backups[table.TableName]])).OfType<string>(),
            .. status.Tables.Select(table => CheckObjectLock(table, status.ObjectLockDays)).OfType<string>(),
        ];
    }

    /// <summary>The files of a full backup are locked when they are written, and later backups need them.</summary>
    /// <param name="lockDays">0 if the archive locks nothing.</param>
    private static string? CheckObjectLock(TableProtection table, int lockDays)
        => lockDays == 0 || lockDays >= table.NeededLockDays ? null
            : $"The archive's Object Lock ends after {lockDays} days, but the incremental backups of {table.TableName} "
                + $"need a file for up to {table.NeededLockDays} days. Raise the bucket's default retention, or "
                + "schedule full backups.";

    /// <param name="backups">Those that have ended, of all tables with this name.</param>
    private static string? ProblemOf(TableProtection table, Job[] backups) => table switch
    {
        { Window.OpenGap: not null } => $"The journal has a gap, and {table.TableName} has no base copy after it yet.",
        { RecoveryPeriodDays: > 0, Window: not { CopiedAtMs: > 0 } } => $"{table.TableName} has no base copy yet.",
        { Window.Mismatch.Length: > 0 } => $"The last verification of {table.TableName} failed. After correcting the "
            + $"cause, run `dyna backup verify --live {table.TableName}`.",
        { IsStale: true } => $"The recent changes of {table.TableName} are not known to be in the archive.",
        { IsOverdue: true } => $"A scheduled backup of {table.TableName} is overdue.",
        { Schedule: null or { LastAtMs: 0, FirstAtMs: > 0 } } => null, // its first backup is not due yet
        _ when backups is [] => $"{table.TableName} has no scheduled backup yet.",
        _ when backups[^1].FailureMessage.Length > 0 => $"The last backup of {table.TableName} failed.",
        _ when table.TableId != 0 && !backups.Any(job => job.Table.Id == table.TableId
            && job.Phase == JobPhase.Completed && job.Id.CreatedAtMs >= table.CompletedSinceMs)
            => $"A scheduled backup of {table.TableName} is overdue: none was completed for two intervals.",
        _ => null,
    };
}
