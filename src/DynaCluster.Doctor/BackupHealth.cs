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
            .. status.Tables.Select(table => ProblemOf(table, backups[table.TableName].LastOrDefault()))
                .OfType<string>(),
        ];
    }

    private static string? ProblemOf(TableProtection table, Job? latest) => table switch
    {
        { RecoveryPeriodDays: > 0, Window: not { CopiedAtMs: > 0 } } => $"{table.TableName} has no base copy yet.",
        { Window.Mismatch.Length: > 0 } => $"The last verification of {table.TableName} failed. After correcting the "
            + $"cause, run `dyna backup verify --live {table.TableName}`.",
        { IsStale: true } => $"The recent changes of {table.TableName} are not known to be in the archive.",
        { Schedule: { LastAtMs: 0, FirstAtMs: > 0 } } => null, // its first backup is not due yet
        { Schedule: not null } when latest is null => $"{table.TableName} has no scheduled backup yet.",
        { Schedule: not null } when latest.FailureMessage.Length > 0 => $"The last backup of {table.TableName} failed.",
        _ => null,
    };
}
