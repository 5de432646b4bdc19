using DynaCluster.Jobs.Backups;
using DynaCluster.Jobs.Driving;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Maintenance;

/// <summary>On the catalog's leader, begins one verification of each scheduled backup, so that it can displace an older
/// one. A table's backups are verified one at a time, newest first.</summary>
internal sealed class ScheduledBackupVerifier(JobContext context)
{
    /// <summary>The others wait for their turn, so that users can still begin verifications.</summary>
    private const int OpenMax = 32;

    private const int PollTicks = 5;

    public IEnumerable<JobTask> Tasks(CatalogSnapshot catalog)
        => catalog.Recovery.ArchiveId != 0
            && catalog.Tables.Protected.Any(static table => table.Definition.BackupSchedule is not null)
            ? [new JobTask("verification of scheduled backups", 0, RunAsync)]
            : [];

    private async Task RunAsync(CancellationToken token)
    {
        while (true)
        {
            List<Job> verifications = await VerifyHandler.ListAsync(context, token);
            BackupVerdicts verdicts = new(verifications);
            HashSet<uint> busy =
            [
                .. verifications.Where(static job => job is { IsOpen: true, Source.IsScheduled: true })
                    .Select(static job => job.Table.Id),
            ];
            Job[] due =
            [
                .. (await context.Summaries.ListAsync(JobKind.Backup, token))
                    .Where(job => job is { Phase: JobPhase.Completed, Backup: { IsScheduled: true, IsVerified: false } }
                        && verdicts.FindDamage(job) is null
                        && context.Catalog.Current.Find(job.Table.Id)?.Definition.BackupSchedule is not null)
                    .Reverse(),
            ];
            foreach (Job backup in due.ExceptBy(busy, static job => job.Table.Id).Take(OpenMax - busy.Count))
            {
                await VerifyHandler.BeginAsync(
                    context, backup, new JobSource { Backup = backup.Id, IsScheduled = true }, token);
            }

            await context.DelayAsync(
                due.Length > 0 ? PollTicks * context.Settings.Tick : context.Settings.Period / 2, token);
        }
    }
}
