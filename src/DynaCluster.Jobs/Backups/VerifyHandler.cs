using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Running;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Backups;

/// <summary>Reads a backup as a restore would, without writing a table.</summary>
internal sealed class VerifyHandler(JobContext context, ArchiveSources sources) : JobHandler
{
    public override async Task RunPartAsync(PartRun run, CancellationToken token)
    {
        HashRangeAsOf source = await sources.OpenAsync(run.Job, run.Part.LowHash, run.Part.HighHash, token);
        if (run.Job.Source.IsScheduled && source.RefersToFullBackup)
        {
            await source.CheckOwnFilesAsync(token); // the shared files have a verification of their own
            return;
        }

        await foreach (ArchiveRecord item in context.PaceAsync(source.ReadAsync(run.Part.LastKey.Memory, token), token))
        {
            run.Count(item);
            if (run.IsNoteDue)
            {
                await run.NoteAsync(item.Key, token);
            }
        }

        run.CheckCount(source);
    }

    /// <summary>Begins a verification that no user has asked for, unless the catalog rejects it.</summary>
    public static async Task BeginAsync(JobContext context, Job backup, JobSource source, CancellationToken token)
    {
        Job job = new() { Id = context.NewId(JobKind.Verify), Table = backup.Table, Source = source };
        try
        {
            await context.AskCatalogAsync(new JobRequest { Begin = new BeginJob { Job = job } }, token);
        }
        catch (ApiException rejected) when (rejected.Error.Status < 500)
        {
            // The backup was deleted, or too many jobs are open. The next round decides again.
        }
    }

    /// <summary>Oldest first. One that a wrong clock has dated into the future is older than the others.</summary>
    public static async Task<List<Job>> ListAsync(JobContext context, CancellationToken token) =>
    [
        .. (await context.Summaries.ListAsync(JobKind.Verify, token))
            .OrderByDescending(job => context.IsInFuture(job.Id.CreatedAtMs)),
    ];
}
