namespace DynaCluster.Protocol;

/// <summary>What the verifications have found out about the backups. A verdict on a full backup's files applies to
/// every backup that needs them.</summary>
public sealed class BackupVerdicts
{
    /// <summary>The FailureCode of a verification or restore that has found a missing or damaged file.</summary>
    public const string Damaged = "ArchiveDamaged";

    private readonly Dictionary<JobId, Job> _backups = [];
    private readonly Dictionary<JobId, Job> _fulls = [];

    /// <param name="verifications">Oldest first.</param>
    public BackupVerdicts(IEnumerable<Job> verifications)
    {
        foreach (Job job in verifications.Where(static job => !job.IsActive))
        {
            // A scheduled verification that was only interrupted is repeated.
            bool isInterrupted = job is { Source.IsScheduled: true, FailureMessage: not "", FailureCode: not Damaged };
            if (job.Source?.Backup is { } backup && !isInterrupted)
            {
                _backups[backup] = job;
            }

            // The failure of a whole backup does not tell whose file is damaged, and a cancellation tells nothing.
            if (job.Source?.Full is { } full
                && job is { FailureMessage: "" } or { FailureCode: Damaged, Source.Backup: null })
            {
                _fulls[full] = job;
            }
        }
    }

    /// <summary>The last verification that has shown whether a full backup's files are intact; null if none has.
    /// </summary>
    public Job? FindLast(JobId full) => _fulls.GetValueOrDefault(full);

    /// <returns>Why the last verification of the backup or of its full backup did not succeed; otherwise null.
    /// </returns>
    public string? FindDamage(Job backup)
        => (backup.Backup?.Full is { } full ? FailureOf(FindLast(full)) : null)
            ?? FailureOf(_backups.GetValueOrDefault(backup.Id));

    /// <summary>Whether verifications have read all files that a backup needs, and none has failed since.</summary>
    public bool IsIntact(Job backup) => backup.Backup.IsVerified && FindDamage(backup) is null
        && (backup.Backup.Full is not { } full || FindLast(full) is not null);

    private static string? FailureOf(Job? verification)
        => verification?.FailureMessage is { Length: > 0 } message ? message : null;
}
