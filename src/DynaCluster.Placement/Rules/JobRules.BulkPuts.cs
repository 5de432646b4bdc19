using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>The rules of bulk puts. A failure or a cancellation only marks the job: its runner then writes the reports
/// and ends it.</summary>
public sealed partial class JobRules
{
    /// <returns>The error for a change that a running bulk put excludes; null if the table has none.</returns>
    internal static ApiError? CheckNoBulkPut(CatalogEdit edit, TableDefinition table)
        => edit.ReadRecovery().OpenJobs.Any(
            id => id.Kind == JobKind.BulkPut && edit.FindJob(id)?.Table.Id == table.Id)
            ? ApiErrors.BulkPutInProgress(table.Name)
            : null;

    private Outcome<JobResponse> BeginBulkPut(Job job)
    {
        string token = job.BulkPut.Request.ClientToken;
        if ((edit.FindJob(job.Id) ?? Open.Find(one => token.Length > 0 && one.BulkPut?.Request.ClientToken == token))
            is { } begun)
        {
            return begun.BulkPut.Request.Equals(job.BulkPut.Request)
                ? new JobResponse { Job = begun }
                : ApiErrors.BulkPutTokenMismatch;
        }

        if (FindSource(job) is not { Status: TableStatus.Active or TableStatus.Updating } table)
        {
            return ApiErrors.ResourceMissing();
        }

        ApiError? error = table.IsGlobal() ? ApiErrors.BulkPutOfGlobalTable
            : table.IsReadOnly ? ApiErrors.TableWithoutOwner(table.Name)
            : table.GlobalIndexes.Any(static index => index.Status == IndexStatus.Creating)
                ? ApiErrors.BulkPutDuringIndexBuild(table.Name)
            : CheckNoBulkPut(edit, table)
                ?? (Open.Count(one => one.BulkPut?.IsAccelerated == job.BulkPut.IsAccelerated) >= Limits.BulkPutsMax
                    ? ApiErrors.TooManyBulkPuts
                    : null);
        if (error is not null)
        {
            return error;
        }

        // A job without a source would make the groups record the table.
        (job.Phase, job.Source) = (JobPhase.Running, new JobSource());
        (job.Table.TableUuid, job.Table.Account) = (table.TableUuid, edit.Account);
        job.BulkPut.Progress = new BulkPutProgress();
        if (edit.EndRollbackBelow(FeatureLevels.Safeguards) is null)
        {
            job.Table.BulkPut = table.BulkPut = ++table.Version;
        }

        return Add(job);
    }

    private JobResponse NoteBulkPut(BulkPutNote note)
    {
        if (Open.Find(one => one.Id.Equals(note.Id)) is not { BulkPut: { } bulk } job)
        {
            return new JobResponse { Job = edit.FindJob(note.Id) };
        }

        if (note.Claims && bulk.Runner != note.Runner)
        {
            (bulk.Runner, bulk.Attempts) = (note.Runner, bulk.Attempts + 1);
        }

        if (bulk.Runner != note.Runner)
        {
            return new JobResponse { Job = job };
        }

        if (note.Progress is { } progress && progress.Sequence > bulk.Progress.Sequence)
        {
            (bulk.Progress, job.Items, job.ExpectedBytes) = (progress, progress.Records, progress.TotalBytes);
            job.Bytes = progress.EarlierBytes + progress.ObjectBytes;
        }

        job.Delay = note.Delay;
        MarkFailed(job, note.FailureCode, note.FailureMessage);
        if (note.Ends)
        {
            if (FindSource(job) is { BulkPut: not 0, Status: not TableStatus.Deleting } table)
            {
                (table.BulkPut, table.Version) = (0, table.Version + 1);
            }

            bulk.Caller = null;
            bulk.Progress.Unfinished.Clear(); // it can be large, and the manifest has it
            Close(job, job.FailureCode.Length == 0 ? JobPhase.Completed : JobPhase.Failed, keeps: true);
        }

        return new JobResponse { Job = job };
    }

    private void MarkFailed(Job bulkPut, string code, string message)
    {
        if (bulkPut.FailureCode.Length == 0)
        {
            (bulkPut.FailureCode, bulkPut.FailureMessage) = (code, message);
        }

        edit.Store(bulkPut);
    }
}
