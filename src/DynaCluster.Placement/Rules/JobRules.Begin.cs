using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>The rules that begin a job. The caller discards all changes if a rule returns an error.</summary>
public sealed partial class JobRules
{
    /// <summary>Concurrent jobs of each other kind. DynamoDB allows this many concurrent exports.</summary>
    private const int JobsOfKindMax = 300;

    private Outcome<JobResponse> Begin(Job job, BeginJob request)
    {
        if (job.BulkPut is not null)
        {
            return BeginBulkPut(job);
        }

        Job? same = job.Backup is { IsSystem: true } ? null : edit.FindJob(job.Id);
        if ((same ?? Open.Find(other => Repeats(job, other))) is { } begun)
        {
            return begun.Export?.RequestDigest == job.Export?.RequestDigest
                ? new JobResponse { Job = begun }
                : ApiErrors.ExportConflict;
        }

        int limit = job.Restore is null ? JobsOfKindMax : Limits.RestoresMax;
        ApiError? error = job.Source switch
        {
            _ when job.Rewind is not null => BeginRewind(job),
            null => ReadLiveTable(job),
            { IsLost: true } => null, // the caller has read the definition from the archive
            { Backup: not null } => ReadBackup(job),
            _ => ReadPointInTime(job),
        };
        error ??= Open.Count(other => other.IsActive && other.Id.Kind == job.Id.Kind) >= limit
            ? ApiErrors.TooManyJobs(limit)
            : job.Backup is { IsSystem: true } ? null : UseArchive(); // a deletion does not wait for the archive
        if (error is not null)
        {
            return error;
        }

        TableDefinition? target = null;
        if (job.Restore is not null)
        {
            Outcome<TableDefinition> created = CreateTarget(job, request.Target);
            if ((created.Error ?? RestorePolicy(created.Value, request.ResourcePolicy)) is { } rejected)
            {
                return rejected;
            }

            (target, job.Restore.Target) = (created.Value, created.Value.Id);
        }

        while (edit.FindJob(job.Id) is not null)
        {
            job.Id.CreatedAtMs++; // system backups differ only in their times
        }

        job.Phase = JobPhase.Starting;
        job.Directory = job.Id.Kind switch
        {
            JobKind.Backup => $"{_state.Timeline}/backups/{job.Id.Name}",
            JobKind.BaseCopy => $"{_state.Timeline}/copies/{job.Table.Id}/{job.Id.Name}",
            _ => $"{_state.Timeline}/jobs/{job.Id.Name}",
        };
        return Add(job, target);
    }

    private JobResponse Add(Job job, TableDefinition? target = null)
    {
        Open.Add(job);
        _state.OpenJobs.Add(job.Id);
        edit.Store(job);
        return new JobResponse { Job = job, Table = target };
    }

    /// <summary>Whether a request asks for what an open job already does.</summary>
    private static bool Repeats(Job job, Job other) => other.IsActive && other.Id.Kind == job.Id.Kind && job switch
    {
        { Export.ClientToken.Length: > 0 } => other.Export.ClientToken == job.Export.ClientToken,
        { Backup.IsSystem: true } => other.Backup.IsSystem && other.Table.Id == job.Table.Id,
        { Rewind: { } rewind } => other.Table.Id == job.Table.Id && other.Rewind.Identity == rewind.Identity,
        _ => false,
    };

    /// <summary>If the request has an id, another table with the same name does not count.</summary>
    private TableDefinition? FindSource(Job job)
        => job.Table.Id == 0 ? FindTable(job.Table.Name) : FindTable(job.Table.Name, job.Table.Id);

    private ApiError? RestorePolicy(TableDefinition table, AccessRecord? policy)
        => policy is null ? null : new AccessRules(edit, now, random).RestoreResourcePolicy(table, policy);

    /// <summary>A user's backup or a base copy.</summary>
    private ApiError? ReadLiveTable(Job job)
    {
        TableDefinition? table = FindSource(job);
        if (table is null || table.Status == TableStatus.Creating
            || (table.Status == TableStatus.Deleting && job.BaseCopy is null))
        {
            return ApiErrors.BackupTableNotFound(job.Table.Name);
        }

        if (job.BaseCopy is not null && table.RecoveryWindow is null)
        {
            return ApiErrors.RecoveryUnavailable(table.Name);
        }

        // The scheduler may have been paused since it found the backup to be due.
        if (job.Backup is { IsScheduled: true } && job.Table.BackupSchedule?.Equals(table.BackupSchedule) != true)
        {
            return ApiErrors.BackupInUse($"No scheduled backup of table {table.Name} is due.");
        }

        // Users may ask for several backups at once. The cluster's own copies must not pile up.
        if (job.Backup is not { IsScheduled: false }
            && Open.Exists(other => other.IsActive && other.Id.Kind == job.Id.Kind && other.Table.Id == table.Id))
        {
            return ApiErrors.BackupInUse(
                $"A {(job.BaseCopy is null ? "backup" : "base copy")} of table {table.Name} is already being created. "
                + "Retry when it is complete.");
        }

        if (table.Recording is not { IsActive: true })
        {
            SetRecording(table, isActive: true);
        }

        if (job.Backup is { IsScheduled: true })
        {
            table.BackupSchedule?.LastAtMs = _nowMs;
            BeginScheduled(job, table);
        }

        job.BaseCopy?.Compares &= table.RecoveryWindow.CopiedAtMs != 0;
        job.Table = table.Clone();
        return null;
    }

    private ApiError? ReadBackup(Job job)
    {
        if (edit.FindJob(job.Source.Backup) is not { Backup: not null } backup || IsGone(backup))
        {
            return ApiErrors.BackupNotFound(ArnOf(job.Table.Name, job.Source.Backup));
        }

        bool isRestored = job.Restore is not null && Open.Exists(
            other => other is { IsActive: true, Restore: not null } && backup.Id.Equals(other.Source.Backup));
        if (backup.IsOpen || isRestored)
        {
            // DynamoDB reports the target first if the same restore is requested twice.
            return (job.Restore is null ? null : CheckTarget(job.Restore.TargetName)) ?? InUse(backup);
        }

        (job.Table, job.Time, job.ExpectedBytes) = (backup.Table, backup.Time, backup.Bytes);
        bool isScheduled = job.Source.IsScheduled;
        job.Source = job.Source.Full is not null && backup.Backup.FindFullDirectory(backup.Directory) is { } shared
            ? new JobSource { Directory = shared } // the backup itself can be deleted meanwhile
            : new JobSource { Backup = backup.Id, Directory = backup.Directory };
        (job.Source.Full, job.Source.IsScheduled) = (isScheduled ? null : backup.Backup.Full, isScheduled);
        return null;
    }

    private ApiError? ReadPointInTime(Job job)
    {
        bool isSystem = job.Backup is { IsSystem: true };
        if (FindSource(job) is not { } table || (table.Status == TableStatus.Deleting) != isSystem)
        {
            return ApiErrors.BackupTableNotFound(job.Table.Name);
        }

        bool isExport = job.Export is not null;
        Outcome<long> time = RecoveryFacts.CheckTime(table, HybridTime.Milliseconds(job.Time), now, isExport);
        Outcome<long> from = job.Export is { FromMs: > 0 }
            ? RecoveryFacts.CheckTime(table, job.Export.FromMs, now, isExport)
            : 0L;
        if ((time.Error ?? from.Error) is { } error)
        {
            return error;
        }

        if (from.Value != 0 && table.RecoveryWindow.InnerGaps.FirstOrDefault(gap
            => HybridTime.Of(from.Value) <= gap.From && gap.From < HybridTime.Of(time.Value)) is { } spanned)
        {
            return RecoveryFacts.CheckGaps(table, HybridTime.Milliseconds(spanned.From) + 1, isExport);
        }

        job.Source = new JobSource
        {
            Timeline = _state.Timeline,
            IsLatest = job.Time == 0,
            AllowsInexact = job.Source.AllowsInexact || isSystem,
        };
        job.Export?.FromMs = from.Value;
        job.Backup?.ExpiresAtMs = now.AddDays(Limits.RecoveryPeriodDaysMax).ToUnixTimeMilliseconds();
        (job.Table, job.Time) = (table.Clone(), HybridTime.Of(time.Value));
        return null;
    }

    private ApiError? CheckTarget(string name) => FindTable(name) switch
    {
        null => null,
        { Restore: { } origin, Status: TableStatus.Creating } => ApiErrors.RestoreTargetInUse(
            name, JobId.Parse(JobKind.Backup, origin.Backup) is { } backup ? ArnOf(origin.TableName, backup) : null),
        _ => ApiErrors.RestoreTargetExists(name),
    };

    /// <summary>The new table is loaded like an imported one, but has no import job, so no client can add rows.
    /// </summary>
    private Outcome<TableDefinition> CreateTarget(Job job, TableDefinition target)
    {
        TableDefinition draft = new(target) { Name = job.Restore.TargetName, Loading = true };
        draft.Restore = new RestoreOrigin
        {
            TableName = job.Table.Name,
            Backup = job.Source.Backup?.Name ?? "",
            TimeMs = HybridTime.Milliseconds(job.Time),
        };
        foreach (GlobalIndexDefinition index in draft.GlobalIndexes)
        {
            index.Backfill = true;
        }

        return CheckTarget(draft.Name) is { } error
            ? error
            : TableRules.CreateTable(edit, new CreateTableChange { Draft = draft }, now, random);
    }

    private static bool IsGone(Job backup) => backup.Phase is JobPhase.Cleaning or JobPhase.Failed;

    private ApiError InUse(Job backup) => ApiErrors.BackupInUse(
        $"Backup is being {(backup.IsOpen ? "created" : "used to restore table")}: "
        + ArnOf(backup.Table.Name, backup.Id));

    private string ArnOf(string table, JobId backup)
        => $"arn:aws:dynamodb:{edit.Region}:{edit.Account}:table/{table}/backup/{backup.Name}";
}
