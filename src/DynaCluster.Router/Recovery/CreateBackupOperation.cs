using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Recovery;

/// <summary>CreateBackup. Responds when the backup's time is fixed, so that the backup contains no write that begins
/// after the response.</summary>
internal sealed class CreateBackupOperation(RouterContext context, JobCatalog jobs)
    : MessageOperation<CreateBackupRequest, CreateBackupResponse>("CreateBackup")
{
    /// <summary>A backup whose time is not fixed within this time fails.</summary>
    internal static readonly TimeSpan BackupStartDuration = TimeSpan.FromSeconds(5);

    protected override IEnumerable<Demand> DemandsOf(CreateBackupRequest request)
        => [new(Name, request.TableName)];

    protected override async ValueTask<Outcome<CreateBackupResponse>> ActAsync(
        CreateBackupRequest request, RequestAccess access, CancellationToken token)
    {
        Outcome<string> name = jobs.ResolveTable(request.HasTableName ? request.TableName : null);
        Constraints rules = default;
        TableNames.Check(request.HasBackupName ? request.BackupName : null, "backupName", ref rules);
        if ((rules.Error ?? name.Error) is { } invalid)
        {
            return invalid;
        }

        if (context.FindTable(access, name.Value) is not
            { Definition.Status: TableStatus.Active or TableStatus.Updating } table)
        {
            return ApiErrors.BackupTableNotFound(name.Value);
        }

        Job job = new() { Table = JobCatalog.Identify(table.Definition), Backup = new() { Name = request.BackupName } };
        Outcome<JobResponse> begun = await jobs.BeginAsync(JobKind.Backup, job, null, access, token);
        if (begun.Error is not null)
        {
            return begun.Error;
        }

        Outcome<Job?> started = await WaitForStartAsync(begun.Value.Job.Id, token);
        if (started.Error is not null)
        {
            return ApiErrors.InternalFailure; // the backup exists, and may still complete
        }

        if (started.Value is not { } backup || BackupDescriber.IsDeleted(backup))
        {
            return ApiErrors.JobNotStarted("backup", started.Value?.FailureMessage ?? "It was deleted.");
        }

        // As in DynamoDB, a small table's backup is complete by the client's next request, which could otherwise fail.
        await jobs.WaitAsync(
            catalog => !catalog.Jobs.Any(open => open.IsActive && open.Id.Equals(backup.Id)),
            TimeSpan.FromSeconds(1),
            token);
        BackupDetails details = BackupDescriber.DetailsOf(backup, context.Options);
        details.BackupStatus = "CREATING"; // as in DynamoDB, even if a small table is already done
        return new CreateBackupResponse { BackupDetails = details };
    }

    /// <returns>The job after its STARTING phase, which this method fails if it takes too long.</returns>
    private async Task<Outcome<Job?>> WaitForStartAsync(JobId id, CancellationToken token)
    {
        if (await jobs.WaitAsync(
            catalog => !catalog.Jobs.Any(job => job.Phase == JobPhase.Starting && job.Id.Equals(id)),
            BackupStartDuration,
            token))
        {
            return await jobs.FindAsync(id, token);
        }

        // The note changes nothing if the job has started in the meantime.
        JobNote note = new()
        {
            Id = id,
            Phase = JobPhase.Starting,
            FailureMessage = ApiErrors.BackupStartTooSlow,
        };
        Outcome<JobResponse> noted = await context.Partitions.AskJobsAsync(new JobRequest { Note = note }, token);
        return noted.Error is { } error ? error : noted.Value.Job;
    }
}
