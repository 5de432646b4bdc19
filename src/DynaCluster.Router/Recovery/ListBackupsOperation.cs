using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Recovery;

/// <summary>ListBackups, oldest first. Deleted and failed backups are not listed.</summary>
internal sealed class ListBackupsOperation(RouterContext context, JobCatalog jobs)
    : MessageOperation<ListBackupsRequest, ListBackupsResponse>("ListBackups")
{
    private const int PageMax = 100;

    protected override IEnumerable<Demand> DemandsOf(ListBackupsRequest request)
        => [new(Name, (request.HasTableName ? request.TableName : "*") + "/backup/*")];

    protected override async ValueTask<Outcome<ListBackupsResponse>> ActAsync(
        ListBackupsRequest request, RequestAccess access, CancellationToken token)
    {
        if (Check(request) is { } invalid)
        {
            return invalid;
        }

        Outcome<string> table = request.HasTableName ? jobs.ResolveTable(request.TableName) : "";
        if (table.Error is not null)
        {
            return table.Error.Type == "TableNotFoundException" ? new ListBackupsResponse() : table.Error;
        }

        Outcome<JobId?> after = request.HasExclusiveStartBackupArn
            ? JobArns.Parse(JobKind.Backup, request.ExclusiveStartBackupArn)
            : new JobId { Kind = JobKind.Backup };
        if (after.Error is not null || after.Value is null)
        {
            return ApiErrors.BackupArnInvalid;
        }

        int size = request.HasLimit ? request.Limit : PageMax;
        Outcome<List<Job>> found = await jobs.ListAsync(
            after.Value, table.Value, backup => Selects(request, backup), size + 1, token);
        return found.Error is { } error ? error : new ListBackupsResponse
        {
            BackupSummaries = { found.Value.Take(size).Select(job => BackupDescriber.Summarize(job, context.Options)) },
            LastEvaluatedBackupArn = found.Value.Count > size ? JobArns.Of(found.Value[size - 1], context.Options) : "",
        };
    }

    private static ApiError? Check(ListBackupsRequest request)
    {
        Constraints rules = default;
        rules.Range(request.HasLimit ? request.Limit : null, 1, PageMax, "limit");
        rules.OneOf(
            request.HasBackupType ? request.BackupType : null, "backupType", "USER", "SYSTEM", "AWS_BACKUP", "ALL");
        if (request.HasExclusiveStartBackupArn)
        {
            JobArns.Check(request.ExclusiveStartBackupArn, "exclusiveStartBackupArn", ref rules);
        }

        bool isReversed = request is { HasTimeRangeLowerBoundMs: true, HasTimeRangeUpperBoundMs: true }
            && request.TimeRangeLowerBoundMs > request.TimeRangeUpperBoundMs;
        return rules.Error ?? (isReversed ? ApiErrors.BackupRangeInvalid : null);
    }

    private bool Selects(ListBackupsRequest request, Job backup)
    {
        BackupDetails details = BackupDescriber.DetailsOf(backup, context.Options);
        string type = request.HasBackupType ? request.BackupType : "USER";
        return !BackupDescriber.IsDeleted(backup) && (type == "ALL" || type == details.BackupType)
            && details.BackupCreationDateTimeMs >= request.TimeRangeLowerBoundMs
            && (!request.HasTimeRangeUpperBoundMs || details.BackupCreationDateTimeMs < request.TimeRangeUpperBoundMs);
    }
}
