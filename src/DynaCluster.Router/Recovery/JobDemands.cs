using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Recovery;

/// <summary>The Denies that apply to the operator methods which schedule, verify or cancel a table's jobs: those of the
/// method's own action, and those of the DynamoDB action with the same effect.</summary>
internal sealed class JobDemands(JobCatalog jobs, string action)
{
    public async Task<Outcome<Demand[]>> OfAsync(IMessage request, CancellationToken token)
    {
        if (request is ScheduleChange schedule)
        {
            return await OfScheduleAsync(schedule, token);
        }

        Outcome<Job?> found = await jobs.FindAsync(request as JobId ?? ((BeginVerifyRequest)request).Backup, token);
        Demand[] demands = (request, found.Error is null ? found.Value : null) switch
        {
            (BeginVerifyRequest verify, null) => On(verify.LiveTable, "DescribeContinuousBackups"),
            (_, null) => [],
            (BeginVerifyRequest, var backup) => OnBackup(backup, "DescribeBackup"),
            (_, { Backup: not null } backup) => OnBackup(backup, "DeleteBackup"),
            (_, { Restore: { } restore }) => On(restore.TargetName, "DeleteTable"),
            (_, { Rewind: not null } rewind) => On(rewind.Table.Name, "dynacluster:BeginRewind", rewind.Table.Id),
            (_, { Export: not null } export) =>
            [
                .. On(export.Table.Name, "ExportTableToPointInTime", export.Table.Id),
                Demand.Indirect("ExportTableToPointInTime", JobArns.Of(export, jobs.Context.Options)),
            ],
            (_, var other) => On(other.Table.Name, "UpdateContinuousBackups", other.Table.Id),
        };
        return found.Error is { } error ? error : demands;
    }

    /// <summary>A schedule that keeps fewer backups, or replaces them sooner, deletes the existing ones.</summary>
    private async Task<Outcome<Demand[]>> OfScheduleAsync(ScheduleChange change, CancellationToken token)
    {
        // The listing also brings this node's copy of the catalog up to date.
        Outcome<List<Job>> backups = await jobs.ListAsync(
            new JobId { Kind = JobKind.Backup }, change.TableName,
            static job => job is { Backup.IsScheduled: true, Phase: JobPhase.Completed }, int.MaxValue, token);
        bool IsDeletedSooner(Job backup) => change.Schedule is { } next
            && jobs.Context.Catalog.Current.Find(backup.Table.Id)?.Definition is { } table
            && !(table.BackupSchedule is { } last && next.Keep >= last.Keep && next.IntervalMs >= last.IntervalMs);
        return backups.Error is { } error ? error
            : On(change.TableName, change.Schedule is null ? "UpdateContinuousBackups" : "CreateBackup")
                .Concat(backups.Value.Where(IsDeletedSooner)
                    .Select(job => Demand.Indirect("DeleteBackup", JobArns.Of(job, jobs.Context.Options)))).ToArray();
    }

    private Demand[] OnBackup(Job backup, string equivalent) =>
    [
        .. On(JobArns.Of(backup, jobs.Context.Options), equivalent, backup.Table.Id),
        Demand.Implied(action, backup.Table.Name) with { Owner = backup.Table.Id },
    ];

    private Demand[] On(string resource, string equivalent, uint owner = 0)
        => [.. new[] { action, equivalent }.Select(one => Demand.Implied(one, resource) with { Owner = owner })];
}
