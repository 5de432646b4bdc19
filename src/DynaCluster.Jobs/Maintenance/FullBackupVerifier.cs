using DynaCluster.Jobs.Backups;
using DynaCluster.Jobs.Driving;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Maintenance;

/// <summary>On the catalog's leader, begins a verification of each full backup whose files other backups may share:
/// when it is new, once a week, and when a verification or restore of a backup that needs it has found damage.
/// </summary>
internal sealed class FullBackupVerifier(JobContext context)
{
    /// <summary>The others wait for their turn, so that users can still begin verifications.</summary>
    private const int OpenMax = 32;

    private const int BacklogPollTicks = 5;

    public IEnumerable<JobTask> Tasks(CatalogSnapshot catalog)
        => catalog.Recovery.HasUsedFulls ? [new JobTask("verification of full backups", 0, RunAsync)] : [];

    private async Task RunAsync(CancellationToken token)
    {
        while (true)
        {
            List<Job> verifications = await VerifyHandler.ListAsync(context, token);
            BackupVerdicts verdicts = new(verifications);
            ILookup<JobId?, Job> attempts = (await context.Summaries.ListAsync(JobKind.Restore, token))
                .Where(static job => job.FailureCode == BackupVerdicts.Damaged).Concat(verifications)
                .OrderByDescending(job => context.IsInFuture(job.Id.CreatedAtMs))
                .ThenBy(static job => job.Id.CreatedAtMs).ToLookup(static job => (JobId?)job.Source.Full);
            Job[] due =
            [
                .. (await context.Summaries.ListAsync(JobKind.Backup, token))
                    .Where(static job => job is { Phase: JobPhase.Completed, Backup.Full: not null })
                    .DistinctBy(static job => job.Backup.Full)
                    .Where(job => IsDue(verdicts.FindLast(job.Backup.Full), attempts[job.Backup.Full]))
                    .OrderBy(job => verdicts.FindLast(job.Backup.Full)?.Id.CreatedAtMs ?? 0),
            ];
            int free = OpenMax - verifications.Count(static job => job is { IsActive: true, Source.Backup: null });
            foreach (Job backup in due.Take(free))
            {
                await VerifyHandler.BeginAsync(
                    context, backup, new JobSource { Backup = backup.Id, Full = backup.Backup.Full }, token);
            }

            await context.DelayAsync(
                due.Length > free ? BacklogPollTicks * context.Settings.Tick : context.Settings.Period, token);
        }
    }

    /// <param name="verdict">The last verification that has shown whether the files are intact.</param>
    /// <param name="attempts">The verifications and failed restores that read the files, oldest first.</param>
    private bool IsDue(Job? verdict, IEnumerable<Job> attempts)
    {
        Job[] later = [.. attempts.Reverse().TakeWhile(job => job != verdict)];
        return !attempts.Any(static job => job.IsActive)
            && later.All(job => job.Source.Backup is not null || HasPassed(job, context.Settings.SweepInterval))
            && (verdict is null || HasPassed(verdict, context.Settings.VerifyInterval)
                || later.Any(static job => job.FailureCode == BackupVerdicts.Damaged));
    }

    private bool HasPassed(Job since, TimeSpan duration)
        => context.NowMs - since.Id.CreatedAtMs >= duration.TotalMilliseconds
            || context.IsInFuture(since.Id.CreatedAtMs);
}
