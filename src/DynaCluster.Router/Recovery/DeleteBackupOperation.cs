using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Recovery;

/// <summary>DeleteBackup. The backup's files are removed in the background.</summary>
internal sealed class DeleteBackupOperation(RouterContext context, JobCatalog jobs)
    : MessageOperation<DeleteBackupRequest, DeleteBackupResponse>("DeleteBackup")
{
    protected override IEnumerable<Demand> DemandsOf(DeleteBackupRequest request)
        => [new(Name, request.BackupArn)];

    protected override async ValueTask<Outcome<DeleteBackupResponse>> ActAsync(
        DeleteBackupRequest request, RequestAccess access, CancellationToken token)
    {
        Outcome<Job> backup = await jobs.FindAsync(
            JobKind.Backup, request.HasBackupArn ? request.BackupArn : null, access, token);
        if (backup.Error is not null)
        {
            return backup.Error;
        }

        if (backup.Value.Backup.IsSystem && !BackupDescriber.IsDeleted(backup.Value))
        {
            return ApiErrors.SystemBackupKept(request.BackupArn, backup.Value.Backup.ExpiresAtMs);
        }

        Outcome<JobResponse> deleted =
            await context.Partitions.AskJobsAsync(new JobRequest { Delete = backup.Value.Id }, token);
        return deleted.Error is { } error
            ? error
            : new DeleteBackupResponse
            {
                BackupDescription = BackupDescriber.Describe(deleted.Value.Job, context),
            };
    }
}
