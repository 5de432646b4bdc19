using System.Globalization;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Recovery;

/// <summary>The Denies that apply to the operator methods which schedule, verify or cancel a table's jobs, or discard
/// its changes: those of the method's own action, and those of the DynamoDB action with the same effect.</summary>
internal sealed class JobDemands(JobCatalog jobs, string action)
{
    private const string Protecting = "UpdateContinuousBackups";

    public async Task<Outcome<Demand[]>> OfAsync(IMessage request, CancellationToken token)
    {
        if (request is ScheduleChange schedule)
        {
            return await OfScheduleAsync(schedule, token);
        }

        if (request is DiscardChangesRequest discard)
        {
            return OfDiscard(discard);
        }

        Outcome<Job?> found = await jobs.FindAsync(request as JobId ?? ((BeginVerifyRequest)request).Backup, token);
        Demand[] demands = (request, found.Error is null ? found.Value : null) switch
        {
            (BeginVerifyRequest verify, null) => On(verify.LiveTable, "DescribeContinuousBackups"),
            (_, null) => [],
            (BeginVerifyRequest, var backup) => OnBackup(backup, "DescribeBackup"),
            (_, { Backup: not null } backup) when action.EndsWith("DiscardHistory", StringComparison.Ordinal)
                => [.. OnBackup(backup, "DeleteBackup"), .. On(backup.Table.Name, Protecting, backup.Table.Id)],
            (_, { Backup: not null } backup) => OnBackup(backup, "DeleteBackup"),
            (_, { Restore: { } restore }) => On(restore.TargetName, "DeleteTable"),
            (_, { Rewind: not null } rewind) => On(rewind.Table.Name, "dynacluster:BeginRewind", rewind.Table.Id),
            (_, { Export: not null } export) =>
            [
                .. On(export.Table.Name, "ExportTableToPointInTime", export.Table.Id),
                Demand.Indirect("ExportTableToPointInTime", JobArns.Of(export, jobs.Context.Options)),
            ],
            (_, var other) => On(other.Table.Name, Protecting, other.Table.Id),
        };
        return found.Error is { } error ? error : demands;
    }

    private Demand[] OfDiscard(DiscardChangesRequest request) => request.Consumer switch
    {
        ChangeConsumer.Journal =>
        [
            .. jobs.Context.Catalog.Current.Tables.Protected.Select(static table => table.Definition)
                .Where(static table => table.RecoveryPeriodDays > 0)
                .SelectMany(table => On(table.Name, Protecting)),
        ],
        ChangeConsumer.Kinesis => OnAllNamed(
            request.TableName, "DisableKinesisStreamingDestination",
            jobs.Context.Catalog.Current.Access.Of(AccessKind.DeletedTable)
                .Where(rules => rules.TableName == request.TableName)
                .Select(static rules => uint.Parse(rules.Name, CultureInfo.InvariantCulture))),
        ChangeConsumer.Replica => On(request.TableName, "DeleteTableReplica"),
        _ => OnAllNamed(
            request.TableName, "UpdateTable",
            jobs.Context.Catalog.Current.Streams.Where(stream => stream.TableName == request.TableName)
                .Select(static stream => stream.Table)),
    };

    /// <summary>Deleted tables of that name may still have changes, and their Denies protect those.</summary>
    private Demand[] OnAllNamed(string name, string equivalent, IEnumerable<uint> tables)
        => [.. tables.Prepend(0u).Distinct().SelectMany(table => On(name, equivalent, table))];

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
            : On(change.TableName, change.Schedule is null ? Protecting : "CreateBackup")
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
