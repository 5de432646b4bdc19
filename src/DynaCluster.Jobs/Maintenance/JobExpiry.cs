using DynaCluster.Jobs.Backups;
using DynaCluster.Jobs.Driving;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Telemetry;

namespace DynaCluster.Jobs.Maintenance;

/// <summary>
/// Deletes expired system backups, surplus scheduled backups and old job records. It also advances the time by which
/// everything in the archive expires. That time follows the wall clock, but by at most a day per hour of the monotonic
/// clock, so a clock that jumps ahead cannot empty the archive at once.
/// </summary>
internal sealed class JobExpiry(JobContext context, RecoveryPoints points)
{
    private const int CatchUpRate = 24;

    private static readonly TimeSpan s_exportAge = TimeSpan.FromDays(90);
    private static readonly TimeSpan s_recordAge = TimeSpan.FromDays(7);

    /// <summary>The retention time that this node has last set, and when. The time that has passed since then counts
    /// even if the node has not led meanwhile.</summary>
    private (long RetentionMs, long Timestamp)? _last;

    public IEnumerable<JobTask> Tasks(CatalogSnapshot catalog)
        => catalog.Recovery.ArchiveId == 0 ? [] : [new JobTask("backup expiry", 0, RunAsync)];

    private async Task RunAsync(CancellationToken token)
    {
        while (true)
        {
            await context.DelayAsync(context.Settings.Period, token);
            if (context.Clock is not { PostponesDeletions: false, ExpiryTime: { } now })
            {
                continue;
            }

            long nowMs = Math.Min(now.ToUnixTimeMilliseconds(), RetentionMaxMs());
            _last = (nowMs, context.Time.GetTimestamp());
            await context.AskCatalogAsync(new JobRequest { RetentionTimeMs = nowMs }, token);
            BackupVerdicts verdicts = new(await VerifyHandler.ListAsync(context, token));
            List<Job> backups = await context.Summaries.ListAsync(JobKind.Backup, token);
            HashSet<JobId> damaged =
                [.. backups.Where(job => verdicts.FindDamage(job) is not null).Select(static job => job.Id)];
            points.NoteBackups(backups, damaged);

            // The record of a full backup's last verification is what marks the backups that need its files.
            HashSet<JobId?> marks =
                [.. backups.Select(job => job.Backup.Full is { } full ? verdicts.FindLast(full)?.Id : null)];
            foreach (JobKind kind in Enum.GetValues<JobKind>().Except([JobKind.Unspecified, JobKind.BulkPut]))
            {
                List<Job> jobs = kind == JobKind.Backup ? backups : await context.Summaries.ListAsync(kind, token);
                foreach (Job job in Expired(jobs, verdicts, nowMs).Where(job => !marks.Contains(job.Id)))
                {
                    await DeleteAsync(job, token);
                }
            }
        }
    }

    private long RetentionMaxMs() => Math.Max(
        context.Catalog.Current.Recovery.RetentionTimeMs
            + (long)(CatchUpRate * context.Settings.Period).TotalMilliseconds,
        _last is var (timeMs, timestamp) ? timeMs + (long)context.Time.GetElapsedTime(timestamp).TotalMilliseconds : 0);

    private IEnumerable<Job> Expired(List<Job> jobs, BackupVerdicts verdicts, long nowMs)
    {
        // Only verified backups count, so a failing or damaged backup never displaces a good one. One that a wrong
        // clock has dated into the future is older than those that were made after the clock was corrected.
        IEnumerable<Job> surplus = jobs
            .Where(static job => job is { Backup.IsScheduled: true, Phase: JobPhase.Completed })
            .OrderByDescending(job => context.IsInFuture(job.Id.CreatedAtMs))
            .GroupBy(static job => job.Table.Id)
            .SelectMany(table => context.Catalog.Current.Find(table.Key)?.Definition.BackupSchedule is { } schedule
                && table.Where(verdicts.IsIntact).ElementAtOrDefault(^schedule.Keep) is { } oldest
                ? table.TakeWhile(job => job != oldest)
                : []);
        return surplus.Concat(jobs.Where(job => job switch
        {
            { IsOpen: true } => false,
            { Backup: { } backup, Phase: JobPhase.Completed } => backup.ExpiresAtMs != 0 && backup.ExpiresAtMs < nowMs,
            _ => nowMs - job.EndedAtMs > (job.Export is null ? s_recordAge : s_exportAge).TotalMilliseconds,
        }));
    }

    private async Task DeleteAsync(Job job, CancellationToken token)
    {
        if (!context.Log.Allows(
            job is not { Phase: JobPhase.Completed, Backup: { IsScheduled: false, IsSystem: false } },
            $"delete backup {job.Id.Name} of table {job.Table.Name}", "a user's backup never expires"))
        {
            return;
        }

        try
        {
            await context.AskCatalogAsync(new JobRequest { Delete = job.Id }, token);
        }
        catch (ApiException rejected) when (rejected.Error.Status < 500)
        {
            // The backup is being restored, or a user has deleted it.
        }
    }
}
