using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>The rules for the backups of an incremental schedule. Such a backup begins as a full one, may become
/// incremental when it starts, and becomes a full one again if its changes cannot be stored.</summary>
public sealed partial class JobRules
{
    private void BeginScheduled(Job job, TableDefinition table)
    {
        if (table is { BackupSchedule.IsIncremental: true, RecoveryWindow: not null })
        {
            job.Backup.Full = job.Id;
            _state.HasUsedFulls = true;
        }
    }

    /// <returns>The phase and the parts that the job gets.</returns>
    private Job AdvanceScheduled(Job job, Job next, TableDefinition? table)
    {
        if (job.Phase == JobPhase.Starting)
        {
            job.Backup = next.Backup.Clone();
            job.FullParts.Add(next.FullParts);
        }

        string? reason = !job.Backup.IsIncremental ? null
            : job.Phase == JobPhase.Starting ? CheckPrevious(job, table)
            : IncrementFacts.FindReasonForFull(job.Parts);
        if (reason is null)
        {
            return next;
        }

        Job full = new() { Phase = JobPhase.Running, Parts = { job.FullParts } };
        job.FullParts.Clear();
        (job.Backup.Full, job.Backup.FullBytes, job.Backup.FullReason) = (job.Id, 0, reason);
        job.Backup.Previous = null;
        return full;
    }

    /// <summary>The sweep relies on this check: a backup can begin to need a full one's files only while another backup
    /// needs them, and the journal only while the recovery window keeps it.</summary>
    /// <returns>Why the job cannot continue the backup that it has chosen; null if it can.</returns>
    private string? CheckPrevious(Job job, TableDefinition? table)
    {
        Job? previous = edit.FindJob(job.Backup.Previous);
        long fullAtMs = job.Backup.Full.CreatedAtMs;
        return previous is not { Phase: JobPhase.Completed } ? "The previous backup was deleted."
            : !previous.Directory.StartsWith($"{_state.Timeline}/", StringComparison.Ordinal)
                ? "The cluster has started a new timeline."
            : _nowMs - fullAtMs >= Limits.FullBackupAgeMax.TotalMilliseconds
                ? $"The last full backup is {Limits.FullBackupAgeMax.TotalDays} days old."
            : fullAtMs < edit.FindCluster()?.Encryption?.ConvertedAtMs ? "The cluster has new encryption keys."
            : previous.Time >= job.Time || previous.Backup.ClockResets != job.Backup.ClockResets
                ? "A clock was set back."
            : fullAtMs <= table?.RecoveryWindow?.DifferedAtMs ? "The archive has differed from the table."
            : table?.RecoveryWindow is not { CopiedAtMs: > 0 } window
                || window.ContinuousSince > previous.Backup.StartTime
                || previous.Table.Recording.Generation != job.Table.Recording.Generation
                ? "The recovery window does not reach back to the previous backup."
            : null;
    }
}
