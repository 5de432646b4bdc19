using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Router.Recovery;

/// <summary>UpdateContinuousBackups. Enabling point-in-time recovery needs an archive, but a table that has the setting
/// from an earlier version may repeat it without one.</summary>
internal sealed partial class UpdateContinuousBackupsOperation(
    RouterContext context, JobCatalog jobs, RecoveryWindows windows)
    : MessageOperation<UpdateContinuousBackupsRequest, UpdateContinuousBackupsResponse>("UpdateContinuousBackups")
{
    protected override IEnumerable<Demand> DemandsOf(UpdateContinuousBackupsRequest request)
        => [new(Name, request.TableName)];

    protected override async ValueTask<Outcome<UpdateContinuousBackupsResponse>> ActAsync(
        UpdateContinuousBackupsRequest request, RequestAccess access, CancellationToken token)
    {
        Outcome<string> name = TableNameWire.Of(request.HasTableName ? request.TableName : null, context.Options);
        if ((name.Error ?? Check(request.PointInTimeRecoverySpecification)) is { } invalid)
        {
            return invalid;
        }

        PointInTimeRecoverySpecification wanted = request.PointInTimeRecoverySpecification;
        if (context.Options.IsStrict && wanted is { PointInTimeRecoveryEnabled: false, HasRecoveryPeriodInDays: true })
        {
            return ApiErrors.RecoveryPeriodWithoutRecovery;
        }

        int period = wanted.HasRecoveryPeriodInDays ? wanted.RecoveryPeriodInDays : Limits.RecoveryPeriodDaysMax;
        Outcome<TableDefinition> changed = await (wanted.PointInTimeRecoveryEnabled
            ? EnableAsync(name.Value, period, access, token)
            : ChangeAsync(name.Value, 0, access, token));
        if (changed.Error is not null)
        {
            return changed.Error;
        }

        TableDefinition table = changed.Value.RecoveryWindow is null
            ? changed.Value
            : await windows.WaitForStartAsync(changed.Value, token);
        if (table.RecoveryPeriodDays > 0 && !RecoveryWindows.IsEnabled(table))
        {
            RecoveryHasNoEffect(context.Log, name.Value);
        }

        return new UpdateContinuousBackupsResponse
        {
            ContinuousBackupsDescription = await windows.DescribeAsync(table, token),
        };
    }

    [LoggerMessage(EventName = "RecoveryHasNoEffect", Level = LogLevel.Warning,
        Message = "Table {Table} has the point-in-time recovery setting, but it is not protected and is reported as "
            + "DISABLED. Start all storage nodes with the same --archive")]
    private static partial void RecoveryHasNoEffect(ILogger log, string table);

    private async Task<Outcome<TableDefinition>> EnableAsync(
        string name, int period, RequestAccess access, CancellationToken token)
    {
        if (context.FindTable(access, name) is null)
        {
            return ApiErrors.BackupTableNotFound(name);
        }

        await jobs.CheckArchiveAsync(token); // waits for the nodes' reports, by which the catalog decides
        return await ChangeAsync(name, period, access, token);
    }

    private Task<Outcome<TableDefinition>> ChangeAsync(
        string name, int period, RequestAccess access, CancellationToken token)
    {
        ProtectTableChange change = new() { Table = name, RecoveryPeriodDays = period };
        return context.ChangeTableAsync(access, name, new CatalogRequest { ProtectTable = change }, token).AsTask();
    }

    public static ApiError? Check(PointInTimeRecoverySpecification? wanted)
    {
        const string path = "pointInTimeRecoverySpecification";
        Constraints constraints = default;
        constraints.Required(wanted is not null, path);
        if (wanted is not null)
        {
            constraints.Required(wanted.HasPointInTimeRecoveryEnabled, path + ".pointInTimeRecoveryEnabled");
            constraints.Range(
                wanted.HasRecoveryPeriodInDays ? wanted.RecoveryPeriodInDays : null, 1, Limits.RecoveryPeriodDaysMax,
                path + ".recoveryPeriodInDays");
        }

        return constraints.Error;
    }
}
