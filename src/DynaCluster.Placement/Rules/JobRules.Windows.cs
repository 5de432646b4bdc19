using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>The rules that start, move and end recovery windows, also those of deleted tables.</summary>
public sealed partial class JobRules
{
    /// <summary>Beyond this many gaps in a window, the first two are listed as one.</summary>
    private const int GapsMax = 64;

    /// <summary>Loaded items have no change records, so the window starts only when the table is usable.</summary>
    private void StartWindow(TableDefinition table)
    {
        if (table is { RecoveryPeriodDays: > 0, RecoveryWindow: null }
            && table.Status is TableStatus.Active or TableStatus.Updating && UseArchive() is null)
        {
            table.RecoveryWindow = new RecoveryWindow();
        }
    }

    private void EndWindow(TableDefinition table, string reason)
    {
        table.RecoveryWindow = null;
        FailJournalReaders(table, reason);
    }

    private void FailJournalReaders(TableDefinition table, string reason)
    {
        foreach (Job job in Open.FindAll(one => one.IsActive && one.Table.Id == table.Id))
        {
            if (job.BaseCopy is not null || job.Rewind is not null)
            {
                Fail(job, "", reason);
            }
        }
    }

    private JobResponse ChangeWindow(WindowChange change)
    {
        if (change.Deleted is { } id)
        {
            if (edit.FindJob(id) is { Backup.KeepsHistory: true, Phase: JobPhase.Completed } backup)
            {
                MoveWindow(backup.Table.RecoveryWindow, change.Since);
                edit.Store(backup);
            }

            return new JobResponse();
        }

        if (FindTable(change.TableName, change.Table) is not { } table)
        {
            return new JobResponse();
        }

        if (table.RecoveryWindow is { Since: > 0 } window && window.ContinuousSince < change.GapTime)
        {
            AddGap(table, change);
        }
        else if (table.RecoveryWindow is { HasCopy: true } copied)
        {
            MoveWindow(copied, change.Since);
        }

        StartWindow(table);
        return new JobResponse();
    }

    private static void MoveWindow(RecoveryWindow window, ulong since)
    {
        window.Since = Math.Max(window.Since, since);
        RecoveryGap[] inner = [.. window.InnerGaps];
        window.Gaps.Clear();
        window.Gaps.Add(inner);
    }

    /// <summary>The times before the gap stay restorable. The window restarts only if there are none.</summary>
    private void AddGap(TableDefinition table, WindowChange change)
    {
        RecoveryWindow window = table.RecoveryWindow;
        bool keepsTimes = window.HasCopy && change.GapFrom >= window.Since;
        FailJournalReaders(table, "The journal has a gap, so point-in-time recovery needs a new base copy.");
        if (!keepsTimes)
        {
            table.RecoveryWindow = new RecoveryWindow();
            return;
        }

        RecoveryGap gap = new() { From = change.GapFrom, GivenUpAt = change.GapTime };
        List<RecoveryGap> gaps = [.. window.InnerGaps];
        while (gaps is [.., var last] && (last.Until == 0 || last.Until > gap.From))
        {
            gap.From = Math.Min(gap.From, last.From);
            gaps.RemoveAt(gaps.Count - 1);
        }

        if (gaps.Count == GapsMax)
        {
            gaps[1].From = gaps[0].From;
            gaps.RemoveAt(0);
        }

        window.Gaps.Clear();
        window.Gaps.Add([.. gaps, gap]);
        (window.CopiedAtMs, window.FailedAtMs) = (0, 0);
    }

    /// <summary>Notes the time of a base copy that begins the window or ends a gap.</summary>
    /// <param name="time">0 if the copy has failed.</param>
    private static void NoteFirstCopy(RecoveryWindow window, ulong time)
    {
        if (window.OpenGap is { } gap)
        {
            gap.Until = time;
        }
        else if (window.CopiedAtMs == 0)
        {
            window.Since = time;
        }
    }

    /// <summary>Lets the groups drop the table of a system backup. The job keeps the table's window, whose times stay
    /// restorable at least until the backup is complete.</summary>
    private void ReleaseDeletedTable(Job job)
    {
        if (job.Backup is { IsSystem: true } && FindTable(job.Table.Name, job.Table.Id) is { } table)
        {
            job.Table.RecoveryWindow = table.RecoveryWindow;
            job.Backup.KeepsHistory = job.IsActive && table.RecoveryWindow is { HasCopy: true }
                && edit.EndRollbackBelow(FeatureLevels.Safeguards) is null;
            EndWindow(table, TableDeleted);
        }
    }

    private Outcome<JobResponse> DiscardHistory(JobId id)
    {
        if (edit.FindJob(id) is not { Backup.IsSystem: true } job || IsGone(job))
        {
            return ApiErrors.BackupNotFound(id.Name);
        }

        if (job.IsOpen)
        {
            return InUse(job);
        }

        job.Backup.KeepsHistory = false;
        edit.Store(job);
        return new JobResponse { Job = job };
    }
}
