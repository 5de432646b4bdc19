using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Recovery;

/// <summary>RestoreTableToPointInTime. Checks run in DynamoDB's order: the request's form, the source, its
/// point-in-time recovery, the time, the target.</summary>
internal sealed class RestoreTableToPointInTimeOperation(JobCatalog jobs, RecoveryWindows windows)
    : MessageOperation<RestoreTableToPointInTimeRequest, RestoreTableToPointInTimeResponse>("RestoreTableToPointInTime")
{
    protected override IEnumerable<Demand> DemandsOf(RestoreTableToPointInTimeRequest request)
        => Demand.ToRestore(
            Name, request.HasSourceTableArn ? request.SourceTableArn : request.SourceTableName,
            request.TargetTableName);

    protected override async ValueTask<Outcome<RestoreTableToPointInTimeResponse>> ActAsync(
        RestoreTableToPointInTimeRequest request, RequestAccess access, CancellationToken token)
    {
        if (CheckMembers(request) is { } invalid)
        {
            return invalid;
        }

        Outcome<TableDefinition> source = await windows.FindSourceAsync(
            request.HasSourceTableArn ? request.SourceTableArn : request.SourceTableName, access, token);
        long? requestedMs = request.HasRestoreDateTimeMs ? request.RestoreDateTimeMs : null;
        Outcome<long> time = source.Error is { } unavailable
            ? unavailable
            : await windows.CheckTimeAsync(source.Value, requestedMs, isExport: false, token);
        if (time.Error is not null)
        {
            return time.Error;
        }

        Job job = new() { Source = new JobSource(), Time = requestedMs is null ? 0 : HybridTime.Of(time.Value) };
        Outcome<TableDetails> table =
            await RestoreTarget.Of(request).BeginAsync(jobs, job, source.Value, access, token);
        return table.Error is { } error
            ? error
            : new RestoreTableToPointInTimeResponse { TableDescription = table.Value };
    }

    protected override ApiError? CheckMembers(RestoreTableToPointInTimeRequest request)
    {
        Constraints rules = default;
        if (request.HasSourceTableName)
        {
            TableNames.Check(request.SourceTableName, "sourceTableName", ref rules);
        }

        if (request.HasSourceTableArn)
        {
            rules.Length(request.SourceTableArn.Length, 1, 1024, request.SourceTableArn, "sourceTableArn");
        }

        return RestoreTarget.Of(request).Check(rules) is { } error ? error
            : request.HasRestoreDateTimeMs == request.UseLatestRestorableTime ? ApiErrors.RestoreTimeAmbiguous
            : request.HasSourceTableArn == request.HasSourceTableName ? ApiErrors.RestoreSourceAmbiguous
            : request.HasSourceTableArn && !request.SourceTableArn.StartsWith("arn:", StringComparison.Ordinal)
                ? ApiErrors.NotATableArn("SourceTableArn")
            : null;
    }
}
