using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>
/// Rules for imports. An imported table stays CREATING through three steps: the items are loaded, the next schema
/// version ends the import in every group, and the GSIs are backfilled as they would be on a live table. Only then can
/// the table be read or written.
/// </summary>
public static partial class TableRules
{
    /// <summary>The same job again changes nothing while its table is CREATING.</summary>
    public static Outcome<TableDefinition> BeginImport(
        CatalogEdit edit, BeginImportChange change, DateTimeOffset now, Random random)
    {
        ImportJob job = change.Job.Clone();
        if (edit.FindTable(change.Draft.Name) is { } there)
        {
            return there.Status == TableStatus.Creating && edit.FindImport(there.ImportJob) is { } begun
                && begun.Source == job.Source && begun.Bucket?.ClientToken == job.Bucket?.ClientToken
                ? there
                : ApiErrors.TableAlreadyExists(there.Name);
        }

        CatalogCounters counters = edit.ReadCounters();
        job.Id = ++counters.LastImportJob;
        ImportJob? oldest = job.Id > Limits.ImportJobsMax ? edit.FindImport(job.Id - Limits.ImportJobsMax) : null;
        if (oldest is { EndedAtMs: 0 })
        {
            return ApiErrors.TooManyImports(oldest.TableName);
        }

        edit.Store(counters);
        TableDefinition draft = new(change.Draft) { ImportJob = job.Id, Loading = true };
        foreach (GlobalIndexDefinition index in draft.GlobalIndexes)
        {
            index.Backfill = true;
        }

        bool hasFailed = job.FailureCode.Length > 0;
        Outcome<TableDefinition> made = hasFailed ? draft : CreateTable(edit, new() { Draft = draft }, now, random);
        if (made.Error is null)
        {
            (job.TableName, job.Table, job.TableUuid) = (draft.Name, made.Value.Id, made.Value.TableUuid);
            job.StartedAtMs = now.ToUnixTimeMilliseconds();
            job.EndedAtMs = hasFailed ? job.StartedAtMs : 0;
            job.Progress ??= new ImportProgress();
            edit.Store(job);
            if (oldest is not null)
            {
                edit.Remove(oldest);
            }
        }

        return made;
    }

    /// <summary>Idempotent, in any order.</summary>
    public static Outcome<TableDefinition> NoteImport(CatalogEdit edit, ImportNote note, DateTimeOffset now)
    {
        if (edit.FindImport(note.Job) is not { Cancelled: false } job
            || edit.FindTable(job.TableName) is not { } table || table.Id != job.Table)
        {
            return ApiErrors.LoadEnded;
        }

        if (job.EndedAtMs != 0)
        {
            return table;
        }

        job.Progress = note.Progress?.Rows >= job.Progress.Rows ? note.Progress : job.Progress;
        if (note.Ends)
        {
            job.EndedAtMs = now.ToUnixTimeMilliseconds();
            (job.FailureCode, job.FailureMessage) = (note.FailureCode, note.FailureMessage);
            EndLoading(table);
            edit.Store(table);
        }

        edit.Store(job);
        return table;
    }

    /// <summary>Under the next schema version, groups reject further rows and backfill the GSIs.</summary>
    internal static void EndLoading(TableDefinition table)
    {
        table.Loading = false;
        table.Version++;
        foreach (GlobalIndexDefinition index in table.GlobalIndexes)
        {
            index.SinceVersion = table.Version;
        }
    }

    /// <summary>The catalog applies these itself, because the restored table's policy may deny them to every caller.
    /// </summary>
    internal static void ApplySettings(
        CatalogEdit edit, TableDefinition table, RestoreSettings settings, DateTimeOffset now)
    {
        table.DeletionProtection = settings.DeletionProtection;

        // The table keeps the cluster's default protection for what the lost table did not have.
        table.RecoveryPeriodDays =
            settings.RecoveryPeriodDays > 0 ? settings.RecoveryPeriodDays : table.RecoveryPeriodDays;
        table.BackupSchedule = settings.BackupSchedule ?? table.BackupSchedule;
        if (settings.Stream is not null)
        {
            CatalogCounters counters = edit.ReadCounters();
            StreamDefinition stream = BeginStream(edit, table, settings.Stream.View, counters, now);
            stream.Tags.Add(settings.StreamTags);
            edit.Store(stream);
            edit.Store(counters);
        }

        if (settings.TtlAttribute.Length > 0)
        {
            ChangeTimeToLive(table, settings.TtlAttribute, enabled: true, now);
        }
    }

    private static TableDefinition CancelImport(CatalogEdit edit, TableDefinition table, DateTimeOffset now)
    {
        if (edit.FindImport(table.ImportJob) is { } job)
        {
            (job.Cancelled, job.EndedAtMs) = (true, now.ToUnixTimeMilliseconds());
            edit.Store(job);
        }

        table.Status = TableStatus.Deleting;
        edit.Store(table);
        return table;
    }
}
