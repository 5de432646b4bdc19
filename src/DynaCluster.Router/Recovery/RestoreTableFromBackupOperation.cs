using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Recovery;

/// <summary>RestoreTableFromBackup. The new table is CREATING until it has all items and indexes.</summary>
internal sealed class RestoreTableFromBackupOperation(JobCatalog jobs)
    : MessageOperation<RestoreTableFromBackupRequest, RestoreTableFromBackupResponse>("RestoreTableFromBackup")
{
    protected override IEnumerable<Demand> DemandsOf(RestoreTableFromBackupRequest request)
        => Demand.ToRestore(Name, request.BackupArn, request.TargetTableName);

    protected override async ValueTask<Outcome<RestoreTableFromBackupResponse>> ActAsync(
        RestoreTableFromBackupRequest request, RequestAccess access, CancellationToken token)
    {
        if (CheckMembers(request) is { } invalid)
        {
            return invalid;
        }

        Outcome<Job> backup = await jobs.FindAsync(JobKind.Backup, request.BackupArn, access, token);
        if (backup.Error is not null || BackupDescriber.IsDeleted(backup.Value))
        {
            return backup.Error ?? ApiErrors.BackupNotFound(request.BackupArn);
        }

        Job job = new() { Source = new JobSource { Backup = backup.Value.Id } };
        Outcome<TableDetails> table =
            await RestoreTarget.Of(request).BeginAsync(jobs, job, backup.Value.Table, access, token);
        return table.Error is { } error ? error : new RestoreTableFromBackupResponse { TableDescription = table.Value };
    }

    protected override ApiError? CheckMembers(RestoreTableFromBackupRequest request)
    {
        Constraints rules = default;
        JobArns.Check(request.HasBackupArn ? request.BackupArn : null, "backupArn", ref rules);
        return RestoreTarget.Of(request).Check(rules);
    }
}
