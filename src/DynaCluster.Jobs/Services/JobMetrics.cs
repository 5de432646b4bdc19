using System.Diagnostics.Metrics;
using DynaCluster.Jobs.BulkPuts;
using DynaCluster.Jobs.Driving;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Jobs.Services;

/// <summary>The metrics of the archive, the jobs and point-in-time recovery. They are computed from memory when they
/// are collected, so they also work while the archive hangs.</summary>
public sealed class JobMetrics(JobContext context, JobService jobs)
{
    private static readonly (JobKind Kind, string Label)[] s_kinds =
    [
        (JobKind.Backup, "backup"), (JobKind.Restore, "restore"), (JobKind.Export, "export"),
        (JobKind.BaseCopy, "base_copy"), (JobKind.Verify, "verify"), (JobKind.BulkPut, "bulk_put"),
        (JobKind.Rewind, "rewind"),
    ];

    private CatalogSnapshot Catalog => context.Catalog.Current;

    private IEnumerable<TableDefinition> Tables => Catalog.Tables.Select(static table => table.Definition);

    private IEnumerable<TableDefinition> Verified
        => Tables.Where(static table => table.RecoveryWindow is { VerifiedAtMs: > 0 });

    public void Observe(Meter meter)
    {
        meter.Observe(MetricList.ArchiveLag, () => jobs.Journals.Lags
            .Select(static lag => Instruments.Of(lag.Seconds, lag.Group)));
        meter.Observe(MetricList.ArchiveFailing, () => IsArchiveNeeded() && HasArchiveProblem() ? 1 : 0);
        meter.Observe(MetricList.ArchiveWritten, () => jobs.Archive.WrittenBytes);
        meter.Observe(MetricList.JobsOpen, () => ByKind(kind => Catalog.Jobs.Count(job => job.Id.Kind == kind)));
        meter.Observe(MetricList.JobsDelayed, () => ByKind(
            kind => Catalog.Jobs.Count(job => job.Id.Kind == kind && job.Delay.Length > 0)));
        meter.Observe(MetricList.JobsFailed, () => ByKind(kind => kind == JobKind.BulkPut
            ? jobs.BulkPuts.Counts.FailedJobs
            : jobs.Runner.Failures.GetValueOrDefault(kind)));
        meter.Observe(MetricList.BulkPutRecords, () => Enum.GetValues<RecordOutcome>().Select(outcome => Instruments.Of(
            jobs.BulkPuts.Counts.Records.GetValueOrDefault(outcome), outcome.ToString().ToLowerInvariant())));
        meter.Observe(OperationMetricList.RewoundItems, () => jobs.Rewinds.RestoredItems);
        meter.Observe(OperationMetricList.IncrementalBackups, () => (IEnumerable<(double, object[])>)
        [
            Instruments.Of(jobs.Copies.Written.Full, "full"),
            Instruments.Of(jobs.Copies.Written.Incremental, "incremental"),
        ]);
        meter.Observe(OperationMetricList.DamagedBackups, () => jobs.Points.DamagedBackups);
        meter.Observe(OperationMetricList.RecoveryPointAge, () => jobs.Points.Ages()
            .Select(static point => Instruments.Of(point.Seconds, point.Table)));
        meter.Observe(OperationMetricList.RecoveryPointLimit, () => jobs.Points.Ages()
            .Select(static point => Instruments.Of(point.LimitSeconds, point.Table)));
        meter.Observe(MetricList.RecoveryVerifiedAge, () => Verified.Select(table => Instruments.Of(
            Math.Max(0, context.NowMs - table.RecoveryWindow.VerifiedAtMs) / 1000.0, table.Name)));
        meter.Observe(MetricList.RecoveryMismatch, () => Verified
            .Select(static table => Instruments.Of(table.RecoveryWindow.Mismatch.Length > 0, table.Name)));
        meter.Observe(MetricList.RecoveryUnprotected, () => Tables.Where(static table => table.RecoveryPeriodDays > 0)
            .Select(static table => Instruments.Of(table.RecoveryWindow is not { CopiedAtMs: > 0 }, table.Name)));
    }

    /// <summary>Every kind has a series from the start, so that Prometheus sees the first increase.</summary>
    private static IEnumerable<(double Value, object[] Labels)> ByKind(Func<JobKind, long> count)
        => s_kinds.Select(one => Instruments.Of(count(one.Kind), one.Label));

    private bool IsArchiveNeeded() => Catalog.Recovery.ArchiveId != 0
        && (Catalog.Jobs.Any(static job => job.BulkPut is null)
        || Tables.Any(static table => table is { RecoveryPeriodDays: > 0 } or { BackupSchedule: not null }));

    private bool HasArchiveProblem()
    {
        RecoveryState state = Catalog.Recovery;
        return jobs.Archive.WriteProblem is not null || (RecoveryFacts.ReportOf(state, context.Node) is { } report
            && (report.Problem.Length > 0 || report.ArchiveId != state.ArchiveId));
    }
}
