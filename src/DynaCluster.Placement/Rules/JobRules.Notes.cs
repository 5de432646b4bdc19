using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Placement.Rules;

/// <summary>The rules that advance, fail and delete a job. Notes may arrive late or twice.</summary>
public sealed partial class JobRules
{
    private const string TableDeleted = "The table was deleted.";

    private JobResponse Note(JobNote note)
    {
        // Most notes concern only their job, and the other open ones are many while all tables are backed up.
        Job? job = _noted = edit.FindJob(note.Id);
        if (job is null || !_state.OpenJobs.Contains(note.Id))
        {
            return new JobResponse { Job = job };
        }

        bool isCurrent = note.Phase == job.Phase;
        if (note.UpdateCase == JobNote.UpdateOneofCase.None && job.BulkPut is not null)
        {
            MarkFailed(job, BulkPutJob.Cancelled, "The bulk operation was cancelled by request.");
        }
        else if (note.UpdateCase == JobNote.UpdateOneofCase.None)
        {
            // Another node may have finished the part, and deleted the files that the failed attempt was using.
            bool isObsolete = job.Parts.Any(part => part.Group == note.FailedGroup && part.IsDone);
            if (job.IsActive && !isObsolete && (isCurrent || note.Phase == JobPhase.Unspecified))
            {
                Fail(job, note.FailureCode, note.FailureMessage);
                ReleaseDeletedTable(job); // only an operator, or its expiry, fails a system backup
            }
        }
        else if (isCurrent && note.Next is { } next)
        {
            Advance(job, next, note.FailureMessage);
        }
        else if (isCurrent)
        {
            job.Delay = note.Delay;
            int at = job.Parts.ToList().FindIndex(part => part.Group == note.Part?.Group);
            if (at >= 0 && !job.Parts[at].IsDone && (note.Part!.IsDone || note.Part.Items > job.Parts[at].Items))
            {
                job.Parts[at] = note.Part;
            }

            edit.Store(job);
        }

        return new JobResponse { Job = job };
    }

    /// <param name="mismatch">What the comparison of a base copy found; empty if it found nothing.</param>
    private void Advance(Job job, Job next, string mismatch)
    {
        if (job.Phase == JobPhase.Cleaning)
        {
            // A deleted backup leaves no record, and neither does a base copy that nobody waits for.
            // Nor does the cluster's own verification, unless it has found damage.
            bool isOfInterest = job.Source is { IsScheduled: true }
                ? job.FailureCode == BackupVerdicts.Damaged
                : job.BaseCopy is not { Compares: false };
            Close(job, JobPhase.Failed, job.FailureMessage.Length > 0 && isOfInterest);
            return;
        }

        TableDefinition? table = FindTable(job.Table.Name, job.Table.Id);
        if (job.Phase == JobPhase.Starting)
        {
            (job.Time, job.Source, job.ExpectedBytes) = (next.Time, next.Source, next.ExpectedBytes);
            job.BaseCopy?.JournalBytes = next.BaseCopy.JournalBytes;
            job.BaseCopy?.ClockResets = next.BaseCopy.ClockResets;
            job.BaseCopy?.Compares &= next.BaseCopy.ClockResets <= table?.RecoveryWindow?.ClockResets;
            if (job.BaseCopy is not null && table?.RecoveryWindow is { } window)
            {
                NoteFirstCopy(window, job.Time);
            }

            ReleaseDeletedTable(job);
        }

        next = job.Backup?.Full is null ? next : AdvanceScheduled(job, next, table);
        job.Delay = "";
        if (next.Phase == JobPhase.Completed)
        {
            Complete(job, table, mismatch);
            return;
        }

        job.Phase = next.Phase;
        job.Parts.Clear();
        job.Parts.Add(next.Parts);
        edit.Store(job);
    }

    private void Complete(Job job, TableDefinition? table, string mismatch)
    {
        job.Items = job.Parts.Sum(static part => part.Items);
        job.Bytes = job.Parts.Sum(static part => part.Bytes);
        job.StoredBytes = job.Parts.Sum(static part => part.StoredBytes);
        job.ExpiredItems = job.Parts.Sum(static part => part.ExpiredItems);
        job.Rewind?.HasDenials = job.Parts.Any(static part => part.HasDenials);
        job.FailureMessage = mismatch;
        if (job.Backup is { Full: not null, IsIncremental: false })
        {
            job.Backup.FullBytes = job.StoredBytes;
        }

        if (job.Restore is { } restore && FindTable(restore.TargetName, restore.Target) is { Loading: true } target)
        {
            TableRules.EndLoading(target);
            if (restore.Settings is { } settings && UseArchive() is null)
            {
                TableRules.ApplySettings(edit, target, settings, now);
                restore.AppliedSettings = true;
            }
        }

        if (job.BaseCopy is { } copy && table?.RecoveryWindow is { } window)
        {
            // If the items differ, earlier times would be restored wrongly. A damaged file only fails the restores that
            // need it, so the rest of the window stays.
            bool differs = job.Parts.Any(
                static part => ErrorCodes.OfStored(part.MismatchCode, part.Mismatch) == ErrorCode.ArchiveItemsDiffer);
            (window.Since, window.DifferedAtMs) = differs ? (job.Time, _nowMs) : (window.Since, window.DifferedAtMs);
            window.Mismatch = copy.Compares ? mismatch : window.Mismatch;
            window.WasCompared |= copy.Compares;
            window.VerifiedAtMs = copy.Compares || window.CopiedAtMs == 0 ? _nowMs : window.VerifiedAtMs;
            (window.CopiedAtMs, window.CopyBytes, window.JournalBytes) = (_nowMs, job.StoredBytes, copy.JournalBytes);
            if (copy.ClockResets > window.ClockResets)
            {
                Resume(window, job);
            }
        }

        NoteVerdict(job, isIntact: true);
        bool keeps = job.BaseCopy is not { Compares: false } && job.Source is not { IsScheduled: true };
        Close(job, mismatch.Length > 0 ? JobPhase.Failed : JobPhase.Completed, keeps);
    }

    /// <summary>Only a verified backup displaces an older one of its schedule.</summary>
    private void NoteVerdict(Job job, bool isIntact)
    {
        if (job is { Id.Kind: JobKind.Verify, Source.Backup: { } id }
            && edit.FindJob(id) is { Phase: JobPhase.Completed } backup)
        {
            backup.Backup.IsVerified = isIntact;
            edit.Store(backup);
        }
    }

    /// <summary>The first base copy after a clock reset makes restores exact again. Times that the wrong clock has put
    /// after it are moved back.</summary>
    private void Resume(RecoveryWindow window, Job copy)
    {
        (window.ClockResets, window.ResumedAt) = (copy.BaseCopy.ClockResets, copy.Time);
        window.Since = Math.Min(window.Since, copy.Time);
        foreach (RecoveryGap gap in window.Gaps)
        {
            (gap.From, gap.Until) = (Math.Min(gap.From, copy.Time), Math.Min(gap.Until, copy.Time));
            gap.GivenUpAt = Math.Min(gap.GivenUpAt, copy.Time);
        }

        window.VerifiedAtMs = Math.Min(window.VerifiedAtMs, _nowMs);
        _state.ForkedAtMs = _state.ForkedAtMs > _nowMs ? HybridTime.Milliseconds(window.Since) : _state.ForkedAtMs;
    }

    private void Close(Job job, JobPhase phase, bool keeps)
    {
        // The record must not expire at once if this node's clock is behind.
        (job.Phase, job.EndedAtMs) = (phase, Math.Max(_nowMs, _state.RetentionTimeMs));
        job.Parts.Clear();
        job.FullParts.Clear();
        job.Restore?.Settings = null;
        job.Export?.Filter = null;
        job.Rewind?.Caller = null;
        job.Rewind?.Aim?.Condition = ByteString.Empty;
        job.Table.Tags.Clear(); // they can be large, and a backup's manifest has them
        _open?.Remove(job);
        _state.OpenJobs.Remove(job.Id);
        if (keeps)
        {
            edit.Store(job);
        }
        else
        {
            edit.Remove(job);
        }
    }

    private void Fail(Job job, string code, string message)
    {
        (job.Phase, job.FailureCode, job.FailureMessage, job.Delay) = (JobPhase.Cleaning, code, message, "");
        edit.Store(job);
        if (code == BackupVerdicts.Damaged)
        {
            NoteVerdict(job, isIntact: false);
        }

        if (job.Restore is { } restore && FindTable(restore.TargetName, restore.Target) is { } target)
        {
            target.Status = TableStatus.Deleting;
        }

        TableDefinition? table = FindTable(job.Table.Name, job.Table.Id); // also makes Save end its recording
        if (job.BaseCopy is not null && table?.RecoveryWindow is { } window)
        {
            window.FailedAtMs = _nowMs;
            NoteFirstCopy(window, 0);
        }
    }

    private Outcome<JobResponse> Delete(JobId id)
    {
        Job? job = edit.FindJob(id);
        if (job is null or { Phase: JobPhase.Cleaning })
        {
            return ApiErrors.BackupNotFound(ArnOf(job?.Table.Name ?? "", id));
        }

        foreach (Job check in Open.FindAll(other => other.Source is { IsScheduled: true } own && id.Equals(own.Backup)))
        {
            Close(check, JobPhase.Failed, keeps: false); // it has no files, and must not hold up the deletion
        }

        if (job.IsOpen || Open.Exists(other => other.IsActive && id.Equals(other.Source?.Backup)))
        {
            return InUse(job);
        }

        if (job is { Backup: not null, Phase: JobPhase.Completed })
        {
            job.Phase = JobPhase.Cleaning;
            _state.OpenJobs.Add(job.Id);
            edit.Store(job);
        }
        else
        {
            edit.Remove(job);
        }

        return new JobResponse { Job = job };
    }
}
