using System.Text.Json.Nodes;
using DynaCluster.Doctor;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Views;

/// <summary>The output of dyna backup list, show and status. Lines are never wrapped, so ids can be copied.</summary>
internal static class BackupView
{
    private const int FailuresShownMax = 10;

    public static IEnumerable<string> List(IEnumerable<Job> backups) => Columns(
        ["Id", "Name", "Table", "Time", "Type", "Status", "Items", "Size", "Content"],
        backups.Select(static job => (string[])
        [
            job.Id.Name, job.Backup.Name, job.Table.Name, JobView.Time(JobView.TimeMs(job)), JobView.Type(job.Backup),
            JobView.Status(job), job.IsOpen ? "-" : $"{job.Items:N0}", job.IsOpen ? "-" : JobView.Size(job.Bytes),
            job.Backup.IsIncremental ? "incremental" : "full",
        ]));

    public static IEnumerable<string> Damage(IEnumerable<Job> backups, BackupVerdicts verdicts)
        => from job in backups
           let damage = verdicts.FindDamage(job)
           where damage is not null
           select $"Warning: {job.Id.Name} has failed its verification: {damage}";

    /// <param name="damage">Why the backup's last verification failed; null if none has.</param>
    public static IEnumerable<string> Show(Job job, string arn, TimeProvider time, string? damage = null)
    {
        TableDefinition table = job.Table;
        string[] indexes =
        [
            .. table.GlobalIndexes.Select(static index => index.Name),
            .. table.LocalIndexes.Select(static index => index.Name),
        ];
        (string Label, string? Value)[] lines =
        [
            ("Backup", job.Backup.Name),
            ("Id", job.Id.Name),
            ("Table", table.Name),
            ("Indexes", string.Join(", ", indexes)),
            ("Time", JobView.Time(JobView.TimeMs(job))),
            ("Type", JobView.Type(job.Backup) + (job.Backup.IsScheduled ? ", scheduled" : "")),
            ("Content", job.Backup.IsIncremental
                ? $"The changes since the full backup {job.Backup.Full.Name}"
                : job.Backup.FullReason.Length > 0 ? $"The whole table. {job.Backup.FullReason}" : null),
            ("Status", JobView.Status(job)),
            ("Damage", damage),
            ("Progress", job.IsActive ? JobView.Progress(job, JobView.AverageRate(job, time)) : null),
            (job.Phase == JobPhase.Cleaning ? "Files not yet deleted" : "Waiting", job.Delay),
            ("Failure", job.FailureMessage),
            ("Items", job.Phase == JobPhase.Completed
                ? $"{job.Items:N0} ({JobView.Size(job.Bytes)}; {JobView.Size(job.StoredBytes)} in the archive)"
                : null),
            ("Expires", JobView.TimeOrNull(job.Backup.ExpiresAtMs)),
            ("Directory", job.Directory),
            ("Also needs", job.Backup.FindFullDirectory(job.Directory)),
            ("ARN", arn),
        ];
        return lines.Where(static line => !string.IsNullOrEmpty(line.Value))
            .Select(static line => $"{line.Label,-11}{line.Value}");
    }

    public static IEnumerable<string> Lost(LostCluster cluster) =>
    [
        $"Cluster {cluster.Timeline}" + (cluster.WrittenAtMs == 0
            ? ", without table definitions"
            : $" in {cluster.Region}, last seen at {JobView.Time(cluster.WrittenAtMs)}"),
        .. cluster.Problems.Select(static problem => $"Warning: {problem}"),
        .. Columns(
            ["Table", "Earliest restorable time", "Latest restorable time"],
            cluster.Tables.Select(static lost => (string[])
            [
                lost.Table.Name, JobView.TimeOrNull(lost.EarliestMs) ?? "-", JobView.TimeOrNull(lost.LatestMs) ?? "-",
            ])),
        .. List(cluster.Backups),
        "",
    ];

    public static JsonObject LostJson(LostCluster cluster) => new()
    {
        ["id"] = cluster.Timeline,
        ["region"] = cluster.Region,
        ["lastSeenAt"] = JobView.TimeOrNull(cluster.WrittenAtMs),
        ["tables"] = ArrayOf(cluster.Tables.Select(static lost => new JsonObject
        {
            ["name"] = lost.Table.Name,
            ["earliest"] = JobView.TimeOrNull(lost.EarliestMs),
            ["latest"] = JobView.TimeOrNull(lost.LatestMs),
        })),
        ["backups"] = ArrayOf(cluster.Backups.Select(static job => JobView.Json(job))),
        ["problems"] = ArrayOf(cluster.Problems.Select(static problem => (JsonNode)problem)),
    };

    /// <param name="failed">The failed jobs, oldest first.</param>
    public static IEnumerable<string> Status(
        ArchiveStatusResponse status, IReadOnlyList<Job> failed, TimeProvider time) =>
    [
        $"Archive: {(status.Location.Length > 0 ? status.Location : "none on this node")}",
        status.Timeline.Length > 0 ? $"Cluster: {status.Timeline}" : "The cluster has not used the archive yet.",
        Defaults(status.DefaultProtection),
        .. status.Problem.Length > 0 ? [status.Problem] : Array.Empty<string>(),
        .. status.Nodes.Where(static node => node.Problem.Length > 0)
            .Select(static node => $"Node {node.Node} cannot use the archive: {node.Problem}"),
        .. Columns(
            ["Table", "Point-in-time recovery", "Archived until", "Journal", "Verified", "Schedule"],
            status.Tables.Select(Row)),
        .. status.Tables.SelectMany(Gaps),
        .. status.Tables.Where(static table => table.Window?.Mismatch.Length > 0)
            .Select(static table => $"The archive differed from {table.TableName}: {table.Window.Mismatch}"),
        .. Columns(
            ["Running job", "Task", "Progress"],
            status.OpenJobs.Where(static job => job.IsActive).Select(job => (string[])
            [
                job.Id.Name, Names.TitleOf(job),
                JobView.Progress(job, JobView.AverageRate(job, time))
                    + (job.Delay.Length > 0 ? $"; waiting: {job.Delay}" : ""),
            ])),
        .. Columns(
            ["Failed job", "Task", "Requested", "Reason"],
            failed.TakeLast(FailuresShownMax).Select(static job => (string[])
                [job.Id.Name, Names.TitleOf(job), JobView.Time(job.Id.CreatedAtMs), job.FailureMessage])),
        .. failed.Count > FailuresShownMax
            ? [$"These are the latest of {failed.Count} failed jobs. --json lists all of them."]
            : Array.Empty<string>(),
    ];

    public static JsonObject StatusJson(ArchiveStatusResponse status, IReadOnlyList<Job> failed) => new()
    {
        ["archive"] = status.Location,
        ["cluster"] = NullIfEmpty(status.Timeline),
        ["problem"] = NullIfEmpty(status.Problem),
        ["defaultProtection"] = status.DefaultProtection is not { } defaults ? null : new JsonObject
        {
            ["recoveryPeriodDays"] = defaults.RecoveryPeriodDays,
            ["scheduleIntervalSeconds"] = defaults.Schedule.IntervalMs / 1000.0,
            ["scheduleKeep"] = defaults.Schedule.Keep,
            ["scheduleIsIncremental"] = defaults.Schedule.IsIncremental,
        },
        ["nodes"] = ArrayOf(status.Nodes.Select(
            static node => new JsonObject { ["id"] = node.Node, ["problem"] = NullIfEmpty(node.Problem) })),
        ["tables"] = ArrayOf(status.Tables.Select(static table => new JsonObject
        {
            ["name"] = table.TableName,
            ["recoveryPeriodDays"] = table.RecoveryPeriodDays,
            ["isRestorable"] = table.Window is { HasCopy: true },
            ["gaps"] = GapsJson(table.Window),
            ["earliest"] = JobView.TimeOrNull(table.EarliestMs),
            ["latest"] = JobView.TimeOrNull(table.LatestMs),
            ["journalBytes"] = table.JournalBytes,
            ["verifiedAt"] = JobView.TimeOrNull(VerifiedAtMs(table)),
            ["mismatch"] = NullIfEmpty(table.Window?.Mismatch),
            ["scheduleIntervalSeconds"] = table.Schedule?.IntervalMs / 1000.0,
            ["scheduleKeep"] = table.Schedule?.Keep,
            ["scheduleIsIncremental"] = table.Schedule?.IsIncremental,
        })),
        ["runningJobs"] = ArrayOf(
            status.OpenJobs.Where(static job => job.IsActive).Select(static job => JobView.Json(job))),
        ["failedJobs"] = ArrayOf(failed.Select(static job => JobView.Json(job))),
    };

    public static IEnumerable<string> Deleted(IEnumerable<DeletedHistory> histories) => Columns(
        ["Deleted table", "Id", "Earliest restorable time", "Latest restorable time", "History expires"],
        histories.Select(static one => (string[])
        [
            one.Table.Name, one.Backup.Id.Name, JobView.Time(one.EarliestMs), JobView.Time(one.LatestMs),
            JobView.Time(one.ExpiresAtMs),
        ]));

    public static JsonObject HistoryJson(DeletedHistory history) => new()
    {
        ["name"] = history.Table.Name,
        ["id"] = history.Backup.Id.Name,
        ["earliest"] = JobView.Time(history.EarliestMs),
        ["latest"] = JobView.Time(history.LatestMs),
        ["expiresAt"] = JobView.Time(history.ExpiresAtMs),
        ["gaps"] = GapsJson(history.Table.RecoveryWindow),
    };

    public static string Defaults(DefaultProtection? protection) => protection is null
        ? "New tables are not protected."
        : $"New tables get point-in-time recovery for {protection.RecoveryPeriodDays} d, and a backup "
            + $"{Schedule(protection.Schedule)}.";

    public static string Schedule(BackupSchedule schedule)
        => $"every {StatusView.Duration(TimeSpan.FromMilliseconds(schedule.IntervalMs))}, keeping {schedule.Keep}"
            + (schedule.IsIncremental ? ", incrementally" : "");

    public static JsonArray ArrayOf(IEnumerable<JsonNode> nodes) => new([.. nodes]);

    private static string? NullIfEmpty(string? text) => string.IsNullOrEmpty(text) ? null : text;

    private static long VerifiedAtMs(TableProtection table)
        => table.Window is { WasCompared: true } window ? window.VerifiedAtMs : 0;

    private static JsonArray GapsJson(RecoveryWindow? window) => ArrayOf(
        from gap in window?.InnerGaps ?? []
        select new JsonObject
        {
            ["after"] = JobView.Time(HybridTime.Milliseconds(gap.From)),
            ["until"] = JobView.TimeOrNull(HybridTime.CeilingMilliseconds(gap.Until)),
        });

    private static IEnumerable<string> Gaps(TableProtection table)
        => from gap in table.Window?.InnerGaps ?? []
           select $"{table.TableName} cannot be restored to the times after "
               + $"{JobView.Time(HybridTime.Milliseconds(gap.From))} and before "
               + $"{JobView.TimeOrNull(HybridTime.CeilingMilliseconds(gap.Until)) ?? "its next base copy"}.";

    private static string[] Row(TableProtection table) =>
    [
        table.TableName,
        table switch
        {
            { RecoveryPeriodDays: 0 } => "off",
            { Window: null } => "not started",
            { Window.HasCopy: false } => "making the first base copy",
            _ => $"{table.RecoveryPeriodDays} d, from {JobView.Time(table.EarliestMs)}",
        },
        JobView.TimeOrNull(table.LatestMs) ?? "-",
        table.Window is null ? "-" : JobView.Size(table.JournalBytes),
        table.Window?.Mismatch.Length > 0 ? "mismatch" : JobView.TimeOrNull(VerifiedAtMs(table)) ?? "-",
        table.Schedule is null ? "-" : Schedule(table.Schedule)
            + (table is { Schedule.IsIncremental: true, Window: null } ? " once it has point-in-time recovery" : ""),
    ];

    /// <returns>No lines if there are no rows.</returns>
    private static IEnumerable<string> Columns(string[] head, IEnumerable<string[]> rows)
    {
        string[][] all = [head, .. rows];
        int[] widths = [.. head.Select((_, at) => all.Max(row => row[at].Length))];
        return all.Length == 1
            ? []
            : all.Select(row => string.Join("  ", row.Select((cell, at) => cell.PadRight(widths[at]))).TrimEnd());
    }
}
